package bench

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/internal/collect"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// stallError reports that a running cluster did not reach the measured period. That is a finding
// about the protocol and its settings, so [Run] returns a result even if no other run succeeds.
type stallError struct {
	phase result.Stall
	text  string
}

func (e *stallError) Error() string { return e.text }

// stalled returns a [stallError] with the given text. If replicas could not be reached, the cluster
// is not to blame, and stalled returns an ordinary error. If the nodes of --exec fail every write, it
// returns nil, so that the run continues to its verdict.
func (r *runner) stalled(phase result.Stall, text string) error {
	if nodes, ok := r.system.(diagnosable); ok && nodes.GiveUpOnWrites() {
		return nil
	}
	silent := func(s cluster.ReplicaStatus) bool { return !s.Live }
	if refused := r.shortage.refused(); phase == result.StalledInElection && refused != "" {
		return errors.New(text + refused)
	}
	if r.backend.hidden.Has(result.AspectProcesses) && slices.ContainsFunc(r.system.Replicas(), silent) {
		return errors.New(text)
	}
	return &stallError{phase, text}
}

// noLeader describes a first election that did not finish.
func (r *runner) noLeader(waited smr.Time) error {
	if r.protocol.Command != "" { // The nodes may have a leader that consbench cannot see.
		return r.stalled(result.StalledInElection, fmt.Sprintf("the cluster made no progress: the first write, of key 0, did not succeed within %v%s",
			time.Duration(waited).Round(time.Second), r.cfg.whyUnstable(&r.protocol)))
	}
	if led := cluster.Led(r.system.Replicas()); led > 0 {
		return r.stalled(result.StalledInElection, fmt.Sprintf("only %d of %d groups had a leader after %v; use fewer --groups, or raise --heartbeat and --election-timeout",
			led, r.cfg.Groups, time.Duration(waited).Round(time.Second)))
	}
	return r.stalled(result.StalledInElection, fmt.Sprintf("the cluster made no progress: no leader was elected within %v of its start%s",
		time.Duration(waited).Round(time.Second), r.cfg.whyUnstable(&r.protocol)))
}

// clusterProgress is the highest term and the highest applied index of any replica.
type clusterProgress struct{ term, applied uint64 }

func progressOf(replicas []cluster.ReplicaStatus) (p clusterProgress) {
	for i := range replicas {
		v := &replicas[i].View
		p.term, p.applied = max(p.term, v.Term), max(p.applied, v.Applied)
	}
	return p
}

// unsettled describes a cluster that did not settle after the warm-up. first is its progress when the
// warm-up began, and unloaded is its progress when the clients stopped issuing commands.
func (r *runner) unsettled(first, unloaded clusterProgress) error {
	if nodes, ok := r.system.(diagnosable); ok && nodes.Failing() {
		return r.stalled(result.StalledInWarmup, fmt.Sprintf("some commands of the warm-up still failed %v after its end%s",
			time.Duration(settleLimit), r.cfg.whyUnstable(&r.protocol)))
	}
	replicas := r.system.Replicas()
	now := progressOf(replicas)
	what := "the cluster did not settle within %v after the warm-up: %s"
	if now.applied == unloaded.applied && !r.backend.hidden.Has(result.AspectCommits) {
		what = "the cluster made no progress for %v after the warm-up: %s"
	}
	text := fmt.Sprintf(what, time.Duration(settleLimit), cluster.Describe(replicas))
	leaderless := r.cfg.groups().Count - cluster.Led(replicas)
	lostLeader := r.protocol.Routing().HasLeader() && (now.term > first.term || r.leader() == smr.None || leaderless > 0)
	unstable := r.cfg.whyUnstable(&r.protocol)
	switch cause, rejection := collect.LongCommand(r.cfg.Config), r.rejection(); {
	case lostLeader && cause != "":
		text += "; it could not keep a leader, because " + cause
	case leaderless > 0:
		text += fmt.Sprintf("; %d of %d groups have no leader", leaderless, r.cfg.Groups)
	case r.clients.Open() == 0:
	case rejection != nil:
		text += "; the warm-up commands fail at every endpoint, and the last error was: " + rejection.Error()
	case unstable != "": // The load is not the likely cause.
	case r.cfg.Rate > 0:
		text += "; warm-up commands are still waiting: if --rate exceeds the cluster's capacity, lower --rate or --warmup"
	case now.applied > unloaded.applied:
		text += "; warm-up commands are still waiting: lower --clients, or skip the warm-up with --warmup 0s"
	}
	return r.stalled(result.StalledInWarmup, text+unstable)
}
