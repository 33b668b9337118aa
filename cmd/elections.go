//go:build !js

package cmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/config/scenario"
	"github.com/consbench/consbench/bench/experiment/elections"
	"github.com/consbench/consbench/bench/report/content/electionreport"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/workload"
)

// liveTrials is the default number of trials per setting on a live network.
const liveTrials = 200

// figureTrials is the default number of trials per timeout range with --figure16.
const figureTrials = 10_000

// runTrials runs election trials. Tests replace it.
var runTrials = elections.All

// electing holds the flags of the elections command.
type electing struct {
	config   elections.Config // what only trials have
	delay    struct{ min, max time.Duration }
	names    []string
	exec     string
	sizes    sizesValue
	networks []string
	timeouts rangesValue
	limits   limitsValue
	servers  *smr.Protocol // those of --start; may be nil
	liveExec bool          // the nodes of --exec have turned out to lack simulated time, or are described servers
	figure16 bool
	raw      bool
}

func (p program) electionsCommand() command {
	k, out := &electing{config: elections.Defaults()}, &output{hasPlots: true, hasCharts: true}
	k.config.Protocol = defaultProtocol(p.protocols)
	return command{
		use: "elections [SCENARIO ...] [flags]", short: "measure the distribution of failover times",
		about: electionsAbout, examples: electionsExamples, ending: electionsEnding,
		groups: []string{"Trials", "Cluster", "Timers", "Times", "Output"},
		settings: slices.Concat(k.settings(), out.settings(), grouped("Output", config.Settings{
			verboseSetting(new(bool), "add the phases and the histogram of every setting, and the machine"),
		})),
		output:        out,
		takesScenario: true,
		checkArgs:     p.checkScenarios,
		settingsUse:   config.InElections,
		ignores:       k.ignores,
		prepare: func(c *invocation) (action, error) {
			if c.meansAll(k.names) {
				elects := func(p smr.Protocol) bool { return p.Routing() == smr.ToLeader }
				k.names = config.ProtocolNames(lists.Filter(c.ownProtocols(false), elects))
			}
			k.liveExec = isDescribed(k.exec)
			staleErr := c.allowStaleReads()
			limitErr := errors.Join(append(unmatched(c.scenario, c.protocols), checkTrialLimits(k.limits.thresholdsValue))...)
			settings, published, err := k.expand(c)
			if err == nil {
				protocols := lists.Distinct(settings, func(s elections.Config) string { return s.Protocol })
				err = c.checkSomeLimitApplies(protocols, k.limits.thresholdsValue, "--threshold")
			}
			return func(ctx context.Context, ex *execution) (*outcome, error) {
					return k.run(ctx, ex, c, settings, published)
				},
				c.Check(err, staleErr, limitErr, out.check(c.Input))
		},
	}
}

// settings returns the command's own settings, followed by the remaining ones of a run.
func (k *electing) settings() config.Settings {
	own := k.ownSettings()
	others := lists.Filter(config.RunSettings, func(s config.Setting) bool { return own.Find(s.Name) == nil })
	return append(own, others...).With(func(s *config.Setting) {
		s.Derive = nil // Such defaults differ between the clusters; see [electing.clusters].
		if s.Group == "Network" || s.Group == config.GroupServer {
			s.Group = "Times"
		}
	})
}

