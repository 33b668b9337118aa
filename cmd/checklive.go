//go:build !js

package cmd

import (
	"context"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/experiment/swarm/live"
	"github.com/consbench/consbench/bench/report/content"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// The default timers of a search in real time. Libraries need up to ten heartbeats per election timeout.
const (
	liveHeartbeat  = 30 * time.Millisecond
	liveHeartbeats = 10
)

// liveFlags returns the settings of run that check takes. Each of them selects real time.
func liveFlags() config.Settings {
	flag := func(name, help, defaultHelp string) config.Setting {
		s := config.RunSettings.Find(name)
		return config.Setting{
			Name: name, Short: s.Short, Example: s.Example, Field: s.Field,
			Group: "Real time", Help: help, DefaultHelp: defaultHelp, FlagOnly: true,
		}
	}
	return config.Settings{
		flag("nodes", "number of nodes in every case, 3 to 9", "3 to 5"),
		flag("election-timeout", "range of the nodes' election timeouts, to which the faults are scaled", "10 to 20 heartbeats"),
		flag("heartbeat", "interval between the leader's heartbeats", "30ms, or a tenth of the shortest --election-timeout"),
		flag("size", "size of the values, as in run", "8B with --exec, and otherwise 256B"),
		flag("upgrade-to", "command or server config of a new version, to which each case upgrades some nodes", "-"),
		flag("maelstrom", "use Maelstrom's exact message format", ""),
	}
}

// liveSettings returns --network, --start, --pre-vote and [liveFlags].
func (k *checking) liveSettings() config.Settings {
	network := config.Setting{
		Name: "network", Group: "Real time", FlagOnly: true, Var: &k.network,
		Help:    "run the nodes of --exec in simulated time (sim) or in real time (inproc); --nodes, --size, --upgrade-to, --maelstrom and the timer flags imply inproc",
		Choices: []string{config.NetworkSim, config.NetworkInproc},
		Example: config.NetworkInproc, DefaultHelp: "sim if the nodes support it",
	}
	return append(config.Settings{network, k.startSetting(), serverPreVoteSetting()}, liveFlags()...)
}

// wantsRealTime reports whether a flag selects real time.
func (k *checking) wantsRealTime() bool {
	return k.network == config.NetworkInproc || isDescribed(k.exec) || slices.ContainsFunc(liveFlags().Names(), k.IsSet)
}

// liveErrors returns the errors in the flags for real time.
func (k *checking) liveErrors() (errs flagErrors) {
	const needsExec = "needs --exec, because other protocols are checked only in simulation"
	errs.addIf(k.network == config.NetworkInproc && k.exec == "", "network", needsExec)
	errs.addIf(k.network == config.NetworkSim && isDescribed(k.exec), "network", "the servers of --server run only in real time; remove this flag")
	errs.addIf(k.IsSet("network") && k.IsSet("replay"), "network", "cannot be combined with --replay, because the file defines the case")
	errs.addIf(k.IsSet("pre-vote") && k.start == "", "pre-vote", "needs --start, because other searches choose it for each case")
	errs.addIf(k.IsSet("pre-vote") && k.IsSet("replay"), "pre-vote", "cannot be combined with --replay, because the file defines the case")
	for _, name := range lists.Filter(liveFlags().Names(), k.IsSet) {
		errs.addIf(k.exec == "" && k.start == "", name, needsExec)
		errs.addIf(k.network == config.NetworkSim, name, "applies only in real time; remove --network sim")
		describesNodes := name == "maelstrom" || name == "upgrade-to"
		errs.addIf(k.IsSet("replay") && !describesNodes, name, "cannot be combined with --replay, because the file defines the case")
	}
	given, _ := k.Resolve()
	fewest := max(3-countWitnesses(k.exec), 1)
	errs.addIf(k.IsSet("nodes") && (given.Nodes < fewest || given.Nodes > 9), "nodes", "must be between %d and 9", fewest)
	return errs
}

// liveConfig returns the configuration from which the cases of a search in real time start.
func (k *checking) liveConfig() (config.Config, error) {
	var errs flagErrors
	errs.addIf(k.transcript != "", "transcript", "needs simulated time; a failing case in real time has an evidence folder instead")
	errs.addIf(k.reach, "reach", "needs simulated time; remove this flag")
	in := config.NewInput(config.RunSettings)
	heartbeat := liveHeartbeat
	if k.start != "" {
		in.AssignFlag("start", k.start)
	} else {
		in.AssignFlag("exec", k.exec)
	}
	if k.checksServers() {
		heartbeat = serverHeartbeat
	}
	if k.HasFlag("read-mode") {
		in.AssignFlag("read-mode", string(smr.ReadStale))
	}
	given, _ := k.Resolve()
	for _, s := range append(liveFlags(), serverPreVoteSetting()) {
		if k.IsSet(s.Name) {
			in.AssignFlag(s.Name, s.Value(&given).String())
		}
	}
	if given.UpgradeTo != "" { // An upgrade is valid only with a restart. Each case has its own schedule instead.
		in.AssignFlag("fault", "restart all in turn at 0s")
	}
	if given.Heartbeat > 0 {
		heartbeat = given.Heartbeat
	} else if given.ElectionMin > 0 {
		heartbeat = given.ElectionMin / liveHeartbeats
	}
	in.Assign(config.Assignment{Name: "heartbeat", Value: heartbeat.String(), Origin: liveDefault})
	timeouts := fmt.Sprintf("%v-%v", liveHeartbeats*heartbeat, 2*liveHeartbeats*heartbeat)
	in.Assign(config.Assignment{Name: "election-timeout", Value: timeouts, Origin: liveDefault})
	return in.Config(k.protocols, errs...)
}

// liveDefault is the origin of the default timers, which flags override.
var liveDefault = config.Origin{Source: config.FromFile, Text: "the default timers of check"}

// replayLive runs a saved case in real time.
func (k *checking) replayLive(ctx context.Context, progress *progress) error {
	c, err := live.Read(k.replay)
	if err != nil {
		return failed(fmt.Errorf("--replay: %s: %w", k.replay, err))
	}
	p := config.Find(k.protocols, c.Protocol)
	ofServers := p != nil && p.Service != nil
	if ofServers && k.start == "" {
		return failed(fmt.Errorf("--replay: %s is a case of real servers; add --start %s:%s", k.replay, config.SystemName(p), c.Settings["nodes"]))
	}
	if !ofServers && (p == nil || p.Command == "") {
		return failed(fmt.Errorf("--replay: %s is a case of your own node; add --exec COMMAND or --server FILE", k.replay))
	}
	if c.Upgrades && !k.IsSet("upgrade-to") {
		return failed(fmt.Errorf("--replay: %s is a case with an upgrade; add --upgrade-to", k.replay))
	}
	if !c.Upgrades && k.IsSet("upgrade-to") {
		return failed(fmt.Errorf("--replay: %s is a case without an upgrade; remove --upgrade-to", k.replay))
	}
	return k.runLive(ctx, &live.Search{Protocol: *p, Replay: c, Path: k.replay}, progress)
}

// searchLive runs the seeds of p in real time.
func (k *checking) searchLive(ctx context.Context, p smr.Protocol, progress *progress) error {
	s := &live.Search{
		Protocol: p, VaryNodes: !k.IsSet("nodes") && !k.checksServers(),
		First: k.first, Seeds: uint64(k.seeds), Time: k.timeShare(), Path: k.save,
	}
	if k.IsSet("seed") {
		s.First, s.Seeds = k.seed, 1
	}
	if s.Seeds == 0 && s.Time == 0 {
		s.Time = live.DefaultTime
	}
	return k.runLive(ctx, s, progress)
}

// runLive completes a search from the flags, runs it and prints its report.
func (k *checking) runLive(ctx context.Context, s *live.Search, progress *progress) (err error) {
	if s.Base, err = k.liveConfig(); err != nil {
		return &failure{exitUsage, err}
	}
	s.Jobs = live.DefaultJobs()
	if k.checksServers() {
		s.Jobs = min(s.Jobs, runtime.GOMAXPROCS(0))
	}
	if k.IsSet("jobs") {
		s.Jobs = k.jobs
	}
	s.Progress = func(t *result.LiveSearch) {
		progress.tell(fmt.Sprintf("%s  %s in real time  %d passed  %v",
			t.Protocol, doc.Plural(t.Cases, "case"), t.Passed, t.Elapsed.Round(time.Second)))
	}
	s.Phase = func(phase string) {
		text := s.Name() + "  " + phase
		progress.tell(text)
		progress.note(text) // On a terminal, tell drops a text that directly follows another.
	}
	s.Estimate = func(text string) { progress.estimate(s.Name() + ": " + text) }
	s.Notify, s.Waiting = progress.notice, progress.waiting
	progress.note(s.Name() + "  starting the first cases in real time")
	summary, err := s.Run(ctx)
	progress.done()
	if summary == nil {
		return failed(err)
	}
	if err := k.printSearch(content.LiveCheck(summary)); err != nil {
		return err
	}
	for _, w := range summary.Warnings {
		fmt.Fprintln(k.stdout)
		k.printLabelled("WARNING", fmt.Sprintf("in %s, first in seed %d: %s", doc.Plural(len(w.Seeds), "seed"), w.Seeds[0], w.Text))
	}
	if summary.Failure == nil {
		return failed(err)
	}
	return worst([]error{failed(err), k.reportLiveFailure(s, summary.Failure)})
}

// reportLiveFailure prints the case that ended a search, and returns the error of the command.
func (k *checking) reportLiveFailure(s *live.Search, f *result.LiveFailure) error {
	label := "VIOLATION"
	if f.Outcome == result.OutcomeUndecided {
		label = "UNDECIDED"
	}
	fmt.Fprintln(k.stdout)
	k.printLabelled(label, f.Reason)
	if f.Replays > 0 {
		k.printLabelled("RECURS", fmt.Sprintf("in %d of %s", f.Recurred, doc.Plural(f.Replays, "replay")))
	} else if f.Outcome == result.OutcomeUndecided {
		k.printLabelled("RECURS", "also when the case runs alone")
	}
	if f.Evidence != "" {
		fmt.Fprintf(k.stdout, "EVIDENCE    %s\n", f.Evidence)
	}
	if f.Data != "" {
		fmt.Fprintf(k.stdout, "DATA        %s\n", f.Data)
	}
	if f.Case != "" {
		command := replayFile(s.Protocol, f.Case)
		if s.Base.Start != "" {
			command += " --start " + s.Base.Start
		}
		if s.Base.UpgradeTo != "" && f.Seed != 0 { // The cases that precede the search have no restart.
			command += " --upgrade-to " + config.QuoteProgram(s.Base.UpgradeTo)
		}
		if s.Base.Maelstrom {
			command += " --maelstrom"
		}
		k.printReplay(command)
	}
	verdict := strings.ToUpper(string(f.Outcome))
	return &failure{f.Outcome.ExitStatus(), fmt.Errorf("%s: %s in seed %d", s.Name(), verdict, f.Seed)}
}
