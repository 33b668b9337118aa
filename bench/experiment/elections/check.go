package elections

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/capability"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/internal/described"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/workload"
)

// The limits of a setting.
const (
	MaxTrials = 1_000_000
	maxTime   = time.Hour
)

// problems collects the errors of a setting.
type problems []error

// add adds an error about a flag if bad is true.
func (p *problems) add(bad bool, flag, format string, args ...any) {
	if bad {
		*p = append(*p, &bench.FieldError{Flag: flag, Msg: fmt.Sprintf(format, args...)})
	}
}

// Check returns a [bench.FieldError] for every invalid field of c, joined into one error.
// p is the protocol that c names.
func Check(c *Config, p *smr.Protocol) error {
	var errs problems
	run, add := &c.Cluster, errs.add
	d := workload.FormatDuration
	add(p.Service != nil && !c.Live(), "protocol", "%s needs local servers; use --start %s:3", p.Name, config.SystemName(p))
	isServer := p.Service != nil || p.IsDescribed()
	add(!capability.CanSimulate(p) && !isServer, "protocol", "%s runs only in real time and does not report election events; choose another protocol", p.Name)
	add(!p.Routing().HasLeader(), "protocol", "%s has no leader elections, because any replica may propose; choose a protocol with a leader, such as -p multipaxos", p.Name)
	if p.Command != "" {
		add(c.Logs == result.LogsDistinct, "logs", "the logs of --exec cannot be arranged; use equal")
		add(c.longestSync() > 0, "exec", "a node does not say what a sync is for; remove --sync-latency, --candidate-persist and --voter-persist, or use consbench run --sync-latency")
	}
	add(c.Start != result.StartCrash && c.Start != result.StartFresh, "start", "%q is not one of crash, fresh", c.Start)
	add(c.Logs != result.LogsEqual && c.Logs != result.LogsDistinct, "logs", "%q is not one of equal, distinct", c.Logs)
	add(c.Live() && run.Network != config.NetworkInproc && run.Network != config.NetworkTCP, "network", "%q is not one of sim, inproc, tcp", run.Network)
	add(c.Trials < 1 || c.Trials > MaxTrials, "trials", "%d is out of range; it must be from 1 to %d", c.Trials, MaxTrials)
	add(run.ElectionMin <= 0 || run.ElectionMax < run.ElectionMin, "election-timeout", "%s must be a range of positive durations, lower end first", workload.FormatRange(run.ElectionMin, run.ElectionMax))
	add(run.ElectionMax > maxTime, "election-timeout", "%s is longer than the maximum of %s", d(run.ElectionMax), d(maxTime))
	errs = append(errs, run.ValidateShortTimers()...)
	add(run.Heartbeat <= 0, "heartbeat", "%s must be positive", d(run.Heartbeat))
	add(run.ElectionMin > 0 && run.Heartbeat >= run.ElectionMin, "heartbeat", "%s must be less than the shortest election timeout (%s), or followers will time out between heartbeats", d(run.Heartbeat), d(run.ElectionMin))
	add(c.shortestDelay() < 0 || c.DelaySpread < 0 || run.Delay > maxTime, "delay", "%s must be a range within 0s to %s, lower end first", workload.FormatRange(c.shortestDelay(), run.Delay), d(maxTime))
	add(run.Jitter < 0 || run.Jitter > maxTime, "jitter", "%s is out of range; it must be from 0s to %s", d(run.Jitter), d(maxTime))
	add(run.Jitter > max(c.shortestDelay(), 0) && run.Topology == "",
		"jitter", "%s is more than the delay of %s; raise --delay", d(run.Jitter), d(c.shortestDelay()))
	add(!(run.Loss >= 0 && run.Loss < 1), "loss", "%g%% is out of range; it must be at least 0%% and less than 100%%", 100*run.Loss)
	add(run.Packets != "" && c.Live(),
		"packets", "live trials do not have this option; use --network sim, or consbench run leader-crash")
	add(run.Bandwidth < 0, "bandwidth", "%d bytes per second is negative; use 0 for no limit", run.Bandwidth)
	add(c.CandidatePersistMin < 0 || c.CandidatePersistMax < c.CandidatePersistMin || c.CandidatePersistMax > maxTime,
		"candidate-persist", "%s must be a range within 0s to %s, lower end first", workload.FormatRange(c.CandidatePersistMin, c.CandidatePersistMax), d(maxTime))
	add(c.VoterPersist < 0 || c.VoterPersist > maxTime, "voter-persist", "%s is out of range; it must be from 0s to %s", d(c.VoterPersist), d(maxTime))
	longestDrawn := run.Syncs().Longest()
	add(longestDrawn > maxTime, "sync-latency", "%s is longer than the maximum of %s", d(longestDrawn), d(maxTime))
	add(c.GiveUp <= 0 || c.GiveUp > 24*time.Hour, "give-up", "%s is out of range; it must be from 1ns to 24h", d(c.GiveUp))
	if run.Nodes < 1 || run.Nodes > smr.MaxNodes {
		add(true, "nodes", "%d is out of range; a cluster has 1 to %d nodes", run.Nodes, smr.MaxNodes)
		return errors.Join(errs...)
	}
	errs = append(errs, run.ValidateRegions()...)
	add(run.Leader != "" && c.Start == result.StartFresh && run.Topology != "", "leader", "--start fresh has no initial leader; remove --leader or use --start crash")
	longestDelay := run.LongestTrip()/2 + run.Jitter
	if late := run.Heartbeat + longestDelay; run.Topology != "" && len(errs) == 0 {
		add(late >= run.ElectionMin, "election-timeout", "%s is too short: a heartbeat sent every %s and delayed by up to %s may arrive after the shortest timeout (%s)",
			workload.FormatRange(run.ElectionMin, run.ElectionMax), d(run.Heartbeat), d(longestDelay), d(run.ElectionMin))
	}
	add(c.Down < 0, "down", "%d must not be negative", c.Down)
	if err := CheckCrash(c); err != nil {
		return errors.Join(append(errs, err)...)
	}
	crashed := ""
	if c.Start == result.StartCrash {
		crashed = " and a crashed " + cmp.Or(c.Crash, result.CrashLeader)
	}
	nodes := run.Nodes + described.CountWitnesses(p.Command)
	most := nodes - nodes/2 - 1 - len(c.largestCrash())
	switch hasSuccessor := c.survivors()+c.Down >= 1; {
	case !described.NeedsMajority(p.Command):
		add(!hasSuccessor, "nodes", "no node can take over from the leader; use at least 2 nodes")
	case most < 0 || !hasSuccessor:
		advice := "use at least 3 nodes"
		if p.IsDescribed() && hasSuccessor {
			advice += ", or add quorum: none to the server config if its servers need no majority"
		}
		add(true, "nodes", "a cluster of %d has no majority after its leader crashes; %s", run.Nodes, advice)
	}
	add(most >= 0 && c.Down > most, "down", "with %d replicas down%s, a cluster of %d has no majority; use at most %d", c.Down, crashed, run.Nodes, most)
	switch {
	case len(errs) > 0:
		return errors.Join(errs...)
	case IsSeries(c, p):
		return checkSeries(c, p)
	}
	return checkOptions(c, p)
}