// ownSettings returns the settings that only trials have, those that take several values here, and those of a run
// that need another help text.
func (k *electing) ownSettings() config.Settings {
	e := &k.config
	k.names, k.networks = []string{e.Protocol}, []string{bench.NetworkSim}
	k.sizes = sizesValue{e.Cluster.Nodes}
	k.timeouts = rangesValue{{e.Cluster.ElectionMin, e.Cluster.ElectionMax}}
	logs := []string{result.LogsEqual, result.LogsDistinct}
	k.delay.min, k.delay.max = e.Cluster.Delay, e.Cluster.Delay
	delay := &workload.Range{Min: &k.delay.min, Max: &k.delay.max}
	ofRun := func(name, group, defaultHelp, help string) config.Setting {
		s := *config.RunSettings.Find(name)
		s.Group, s.DefaultHelp, s.Help = group, cmp.Or(defaultHelp, s.DefaultHelp), cmp.Or(help, s.Help)
		return s
	}
	threshold := k.limits.setting()
	threshold.Example = trialLimit
	threshold.Help = "threshold that the trials of every setting must meet, such as '" + trialLimit + "' (repeatable)"
	candidate := &workload.Range{Min: &e.CandidatePersistMin, Max: &e.CandidatePersistMax}
	return config.Settings{
		{
			Name: "figure16", Group: "Trials", FlagOnly: true,
			Help: "reproduce Figure 16 of the Raft paper and compare with the published data",
			Var:  &k.figure16,
		},
		{
			Name: "trials", Group: "Trials",
			Help:    "number of trials for each combination of protocol, size, network and timeout range",
			Example: "10000", DefaultHelp: "1000 in simulation, 200 in live runs, 50 with servers or a live --exec; with --figure16, 10000",
			Var: &e.Trials,
		},
		{
			Name: "give-up", Group: "Trials",
			Help:    "abandon a trial after this time and count it as unfinished",
			Example: "60s", DefaultHelp: "1m",
			Var: &e.GiveUp,
		},
		ofRun("seed", "Trials", "", ""),
		ofRun("rate", "Trials", "100/s", "writes per second in the trials of servers or a live --exec"),
		{
			Name: "protocol", Short: "p", Group: "Cluster",
			Help:    "protocols to compare, separated by commas",
			Example: "raft,multipaxos", DefaultHelp: e.Protocol,
			Var: &k.names,
		},
		describedSetting("Cluster"),
		execSetting(&k.exec, "Cluster"),
		staleSetting("Cluster"),
		{
			Name: "network", Group: "Cluster",
			Help: "networks to compare, separated by commas; 'inproc' and 'tcp' run in real time",
			Kind: "sim|inproc|tcp", Example: "sim,tcp", DefaultHelp: "sim", Choices: []string{bench.NetworkSim, bench.NetworkInproc, bench.NetworkTCP},
			Var: &k.networks,
		},
		{
			Name: "nodes", Short: "n", Group: "Cluster",
			Help:    "number of replicas; separate several numbers with commas to compare them",
			Example: "3,5,7", DefaultHelp: "3",
			Var: &k.sizes,
		},
		{
			Name: "down", Group: "Cluster",
			Help:    "number of replicas that are down for the whole trial",
			Example: "1", DefaultHelp: "0",
			Var: &e.Down,
		},
		{
			Name: "start", Group: "Cluster",
			Help: "how a trial begins: the leader crashes between two heartbeats (crash), or all replicas start without a leader (fresh). In consbench-peers, a value such as etcd:3 starts real servers and crashes their leader",
			Kind: "crash|fresh|servers", Example: "fresh", DefaultHelp: "crash",
			Common: []string{result.StartCrash, result.StartFresh},
			Var:    &e.Start,
		},
		{
			Name: "crash", Group: "Cluster",
			Help: "what crashes in each trial: only the leader, or all replicas in the leader's region, which --leader chooses",
			Kind: "leader|region", Example: "region", DefaultHelp: "leader", Choices: []string{result.CrashLeader, result.CrashRegion},
			Var: &e.Crash,
		},
		{
			Name: "logs", Group: "Cluster",
			Help: "whether the replicas' logs have the same length (equal) or different lengths that are assigned at random (distinct)",
			Kind: "equal|distinct", Example: "distinct", DefaultHelp: "equal", Choices: logs,
			Var: &e.Logs,
		},
		{
			Name: "election-timeout", Group: "Timers",
			Help:    "range of the random election timeout; separate several ranges with commas to compare them",
			Example: "150ms-300ms,1s-2s", DefaultHelp: "150ms-300ms",
			Var: &k.timeouts,
		},
		ofRun("heartbeat", "Timers", "", ""),
		ofRun("pre-vote", "Timers", "", ""),
		ofRun("check-quorum", "Timers", "", "make a leader step down when it no longer hears from a quorum. "+
			"A replica that hears from a leader then also ignores candidates"),
		{
			Name: "delay", Group: "Times",
			Help: "one-way message delay, or a range from which each delay is drawn",
			Kind: "duration", Example: "30ms-40ms", DefaultHelp: "1ms; none with servers, or if all trials are live",
			Replaces: []string{"topology", "replica-regions"},
			Var:      delay,
		},
		ofRun("jitter", "Times", "", ""),
		ofRun("loss", "Times", "", ""),
		ofRun("bandwidth", "Times", "", ""),
		ofRun("topology", "Times", "", "place the replicas in regions, and derive the delays and timers from the round-trip times between the regions. The value is wan5 or wan9 (five or nine AWS regions), or a topology file"),
		ofRun("replica-regions", "Times", "", "regions of the replicas, separated by commas"),
		ofRun("leader", "Times", "", "the leader that crashes, as a replica number or a region"),
		ofRun("sync-latency", "Times", "", "time that a replica needs to sync its log: a duration, a range, "+
			"or a file with etcd's metrics or fio's output"),
		{
			Name: "candidate-persist", Group: "Times",
			Help: "time that a candidate needs to sync its log before it requests votes; may be a range",
			Kind: "duration", Example: "0.5ms-6.5ms", DefaultHelp: "that of --sync-latency",
			Var: candidate,
		},
		{
			Name: "voter-persist", Group: "Times",
			Help:    "time that a voter needs to sync its log before it grants a vote or promise",
			Example: "8ms", DefaultHelp: "that of --sync-latency",
			Var: &e.VoterPersist,
		},
		ofRun("like", "Cluster", "", "take the defaults of the syncs and the elections from a real server"),
		threshold,
		{
			Name: "samples", Group: "Output", FlagOnly: true, Aside: true,
			Help: "include the times of every trial in the result",
			Var:  &k.raw,
		},
	}
}

