//go:build !js

package cmd

import (
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/capability"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/config/scenario"
	"github.com/consbench/consbench/bench/play/lessons"
	"github.com/consbench/consbench/bench/play/page"
	"github.com/consbench/consbench/bench/play/wasm"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

const playAbout = `Write an interactive HTML page that plays a simulated run step by step, forwards
and backwards. The page shows messages in flight, timers, terms and logs. Click a
replica or a link to inject a fault, and the simulation continues from there.
The page is a single file and makes no network requests.

The argument is a topic, a scenario, a result saved by consbench run -o, or a case
saved by consbench check. Without an argument, flags describe the run, as they do
for consbench run.`

const playExamples = `  consbench play --open
  consbench play raft-election --open
  consbench play -p raft,multipaxos --fault 'crash leader at 500ms' --open
  consbench play -p epaxos --clients 3 --conflicts 100% --open
  consbench play leader-crash --html page.html
  consbench play result.json --html page.html     # start at the longest outage
  consbench play raft-123.json --html page.html   # start before the violation`

const playEnding = `
Without an argument, the defaults give a run that is small enough to follow:
--cold-start --clients 1 --payload name --delay 10ms --jitter 2ms --duration 1s.
With --topology there is one client per region, and the topology sets the delays.
A default that conflicts with one of your flags is not applied. If a run is too
long to show in full, the page shows the part around its first fault.
The page embeds the simulator as WebAssembly. Releases, "make install" and
"make build" provide it. Otherwise this command compiles it, which requires Go.
Exit status: 0 success, 1 the page could not be built or written, 2 usage error.
`

// playDefaults are the settings that make a run small enough to follow step by step.
var playDefaults = [][2]string{
	{"cold-start", "true"}, {"clients", "1"}, {"payload", config.PayloadName},
	{"delay", "10ms"}, {"jitter", "2ms"}, {"duration", "1s"},
}

// playing is an invocation of consbench play.
type playing struct {
	*invocation
	html string
	open bool
	wasm string // --build-wasm
	out  output
}

func (p program) playCommand() command {
	k := &playing{}
	return command{
		use: "play [TOPIC|SCENARIO|RESULT|CASE] [flags]", short: "create an interactive, step-by-step replay of a run",
		about: playAbout, examples: playExamples, intro: p.listTopics, ending: playEnding,
		groups: append(slices.Clone(config.Groups), "Output"),
		completeArgs: func(c *cobra.Command, args []string, typed string) ([]string, cobra.ShellCompDirective) {
			list, _ := completeScenarios(c, args, typed)
			topics, _ := p.completeTopics(c, args, typed)
			return append(list, topics...), cobra.ShellCompDirectiveDefault
		},
		checkArgs: atMostOneArg("unexpected argument %q: play takes at most one topic, scenario or file"),
		settings: slices.Concat(withoutExec(), grouped("Output", config.Settings{
			fileSetting(&k.html, "html", "page.html", "write the page to this file; - is standard output"),
			switchSetting(&k.open, "open", "open the page in a browser"),
			{
				Name: "build-wasm", FlagOnly: true,
				Help: "build the WebAssembly simulator into this directory instead of writing a page. If you choose the directory of the consbench executable, consbench play finds the simulator there from then on",
				Kind: "dir", Example: "bin",
				Var: &k.wasm,
			},
			switchSetting(&k.out.quiet, "quiet", "do not print progress messages"),
		})),
		run: func(in *invocation) error {
			k.invocation = in
			return k.run()
		},
	}
}

func (k *playing) run() error {
	switch {
	case k.IsSet("build-wasm"):
		if k.wasm == "" || k.html != "" || k.open || len(k.args) > 0 {
			return wrongFlag("build-wasm", "takes a directory and does not write a page; use it alone, as in consbench play --build-wasm bin")
		}
		return failed(installSimulator(k.wasm))
	case k.html == "" && !k.open:
		return errors.New("play: no output was given; use --html page.html to write the page, or --open to open it in a browser")
	case k.html == "-" && k.open:
		return wrongFlag("open", "cannot open standard output in a browser; give --html a file name, such as page.html")
	case k.html == "":
		k.html = filepath.Join(os.TempDir(), fmt.Sprintf("consbench-play-%d.html", os.Getuid()))
	}
	if len(k.args) > 0 && isCase(k.args[0]) {
		return k.write(func() (*page.Page, error) { return k.ofCase(k.args[0]) })
	}
	w, err := k.what()
	if err != nil {
		return err
	}
	return k.show(w)
}

// show writes the page of a run.
func (k *playing) show(w played) error {
	return k.write(func() (*page.Page, error) {
		made, err := w.page(k.protocols, func(text string) {
			if !k.out.quiet {
				say(k.stderr, text)
			}
		})
		return made, failed(err)
	})
}

// write checks that the output file is writable, then builds the page and writes it.
func (k *playing) write(build func() (*page.Page, error)) error {
	t, err := openOutput("html", k.html, "page.html")
	if err != nil {
		return err
	}
	made, err := build()
	if err == nil {
		err = deliver(t, k.stdout, func(w io.Writer) error { return page.Write(w, made) })
	}
	switch {
	case err != nil || t == nil:
		return err
	case k.open:
		return browse(k.html, k.stderr)
	case !k.out.quiet:
		say(k.stderr, "wrote "+k.html+"; open it in a browser")
	}
	return nil
}

// played is a run to show on a page.
type played struct {
	args   []string // flags, each as --name=value
	topic  string   // the topic that the run belongs to, if any
	around smr.Time // the time to show first, relative to the measured period
}

// what returns the run that the command line selects.
func (k *playing) what() (w played, err error) {
	switch {
	case len(k.args) == 0:
		for _, a := range k.defaults() {
			k.Assign(a)
		}
	case isTopic(k.args[0]):
		lesson, err := k.topic(k.args[0])
		if err != nil {
			return w, fmt.Errorf("play: %w", err)
		}
		if flags := k.RunFlags(); len(flags) > 0 {
			return w, fmt.Errorf("play: the topic %s defines its own settings; remove --%s, or change the settings on the page", k.args[0], flags[0].Setting.Name)
		}
		return played{args: lesson.Args, topic: lesson.Name}, nil
	case scenario.Is(k.args[0]) && !isJSON(k.args[0]), len(k.RunFlags()) > 0 && isRunResult(k.args[0]):
		if k.scenario, err = scenario.Load(k.args[0]); err != nil {
			return w, err
		}
		k.scenario.Assign(k.Input)
		k.warnOfScenario(k.scenario, k.Input)
	default:
		return k.ofResult(k.args[0])
	}
	given, _ := k.Resolve()
	cfg, err := k.runConfig(k.requireSim(), given.RefuseSearch(), k.checkRestoredFiles())
	if err != nil {
		return w, err
	}
	if faults, err := cfg.Schedule(); err == nil && len(faults) > 0 {
		w.around = faults[0].At
	}
	w.args = config.Arguments(cfg)
	return w, cfg.CheckWatchable()
}

// defaults returns the playDefaults to apply. A default must never be the reason why a command line
// is rejected, so it tries every subset and returns the largest of those with the fewest errors.
func (k *playing) defaults() (best []config.Assignment) {
	given, _ := k.Resolve()
	known := k.known()
	fewest := math.MaxInt
	for omitted := 0; omitted < 1<<len(playDefaults); omitted++ {
		in := k.With()
		var subset []config.Assignment
		for i, d := range playDefaults {
			if omitted>>i&1 == 1 || d[0] == "jitter" && given.Topology != "" { // the jitter is sized for the default delay
				continue
			}
			a := config.Assignment{Name: d[0], Value: d[1], Origin: config.Origin{Source: config.FromFile, Text: "the default --" + d[0] + " of consbench play"}}
			if a.Name == "clients" { // every region with clients needs at least one
				a.Value = strconv.Itoa(given.FewestClients())
			}
			in.Assign(a)
			subset = append(subset, a)
		}
		_, err := in.Config(known)
		if err == nil && omitted == 0 {
			return subset
		}
		if n := len(config.Flatten(err)); n < fewest || n == fewest && len(subset) > len(best) {
			best, fewest = subset, n
		}
	}
	return best
}

// isJSON reports whether a file starts like a JSON object, which results do and scenarios do not.
func isJSON(path string) bool {
	head, _ := headOf(path) // the caller reports errors when it reads the file
	return strings.HasPrefix(head, "{")
}

// listTopics lists the topics with their titles.
func (p program) listTopics(width int) string {
	list := lists.Map(lessons.Of(p.protocols), func(l *lessons.Lesson) [2]string { return [2]string{l.Name, l.Title} })
	return nameList("Topics", list, width)
}

// requireSim rejects live runs.
func (k *playing) requireSim() error {
	if cfg, _ := k.Resolve(); cfg.Network != bench.NetworkSim {
		return wrongFlag("network", "play supports only simulated runs, because a live run does not record every step; use --network sim")
	}
	return nil
}

// rejectRunFlags returns an error if run settings were given together with a file that defines the run.
func (k *playing) rejectRunFlags(name string) error {
	if flags := k.RunFlags(); len(flags) > 0 {
		return fmt.Errorf("play: %s already defines the settings of the run; remove --%s", name, flags[0].Setting.Name)
	}
	return nil
}

// ofResult reads the result of a run.
func (k *playing) ofResult(name string) (w played, err error) {
	if err := k.rejectRunFlags(name); err != nil {
		return w, err
	}
	f, err := readReport(name, k.stdin)
	if err != nil {
		return w, failed(err)
	}
	w, _, err = f.played()
	return w, failed(err)
}

// played returns the run of a result and its configuration, or an error if it cannot be played.
func (f *resultFile) played() (w played, cfg config.Config, err error) {
	if f.Result == nil {
		return w, cfg, fmt.Errorf("%s is not a result of consbench run", f.Name)
	}
	cfg = f.Result.Config.Value()
	if cfg.RunsProgram() {
		return w, cfg, fmt.Errorf("%s is the result of a run with --exec, and a page cannot start programs; use consbench run --transcript to see its messages", f.Name)
	}
	if cfg.Network != bench.NetworkSim {
		return w, cfg, fmt.Errorf("%s is the result of a live run; only simulated runs can be played, because only they are deterministic", f.Name)
	}
	cfg.Repeat = 0
	return played{args: config.Arguments(cfg), around: interesting(f.Result)}, cfg, nil
}

// interesting returns the time at which a check failed or, if none did, the start of the longest
// outage. The time is relative to the measured period.
func interesting(f *result.File) smr.Time {
	var at, longest int64
	for i := range f.Runs {
		r := &f.Runs[i]
		if r.Verdict.At != nil {
			return smr.Time(*r.Verdict.At)
		}
		if began, length := r.Outage(); length > longest {
			at, longest = began, length
		}
	}
	return smr.Time(at)
}

// page returns the page of the run, including the simulator. progress is called before slow steps.
func (w played) page(protocols []smr.Protocol, progress func(string)) (*page.Page, error) {
	made, err := w.first(protocols)
	if err != nil {
		return nil, err
	}
	p, err := wasm.Find(installedDirs("../lib/consbench"), progress)
	if err != nil {
		return nil, err
	}
	made.Program, made.Support = p.Code, string(p.Support)
	return made, nil
}

// first simulates the run, so that the page can show it before the simulator has loaded.
func (w played) first(protocols []smr.Protocol) (*page.Page, error) {
	made := &page.Page{Title: "consbench play"}
	made.Usual = lists.Map(playDefaults, func(s [2]string) string { return s[0] + "=" + s[1] })
	made.Protocols = config.ProtocolNames(lists.Filter(protocols, func(p smr.Protocol) bool { return capability.CanSimulate(&p) && inSimulator(p.Name) }))
	made.Topics = lessons.Of(protocols)
	return made, made.Precompute(protocols, w.args, w.topic, w.around)
}

// inSimulator reports whether the page can run a protocol that this program can simulate. consbench-peers
// shares the simulator of consbench, which lacks etcd's library.
func inSimulator(protocol string) bool {
	return programName() != peersProgram || protocol != "etcd"
}

// installSimulator builds the simulator and writes it to dir.
func installSimulator(dir string) error {
	simulator, err := wasm.Build()
	if err != nil {
		return err
	}
	return flagged("build-wasm", simulator.Write(dir))
}
