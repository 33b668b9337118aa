//go:build !js

package cmd

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/export"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/store"
	"github.com/consbench/consbench/bench/support/lists"
)

const (
	defaultStore = "results"
	storeEnv     = "CONSBENCH_STORE"
)

// history holds the flags of the history commands.
type history struct {
	*invocation
	out      output
	dir      string
	protocol string
	network  string
	limit    int
	unlike   bool
	all      bool
	branch   string
	dirty    bool
}

func (p program) historyCommand() command {
	h := new(history)
	dir := config.Setting{
		Name: "store", FlagOnly: true, Help: "directory that holds the results",
		Kind: "dir", Example: "results", DefaultHelp: defaultStore, Var: &h.dir,
	}
	protocol := config.Setting{
		Name: "protocol", FlagOnly: true, Help: "include only runs of this protocol",
		Kind: "name", Example: "raft", Var: &h.protocol,
	}
	network := config.Setting{
		Name: "network", FlagOnly: true, Help: "include only runs on this network",
		Kind: "name", Example: "sim", Var: &h.network,
	}
	format, color, plot := h.out.formatSetting(), h.out.colorSetting(), h.out.plotSetting()
	commands := []command{
		{
			use: "add FILE...", short: "add result files to the store", about: historyAddAbout,
			settings: config.Settings{dir}, completeArgs: completeFiles,
			run: h.keep,
		},
		{
			use: "ls [flags]", short: "list stored results, oldest first", about: historyLsAbout,
			settings: config.Settings{dir, protocol, network, {
				Name: "limit", FlagOnly: true, Help: "list only this many of the newest results", Example: "20", Var: &h.limit,
			}, format, color},
			checkArgs: func(args []string) error {
				if len(args) > 0 {
					return fmt.Errorf("history ls: unexpected argument %q; to name the directory, use --store %s", args[0], config.Quote(args[0]))
				}
				return nil
			},
			run: h.list,
		},
		{
			use: "show ID", short: "print the report of a stored result", about: historyShowAbout,
			settings: config.Settings{dir, verboseSetting(&h.out.detailed, "print the full report"), format, color, plot}, completeArgs: h.completeIDs,
			run: h.show,
		},
		{
			use: "diff ID ID", short: "compare the environment, settings and metrics of two results", about: historyDiffAbout,
			settings: config.Settings{
				dir,
				switchSetting(&h.unlike, "unlike-machines", "compare live results even if they come from different machines"),
				verboseSetting(&h.out.detailed, "add the largest changes, the ratios with their intervals, the method and the machine"),
				switchSetting(&h.all, "all", "like --verbose, with all metrics instead of the key ones"),
				format, color,
			},
			completeArgs: h.completeIDs,
			run:          h.diff,
		},
		{
			use: "rm ID...", short: "move results out of the store", about: historyRmAbout,
			settings: config.Settings{dir}, completeArgs: h.completeIDs,
			run: h.remove,
		},
		{
			use: "trend [METRIC...]", short: "track metrics across commits and find where they changed", about: historyTrendAbout,
			settings: config.Settings{
				dir, protocol, network,
				{
					Name: "branch", FlagOnly: true, Help: "follow the first parents of this branch, tag or commit",
					Kind: "revision", Example: "main", DefaultHelp: "the current branch", Var: &h.branch,
				},
				switchSetting(&h.dirty, "dirty",
					"include results from builds with uncommitted changes, even if the build was not based on the latest commit"),
				switchSetting(&h.all, "all", "include all results, whatever their branch or revision"),
				format, color, plot,
			},
			completeArgs: completeMetrics,
			run:          h.trend,
		},
	}
	for i := range commands {
		k := &commands[i]
		k.ending = "\nExit status: 0 success, 1 a file cannot be read or written, 2 usage error.\n"
		run := k.run
		k.run = func(in *invocation) error {
			h.invocation = in
			if err := in.Check(h.check()); err != nil {
				return err
			}
			return run(in)
		}
	}
	return command{
		use: "history", short: "list, show and compare stored results, and track trends",
		about: historyAbout, examples: historyExamples, commands: commands,
	}
}

const historyAbout = `Work with a store, which is a directory of result files. The store is ./results
unless --store or CONSBENCH_STORE names another directory.

The commands "run", "compare", "elections", "gate" and "sweep" add their result
to a store if you pass --store DIR. You can also add a result with "history
add", or save it anywhere in the directory with -o. To refer to a result, give
its path or the first digits of its ID. Files that cannot be read are skipped
with a warning.`

const historyExamples = `  consbench run --store results
  consbench history ls
  consbench history show 3fa9c1d2
  consbench history diff 3fa9c1d2 results/baseline/steady.json
  consbench history trend throughput p99`

const historyAddAbout = `Copy result files into the store, under names that describe their contents. Use
- as FILE to read standard input. A result that is already stored is not copied
again.`

const historyLsAbout = `List each stored result with its git revision, its key metrics and the flags
that differ from the defaults. A + after the revision means that the working
tree had uncommitted changes. A mark such as x5 means that the result has five
seeds, and that each value is their median.`

const historyShowAbout = `Print the report of a result at the current terminal width. ID is the ID of a
stored result, its path in the store, or the path of any result file.`

const historyDiffAbout = `Compare two results saved by the commands "run", "elections" or "sweep". The
report lists the differences in environment and settings. It then compares the
metrics of each protocol that both results contain, as consbench compare does.
Two sweeps are compared at each value of the swept setting that both measured.

Each ID is the ID of a stored result, its path in the store, or the path of any
result file. Live results from different machines are compared only with
--unlike-machines.`

const historyRmAbout = `Move results to the store's .removed directory. Nothing is deleted, so you can
move them back. If any ID does not name a stored result, nothing is moved.`

