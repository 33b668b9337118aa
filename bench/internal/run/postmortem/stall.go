package postmortem

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/internal/run/collect"
	"github.com/consbench/consbench/bench/internal/run/plan"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// Cluster is a cluster for which a run has waited in vain.
type Cluster struct {
	Plan     plan.Plan
	Protocol *smr.Protocol
	System   cluster.System
	Hidden   result.Aspects // of the backend
	Refused  string         // the last rejected handshake, as a suffix for an error message
}

// stalled returns a [StallError] with the given text. If replicas could not be reached, the cluster
// is not to blame, and stalled returns an ordinary error. If the nodes of --exec fail every write, it
// returns nil, so that the run continues to its verdict.
func (c Cluster) stalled(phase result.Stall, text string) error {
	if nodes, ok := c.System.(diagnosable); ok && nodes.GiveUpOnWrites() {
		return nil
	}
	silent := func(s cluster.ReplicaStatus) bool { return !s.Live }
	if phase == result.StalledInElection && c.Refused != "" {
		return errors.New(text + c.Refused)
	}
	if c.Hidden.Has(result.AspectProcesses) && slices.ContainsFunc(c.System.Replicas(), silent) {
		return errors.New(text)
	}
	return &StallError{phase, text}
}

// NoLeader describes a first election that did not finish.
func (c Cluster) NoLeader(waited smr.Time) error {
	if c.Protocol.Command != "" { // The nodes may have a leader that consbench cannot see.
		return c.stalled(result.StalledInElection, fmt.Sprintf("the cluster made no progress: the first write, of key 0, did not succeed within %v%s",
			time.Duration(waited).Round(time.Second), c.whyNoLeader()))
	}
	if led := cluster.Led(c.System.Replicas()); led > 0 {
		return c.stalled(result.StalledInElection, fmt.Sprintf("only %d of %d groups had a leader after %v; use fewer --groups, or raise --heartbeat and --election-timeout",
			led, c.Plan.Groups, time.Duration(waited).Round(time.Second))+c.whyNoLeader())
	}
	return c.stalled(result.StalledInElection, fmt.Sprintf("the cluster made no progress: no leader was elected within %v of its start%s",
		time.Duration(waited).Round(time.Second), c.whyNoLeader()))
}

// whyNoLeader returns a suffix for an error message with the known causes of elections that fail.
func (c Cluster) whyNoLeader() string {
	causes := whyUnstable(c.Plan.Config, c.Protocol)
	canSplit := c.Plan.Nodes > 1 && !c.Hidden.Has(result.AspectTimers)
	if fixed := result.FixedTimeoutWarning(c.Protocol, c.Plan.ElectionMin, c.Plan.ElectionMax); fixed != "" && canSplit {
		causes += "; " + fixed
	}
	return causes
}

// Progress is the highest term and the highest applied index of any replica.
type Progress struct{ term, applied uint64 }

// ProgressOf returns the progress of the replicas.
func ProgressOf(replicas []cluster.ReplicaStatus) (p Progress) {
	for i := range replicas {
		v := &replicas[i].View
		p.term, p.applied = max(p.term, v.Term), max(p.applied, v.Applied)
	}
	return p
}

