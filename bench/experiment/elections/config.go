package elections

import (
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

// Config describes one setting: a set of trials that differ only in their seeds.
type Config = result.ElectionConfig

// The networks on which trials can run.
const (
	NetworkSim    = "" // simulation
	NetworkInproc = bench.NetworkInproc
	NetworkTCP    = bench.NetworkTCP
)

// The limits of a setting.
const (
	MaxTrials = 1_000_000
	maxTime   = time.Hour
)

// Defaults returns the setting of consbench elections without flags. Its cluster is that of consbench run.
func Defaults() Config {
	c := Config{Protocol: "raft", Start: result.StartCrash, Logs: result.LogsEqual, Trials: 1000, GiveUp: time.Minute}
	c.SetCluster(new(config.Defaults().Completed()))
	return c
}

// survivors returns how many replicas take part in the election.
func survivors(c *Config) int {
	if c.Start == result.StartCrash {
		return c.Nodes - c.Down - 1
	}
	return c.Nodes - c.Down
}

// Check returns a [bench.FieldError] for every invalid field of c, joined into one error.
// p is the protocol that c names.
func Check(c *Config, p *smr.Protocol) error {
	var errs []error
	add := func(bad bool, flag, format string, args ...any) {
		if bad {
			errs = append(errs, &bench.FieldError{Flag: flag, Msg: fmt.Sprintf(format, args...)})
		}
	}
	d := workload.FormatDuration
	longestSync := max(c.CandidateLatency().Longest(), c.VoterLatency().Longest(), c.EntryLatency().Longest())
	add(p.Service != nil && !c.Live(), "protocol", "%s needs local servers; use --start %s:3", p.Name, config.SystemName(p))
	isServer := p.Service != nil || p.IsDescribed()
	add(!capability.CanSimulate(p) && !isServer, "protocol", "%s runs only in real time and does not report election events; choose another protocol", p.Name)
	add(!p.Routing().HasLeader(), "protocol", "%s has no leader elections, because any replica may propose; choose a protocol with a leader, such as -p multipaxos", p.Name)
	if p.Command != "" {
		add(c.Logs == result.LogsDistinct, "logs", "the logs of --exec cannot be arranged; use equal")
		add(longestSync > 0, "exec", "a node does not say what a sync is for; remove --sync-latency, --candidate-persist and --voter-persist, or use consbench run --sync-latency")
	}
	add(c.Start != result.StartCrash && c.Start != result.StartFresh, "start", "%q is not one of crash, fresh", c.Start)
	add(c.Logs != result.LogsEqual && c.Logs != result.LogsDistinct, "logs", "%q is not one of equal, distinct", c.Logs)
	add(c.Network != NetworkSim && c.Network != NetworkInproc && c.Network != NetworkTCP, "network", "%q is not one of sim, inproc, tcp", c.Network)
	add(c.Trials < 1 || c.Trials > MaxTrials, "trials", "%d is out of range; it must be from 1 to %d", c.Trials, MaxTrials)
	add(c.ElectionMin <= 0 || c.ElectionMax < c.ElectionMin, "election-timeout", "%s must be a range of positive durations, lower end first", workload.FormatRange(c.ElectionMin, c.ElectionMax))
	add(c.ElectionMax > maxTime, "election-timeout", "%s is longer than the maximum of %s", d(c.ElectionMax), d(maxTime))
	add(c.Heartbeat <= 0, "heartbeat", "%s must be positive", d(c.Heartbeat))
	add(c.ElectionMin > 0 && c.Heartbeat >= c.ElectionMin, "heartbeat", "%s must be less than the shortest election timeout (%s), or followers will time out between heartbeats", d(c.Heartbeat), d(c.ElectionMin))
	add(c.DelayMin < 0 || c.DelayMax < c.DelayMin || c.DelayMax > maxTime, "delay", "%s must be a range within 0s to %s, lower end first", workload.FormatRange(c.DelayMin, c.DelayMax), d(maxTime))
	add(c.Jitter < 0 || c.Jitter > maxTime, "jitter", "%s is out of range; it must be from 0s to %s", d(c.Jitter), d(maxTime))
	add(c.Jitter > max(c.DelayMin, 0) && c.Topology == "",
		"jitter", "%s is more than the delay of %s; raise --delay", d(c.Jitter), d(c.DelayMin))
	add(!(c.Loss >= 0 && c.Loss < 1), "loss", "%g%% is out of range; it must be at least 0%% and less than 100%%", 100*c.Loss)
	add(c.Packets != "" && c.Live(),
		"packets", "live trials do not have this option; use --network sim, or consbench run leader-crash")
	add(c.Bandwidth < 0, "bandwidth", "%d bytes per second is negative; use 0 for no limit", c.Bandwidth)
	add(c.CandidatePersistMin < 0 || c.CandidatePersistMax < c.CandidatePersistMin || c.CandidatePersistMax > maxTime,
		"candidate-persist", "%s must be a range within 0s to %s, lower end first", workload.FormatRange(c.CandidatePersistMin, c.CandidatePersistMax), d(maxTime))
	add(c.VoterPersist < 0 || c.VoterPersist > maxTime, "voter-persist", "%s is out of range; it must be from 0s to %s", d(c.VoterPersist), d(maxTime))
	longestDrawn := c.Place().Syncs().Longest()
	add(longestDrawn > maxTime, "sync-latency", "%s is longer than the maximum of %s", d(longestDrawn), d(maxTime))
	add(c.GiveUp <= 0 || c.GiveUp > 24*time.Hour, "give-up", "%s is out of range; it must be from 1ns to 24h", d(c.GiveUp))
	if c.Nodes < 1 || c.Nodes > smr.MaxNodes {
		add(true, "nodes", "%d is out of range; a cluster has 1 to %d nodes", c.Nodes, smr.MaxNodes)
		return errors.Join(errs...)
	}
	place := c.Place()
	errs = append(errs, place.ValidateRegions()...)
	add(c.Leader != "" && c.Start == result.StartFresh && c.Topology != "", "leader", "--start fresh has no initial leader; remove --leader or use --start crash")
	longestDelay := place.LongestTrip()/2 + c.Jitter
	if late := c.Heartbeat + longestDelay; c.Topology != "" && len(errs) == 0 {
		add(late >= c.ElectionMin, "election-timeout", "%s is too short: a heartbeat sent every %s and delayed by up to %s may arrive after the shortest timeout (%s)",
			workload.FormatRange(c.ElectionMin, c.ElectionMax), d(c.Heartbeat), d(longestDelay), d(c.ElectionMin))
	}
	add(c.Down < 0, "down", "%d must not be negative", c.Down)
	crashed := ""
	if c.Start == result.StartCrash {
		crashed = " and a crashed leader"
	}
	nodes := c.Nodes + described.CountWitnesses(p.Command)
	most := nodes - nodes/2 - 1 - (c.Nodes - c.Down - survivors(c))
	switch hasSuccessor := survivors(c)+c.Down >= 1; {
	case !described.NeedsMajority(p.Command):
		add(!hasSuccessor, "nodes", "no node can take over from the leader; use at least 2 nodes")
	case most < 0 || !hasSuccessor:
		advice := "use at least 3 nodes"
		if p.IsDescribed() && hasSuccessor {
			advice += ", or add quorum: none to the description if its servers need no majority"
		}
		add(true, "nodes", "a cluster of %d has no majority after its leader crashes; %s", c.Nodes, advice)
	}
	add(most >= 0 && c.Down > most, "down", "with %d replicas down%s, a cluster of %d has no majority; use at most %d", c.Down, crashed, c.Nodes, most)
	switch {
	case len(errs) > 0:
		return errors.Join(errs...)
	case IsSeries(c, p):
		return checkSeries(c, p)
	}
	return checkOptions(c, p)
}

// checkOptions returns the errors in the options that only some protocols and networks have, for a setting that is
// otherwise valid and is not a series.
func checkOptions(c *Config, p *smr.Protocol) error {
	var errs []error
	run := c.Place()
	run.Exec = p.Command
	require := func(used bool, flag string, needed *capability.Capability) {
		if refusal := run.Refusal([]smr.Protocol{*p}, needed); used && refusal != "" {
			errs = append(errs, &bench.FieldError{Flag: flag, Msg: refusal})
		}
	}
	require(c.Q1 != 0, "q1", capability.FlexibleQuorums)
	require(c.Q2 != 0, "q2", capability.FlexibleQuorums)
	require(c.BlockingSync, "blocking-sync", capability.ServerModels)
	require(c.SingleVoteRequest, "single-vote-request", capability.ServerModels)
	require(c.AdvanceFirstTimeout, "advance-first-timeout", capability.ServerModels)
	require(c.Packets != "", "packets", capability.Packets)
	if c.Packets != "" && c.Packets != config.SimulatedPackets {
		errs = append(errs, &bench.FieldError{Flag: "packets", Msg: fmt.Sprintf(
			"a simulation models only %s; for %s, use consbench run --network tcp --fault 'crash leader at 2s' on Linux",
			config.SimulatedPackets, c.Packets)})
	}
	if len(errs) == 0 {
		errs = run.ValidateQuorums()
	}
	if q1, q2 := run.Quorums(); len(errs) == 0 && max(q1, q2) > survivors(c) {
		flag := "q1"
		if q2 > q1 {
			flag = "q2"
		}
		return &bench.FieldError{Flag: flag, Msg: fmt.Sprintf(
			"a quorum of %d is impossible, because only %d replicas take part in the election", max(q1, q2), survivors(c))}
	}
	return errors.Join(errs...)
}