const historyTrendAbout = `Track metrics across results that have the same protocol, settings, seed and
machine.

The trend follows the first parents of the current git branch, so the effect of
a merged branch appears at its merge commit. Results from all other commits are
left out, and their number is printed to stderr. A result from a build with
uncommitted changes is included only if that build was based on the latest
commit. Outside a git repository, or if the repository has none of the commits
that the results were measured at, all results are included and ordered by time.

Simulated metrics have no noise, so every change is reported. For noisy metrics,
change points are detected with the E-divisive method (Matteson and James, 2014)
at a significance level of 0.01. This needs at least 10 results.`

// completeIDs offers the IDs of the store.
func (h *history) completeIDs(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
	var all []store.Entry
	if s, err := store.Open(h.where()); err == nil {
		all, _, _ = s.List() // completion cannot report an error
	}
	ids := lists.Map(all, func(e store.Entry) string { return e.Short() + "\t" + doc.Clean(e.Path) })
	return ids, cobra.ShellCompDirectiveDefault
}

// where is the directory of the store.
func (h *history) where() string { return storeDirectory(h.dir) }

// storeDirectory returns the store's directory: the value of --store, the environment variable or
// the default, in that order.
func storeDirectory(flag string) string { return cmp.Or(flag, os.Getenv(storeEnv), defaultStore) }

// check reports what is wrong with the flags.
func (h *history) check() error {
	var errs flagErrors
	errs.addIf(h.IsSet("store") && h.dir == "", "store", "needs a directory, such as results")
	errs.addIf(h.IsSet("limit") && h.limit < 1, "limit", "must be at least 1, not %d", h.limit)
	errs.addIf(h.IsSet("branch") && h.branch == "", "branch", "needs a branch, tag or commit, such as main")
	errs.addIf(h.branch != "" && h.all, "branch", "cannot be combined with --all, which includes every branch")
	return errors.Join(errs...)
}

// entries reads the store, and says what it had to skip.
func (h *history) entries() (*store.Store, []store.Entry, error) {
	s, err := store.Open(h.where())
	if err != nil {
		return nil, nil, failed(fmt.Errorf("%w; add a result with consbench run --store %s", err, config.Quote(h.where())))
	}
	all, skipped, err := s.List()
	if err != nil {
		return nil, nil, failed(err)
	}
	const most = 10
	for _, f := range skipped[:min(len(skipped), most)] {
		say(h.stderr, "skipped "+filepath.Join(s.Dir(), f.Path)+": "+f.Why)
	}
	if n := len(skipped) - most; n > 0 {
		say(h.stderr, fmt.Sprintf("skipped %d more", n))
	}
	return s, all, nil
}

// matching returns the entries that match --protocol and --network, each reduced to its matching
// runs.
func (h *history) matching(all []store.Entry) []store.Entry {
	if h.protocol == "" && h.network == "" {
		return all
	}
	var out []store.Entry
	for _, e := range all {
		e.Runs = slices.DeleteFunc(slices.Clone(e.Runs), func(r store.Head) bool {
			return h.protocol != "" && r.Protocol != h.protocol || h.network != "" && r.Network != h.network
		})
		if len(e.Runs) > 0 {
			out = append(out, e)
		}
	}
	return out
}

// find resolves names to entries and reports all names that cannot be resolved. The store is not
// opened if every name is a file.
func (h *history) find(what string, names []string, least, most int) (*store.Store, []*store.Entry, error) {
	if len(names) < least || len(names) > most {
		needed := "the ID of a result"
		if least == 2 {
			needed = "the IDs of two results"
		}
		return nil, nil, fmt.Errorf("history %s: needs %s; consbench history ls lists them", what, needed)
	}
	outside := func(name string) bool { // rm moves within the store only
		info, err := os.Stat(name)
		return what != "rm" && err == nil && !info.IsDir()
	}
	s, all := new(store.Store), []store.Entry(nil)
	if i := slices.IndexFunc(names, func(n string) bool { return !outside(n) }); i >= 0 {
		var err error
		if _, there := os.Stat(h.where()); what != "rm" && h.dir == "" && errors.Is(there, fs.ErrNotExist) {
			return nil, nil, failed(fmt.Errorf("history %s: %s: no such file, and the store %s does not exist; use --store to name another directory", what, names[i], config.Quote(h.where())))
		}
		if s, all, err = h.entries(); err != nil {
			return nil, nil, err
		}
	}
	var found []*store.Entry
	var errs []error
	for _, n := range names {
		e, err := s.Find(all, n)
		if err != nil && outside(n) {
			if e, err = store.File(n); err != nil {
				errs = append(errs, err)
				continue
			}
		}
		switch {
		case err != nil:
			errs = append(errs, fmt.Errorf("history %s: %w", what, err))
		case slices.ContainsFunc(found, func(f *store.Entry) bool { return sameFile(s.Where(f), s.Where(e)) }):
			errs = append(errs, fmt.Errorf("history %s: %s is given twice", what, n))
		default:
			found = append(found, e)
		}
	}
	return s, found, errors.Join(errs...)
}

// loadStored reads a result. Unknown fields are tolerated in runs from other versions, but other results
// are read strictly.
func loadStored(s *store.Store, e *store.Entry) (export.Document, error) {
	path := s.Where(e)
	if e.Kind == store.Run {
		d := export.Document{Name: path, Result: new(result.File)}
		return d, failed(s.Load(e, d.Result))
	}
	d, err := readDocument(path, nil)
	if err == nil && (e.Kind == store.Elections && d.Elections == nil || e.Kind == store.Sweep && d.Sweep == nil) {
		err = fmt.Errorf("%s: the file changed while it was being read", path)
	}
	return d, failed(err)
}
