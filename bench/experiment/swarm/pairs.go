package swarm

import (
	"github.com/consbench/consbench/bench/capability"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/smr"
)

// feature is an option, a limit or a kind of fault that a case may have.
type feature struct {
	name     string
	mode     smr.ReadMode // set if the feature is a read mode
	possible bool         // the protocol supports it
	present  bool         // the case has it
}

// The features that [feature.excludes] refers to.
const (
	membershipChange = "membership change"
	severalGroups    = "several groups"
	sleepingGroups   = "sleeping groups"
	outOfOrderCommit = "out-of-order commit"
	slowApply        = "slow apply"
	database         = "database"
)

// excludes reports whether no case can have both f and a later feature. A case has only one read mode,
// leases assume that no clock jumps, several groups have a fixed membership, and out-of-order commit
// does not support an apply latency or a database.
func (f feature) excludes(later feature) bool {
	switch later.name {
	case string(Jump):
		return f.mode == smr.ReadLease
	case severalGroups, sleepingGroups:
		return f.name == membershipChange
	case slowApply, database:
		return f.name == outOfOrderCommit
	}
	return f.mode != "" && later.mode != ""
}

// features returns all features in a fixed order. A fault is present only if it was injected.
func features(p *smr.Protocol, c *Case, o *Outcome) (all []feature) {
	add := func(name string, possible, present bool) { all = append(all, feature{name, "", possible, present}) }
	core := supports(p, capability.Internals)
	add("five or more nodes", true, c.Nodes >= 5)
	add("pre-vote", true, c.PreVote)
	add("check-quorum", true, c.CheckQuorum)
	add("flexible quorums", supports(p, capability.FlexibleQuorums), c.Q1 > 0)
	add(membershipChange, supports(p, capability.MembershipChanges), o.Changes > 0)
	add("transfer", supports(p, capability.Transfers), o.Transfers > 0)
	add("lasting faults", p.CannotSurvive&smr.LeaderCrashes == 0, len(c.Lasting) > 0)
	add(severalGroups, hostsGroups(p), c.Groups > 1)
	add(sleepingGroups, hostsGroups(p) && supports(p, capability.SleepingGroups), c.Sleep)
	add("small host limits", core, c.Limits != replica.Limits{})
	add("large entries", core, 2*c.Batch*command.Size(c.Size) > c.MaxFrame)
	add("batch wait", supports(p, capability.BatchWait), c.BatchWait > 0)
	add("limited pipeline", supports(p, capability.Pipeline), c.Pipeline > 0)
	add("mixed sizes", core, c.Sizes != "")
	add("smallest window", core, c.Inflight == c.MaxFrame)
	add("no retained log", core, c.Retain == 0)
	add("constant snapshots", core, c.Compact <= 256)
	add("heavy loss", Loss.suits(p), c.Loss >= .1)
	add("closed loop", true, c.Rate == 0)
	add("one key", true, c.Keys == 1)
	add(outOfOrderCommit, supports(p, capability.OutOfOrderCommit), c.OutOfOrder)
	add("forwarding", supports(p, capability.Forwarding), c.Forward)
	add(slowApply, supports(p, capability.ApplyLatency), c.KeyValue.ApplyLatency > 0)
	add("blocking syncs", core && Pause.suits(p), c.Storage.Blocking)
	add(database, core && Loss.suits(p), c.Storage.Database > 0)
	for _, mode := range smr.ReadModes() {
		all = append(all, feature{string(mode) + " reads", mode, core && supports(p, capability.Reads(mode)), c.KeyValue.ReadMode == mode})
	}
	for _, k := range Kinds {
		add(string(k), k.suits(p), o.Faults[k] > 0)
	}
	return all
}

// pairs records which features have occurred in the same case.
type pairs struct {
	protocol smr.Protocol
	met      [64]uint64 // bit j of met[i] is set if features i and j have
}

func (p *pairs) add(c *Case, o *Outcome) {
	var earlier uint64
	for i, f := range features(&p.protocol, c, o) {
		if f.present {
			p.met[i] |= earlier
			earlier |= 1 << i
		}
	}
}

// missing returns the number of possible pairs, and the names of those that have not occurred.
func (p *pairs) missing() (possible int, names []string) {
	all := features(&p.protocol, &Case{}, &Outcome{})
	for i, b := range all {
		for j, a := range all[:i] {
			if !a.possible || !b.possible || a.excludes(b) {
				continue
			}
			if possible++; p.met[i]&(1<<j) == 0 {
				names = append(names, a.name+" + "+b.name)
			}
		}
	}
	return possible, names
}