// CheckCrash is the part of [Check] that finds out whether the trials can lose what c.Crash names.
func CheckCrash(c *Config) error {
	var errs problems
	switch {
	case c.Crash == "":
	case c.Crash != result.CrashRegion:
		errs.add(true, "crash", "%q is not one of leader, region", c.Crash)
	case c.Start == result.StartFresh:
		errs.add(true, "crash", "nothing crashes with --start fresh; remove one of the two flags")
	case c.Cluster.Regions() == 0:
		errs.add(true, "crash", "regions need a topology; add --topology, such as --topology wan5")
	default:
		nodes, crashed := c.Cluster.Nodes, c.largestCrash()
		if hasMajority := nodes-len(crashed) > nodes/2; !hasMajority && len(crashed) > 0 {
			errs.add(true, "crash", "%s has %d of the %d replicas, so no majority is left without it; "+
				"add regions or replicas, or choose a region with fewer replicas as --leader",
				c.Cluster.NodeRegions()[crashed[0]-1], len(crashed), nodes)
		}
	}
	return errors.Join(errs...)
}

// checkOptions returns the errors in the options that only some protocols and networks have, for a setting that is
// otherwise valid and is not a series.
func checkOptions(c *Config, p *smr.Protocol) error {
	var errs problems
	run := c.Cluster
	run.Protocols, run.Exec = []string{c.Protocol}, p.Command
	require := func(used bool, flag string, needed *capability.Capability) {
		refusal := run.Refusal([]smr.Protocol{*p}, needed)
		errs.add(used && refusal != "", flag, "%s", refusal)
	}
	require(run.Q1 != 0, "q1", capability.FlexibleQuorums)
	require(run.Q2 != 0, "q2", capability.FlexibleQuorums)
	require(run.BlockingSync, "blocking-sync", capability.ServerModels)
	require(run.SingleVoteRequest, "single-vote-request", capability.ServerModels)
	require(run.AdvanceFirstTimeout, "advance-first-timeout", capability.ServerModels)
	require(run.Packets != "", "packets", capability.Packets)
	errs.add(run.Packets != "" && run.Packets != config.SimulatedPackets, "packets",
		"a simulation models only %s; for %s, use consbench run --network tcp --fault 'crash leader at 2s' on Linux",
		config.SimulatedPackets, run.Packets)
	if len(errs) == 0 {
		errs = run.ValidateQuorums()
	}
	if q1, q2 := run.Quorums(); len(errs) == 0 {
		flag := "q1"
		if q2 > q1 {
			flag = "q2"
		}
		errs.add(max(q1, q2) > c.survivors(), flag,
			"a quorum of %d is impossible, because only %d replicas take part in the election (q1 is %d, and q2 is %d)",
			max(q1, q2), c.survivors(), q1, q2)
	}
	return errors.Join(errs...)
}