// Unsettled describes a cluster that did not settle after the warm-up. first is its progress when the
// warm-up began, and unloaded is its progress when the clients stopped issuing commands.
func (c Cluster) Unsettled(first, unloaded Progress, waited smr.Time) error {
	if nodes, ok := c.System.(diagnosable); ok && nodes.Failing() {
		return c.stalled(result.StalledInWarmup, fmt.Sprintf("some commands of the warm-up still failed %v after its end%s",
			time.Duration(waited), whyUnstable(c.Plan.Config, c.Protocol)))
	}
	replicas := c.System.Replicas()
	now := ProgressOf(replicas)
	what := "the cluster did not settle within %v after the warm-up: %s"
	if now.applied == unloaded.applied && !c.Hidden.Has(result.AspectCommits) {
		what = "the cluster made no progress for %v after the warm-up: %s"
	}
	text := fmt.Sprintf(what, time.Duration(waited), cluster.Describe(replicas))
	leaderless := c.Plan.GroupLayout().Count - cluster.Led(replicas)
	leader := cluster.Leader(replicas, c.Protocol.Routing())
	lostLeader := c.Protocol.Routing().HasLeader() && (now.term > first.term || leader == smr.None || leaderless > 0)
	unstable := whyUnstable(c.Plan.Config, c.Protocol)
	cause := collect.LongCommand(c.Plan.Config)
	hasModelledCPU := c.Plan.Network == config.NetworkSim && c.Plan.CostModel != nil
	if lostLeader && hasModelledCPU && cause == "" && unstable == "" {
		text += "; it lost a leader, which happens under --cost if processing the waiting commands outlasts --election-timeout"
	}
	switch rejection := c.rejection(); {
	case lostLeader && cause != "":
		text += "; it could not keep a leader, because " + cause
	case leaderless > 0:
		text += fmt.Sprintf("; %d of %d groups have no leader", leaderless, c.Plan.Groups)
	case c.System.Workload().Open() == 0:
	case rejection != nil:
		text += "; the warm-up commands fail at every endpoint, and the last error was: " + rejection.Error()
	case unstable != "": // The load is not the likely cause.
	case len(c.Plan.Phases) > 0:
		text += fmt.Sprintf("; warm-up commands are still waiting: the warm-up uses the rate of the first phase with commands, %v; "+
			"if that exceeds the cluster's capacity, start with a lighter --phase, or skip the warm-up with --warmup 0s", c.Plan.OpeningRate())
	case len(c.Plan.TraceWarnings()) > 0:
		text += fmt.Sprintf("; the warm-up uses the first rate of the trace, %v, which may have been misread: %s",
			c.Plan.OpeningRate(), strings.Join(c.Plan.TraceWarnings(), "; "))
	case c.Plan.RateTrace != nil:
		text += fmt.Sprintf("; warm-up commands are still waiting: the warm-up uses the first rate of the trace, %v; "+
			"if that exceeds the cluster's capacity, skip the warm-up with --warmup 0s", c.Plan.OpeningRate())
	case c.Plan.Rate > 0:
		text += "; warm-up commands are still waiting: if --rate exceeds the cluster's capacity, lower --rate or --warmup"
		if c.Plan.Start != "" && c.Plan.RealPackets() { // The retries of its clients can fill a lossy link.
			text += ", or raise --timeout"
		}
	case now.applied > unloaded.applied:
		text += "; warm-up commands are still waiting: lower --clients, or skip the warm-up with --warmup 0s"
	}
	return c.stalled(result.StalledInWarmup, text+unstable)
}

// whyUnstable returns a suffix for an error message if round trips or syncs are too long for the
// election timeout (Raft paper, section 5.6), and "" otherwise.
func whyUnstable(c *config.Config, p *smr.Protocol) string {
	if trip := c.Trip(); trip >= c.ElectionMin {
		return fmt.Sprintf("; a round trip of %v is at least as long as the minimum election timeout: raise --election-timeout from %v-%v", trip, c.ElectionMin, c.ElectionMax)
	}
	if cause := collect.ShortTimeout(c, p, c.SlowSync()); cause != "" {
		return "; " + cause
	}
	return ""
}

// rejecter is a system that can tell a cluster that rejects commands from one that is slow.
type rejecter interface {
	// Rejection returns the latest error of a command if no endpoint works, and otherwise nil.
	Rejection() error
}

// rejection returns the error with which an external cluster currently fails all commands, or nil.
func (c Cluster) rejection() error {
	if s, ok := c.System.(rejecter); ok {
		return s.Rejection()
	}
	return nil
}