const electionsAbout = `Run many independent leader elections, in simulation or in real time. Each trial
starts a small cluster and crashes its leader. The report shows how long it
takes until the failure is detected, a new leader is elected, all replicas have
heard from it, and the first command is committed.

The cluster is the one that consbench run would measure with the same settings.
SCENARIO is a scenario or a result of consbench run that describes it.`

const electionsExamples = `  consbench elections
  consbench elections cluster.yaml --threshold 'election.first_commit.p99<=3s'
  consbench elections --figure16
  consbench elections -p raft,multipaxos -n 3,5,7 --svg elections.svg
  consbench elections -p raft,multipaxos --logs distinct --trials 10000
  consbench elections --election-timeout 150ms-300ms,1s-2s --delay 5ms
  consbench elections --start fresh --delay 30ms-40ms -o elections.json
  consbench elections --topology wan5 -n 10 --crash region
  consbench elections --network sim,inproc,tcp
  consbench elections --exec ./my-node --trials 2000
  consbench-peers elections --start etcd:3 --trials 50`

const electionsEnding = `
A trial may elect several leaders in a row. It is timed until all running
replicas have heard from the same new leader. A trial counts as a split vote if
electing that leader took more than one attempt (one term or ballot).

A trial that reaches the --give-up limit is unfinished. Its elapsed time is still
included in the statistics, so any statistic that depends on it is a lower bound.

Exit status: 0 success, 99 a threshold was missed or the results differ from
Figure 16, 1 failure, 2 usage error, 3 a trial was INCORRECT, 4 a threshold is
inconclusive, 130 interrupted (completed trials are kept).
`

// run runs the trials.
func (k *electing) run(ctx context.Context, ex *execution, c *invocation, settings []elections.Config, published []result.Published) (*outcome, error) {
	expected := c.expected(k.limits.thresholdsValue)
	file, err := runTrials(ctx, settings, elections.Options{
		Protocols: c.protocols, Published: published, Raw: k.raw || len(expected) > 0,
		ChosenTimers: c.IsSet("election-timeout") || c.IsSet("heartbeat"),
		Progress:     func(setting, done int) { ex.progress.setting(settings[setting].Stored(), done) },
		Notify:       ex.progress.notice,
		Waiting:      ex.progress.waiting,
	})
	if file == nil && k.needsRealTime(ctx, c) {
		return k.runInRealTime(ctx, ex, c)
	}
	if file == nil {
		return nil, ex.stoppedBy(err)
	}
	if k.mayTurnLive(c) && c.IsSet("rate") {
		ex.progress.done()
		c.warn("the rate had no effect, because the nodes were simulated; for trials under load, add --network inproc")
	}
	file.Rerun = c.commandLine("elections", c.Flags())
	var misses, doubts []error
	if file.Interrupted {
		file.Unjudged = lists.Distinct(expected, func(e scenario.Expected) string { return e.Threshold.String() })
	} else {
		misses, doubts = evaluateTrials(expected, file)
	}
	if !k.raw { // Only the limits needed the samples.
		for i := range file.Settings {
			file.Settings[i].Samples = nil
		}
	}
	o := &outcome{file: file, document: electionreport.Elections(file, file.Rerun)}
	if file.Interrupted {
		o.status, o.messages = ex.status(), []error{errors.New("interrupted: the result contains only the completed trials")}
	} else if len(misses) > 0 {
		o.status, o.messages = exitGate, misses
	} else if slices.ContainsFunc(file.Settings, func(s result.ElectionSetting) bool { return s.Published != nil && !s.Published.OK }) {
		o.status = exitGate
	} else if len(doubts) > 0 {
		o.status, o.messages = exitInconclusive, doubts
	}
	file.Exit = o.status
	return o, nil
}

// setting reports how many trials of a setting are done.
func (p *progress) setting(c *result.ElectionConfig, done int) {
	name := c.Protocol
	if mayHaveOwnTimers := c.Protocol == smr.ExecName && c.Live(); !mayHaveOwnTimers {
		name += " " + workload.FormatRange(c.ElectionMin, c.ElectionMax)
	}
	p.tell(fmt.Sprintf("%s  %s of %s trials", name, workload.Count(uint64(done)), workload.Count(uint64(c.Trials))))
}

// rangesValue is a flag value: a comma-separated list of duration ranges.
type rangesValue [][2]time.Duration

func (v *rangesValue) Set(s string) error {
	var list [][2]time.Duration
	for _, one := range strings.Split(s, ",") {
		lo, hi, err := workload.ParseRange(strings.TrimSpace(one))
		if err != nil {
			return err
		}
		if slices.Contains(list, [2]time.Duration{lo, hi}) {
			return fmt.Errorf("%s is given twice", workload.FormatRange(lo, hi))
		}
		list = append(list, [2]time.Duration{lo, hi})
	}
	*v = list
	return nil
}

func (v *rangesValue) texts() []string {
	return lists.Map(*v, func(r [2]time.Duration) string { return workload.FormatRange(r[0], r[1]) })
}

func (v *rangesValue) String() string { return strings.Join(v.texts(), ",") }
func (*rangesValue) Type() string     { return "ranges" }

// sizesValue is a flag value: a comma-separated list of cluster sizes.
type sizesValue []int

func (v *sizesValue) Set(s string) error {
	var list []int
	for _, one := range strings.Split(s, ",") {
		var nodes int
		if err := (&config.Setting{Var: &nodes}).Value(nil).Set(strings.TrimSpace(one)); err != nil {
			return err
		}
		if slices.Contains(list, nodes) {
			return fmt.Errorf("%d is given twice", nodes)
		}
		list = append(list, nodes)
	}
	*v = list
	return nil
}

func (v *sizesValue) String() string { return strings.Join(lists.Map(*v, strconv.Itoa), ",") }
func (*sizesValue) Type() string     { return "numbers" }
