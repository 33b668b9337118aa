package invariant

import (
	"encoding/json"
	"fmt"
	"testing"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/watch"
)

// The tests have five replicas and a fast quorum of four. Replica k owns the instances k, k+5 and so on.

// state returns a state whose dependencies are the digits of deps.
func state(id smr.Instance, phase smr.InstancePhase, ballot uint64, deps string) smr.InstanceState {
	s := smr.InstanceState{Instance: id, Phase: phase, Promised: ballot, Accepted: ballot}
	for _, digit := range deps {
		s.Deps = append(s.Deps, uint64(digit-'0'))
	}
	return s
}

func preAccepted(id smr.Instance, deps string) smr.InstanceState {
	return state(id, smr.InstancePreAccepted, 0, deps)
}

func accepted(id smr.Instance, ballot uint64, deps string) smr.InstanceState {
	return state(id, smr.InstanceAccepted, ballot, deps)
}

func committed(id smr.Instance, deps string) smr.InstanceState {
	return state(id, smr.InstanceCommitted, 0, deps)
}

func promised(id smr.Instance, ballot uint64) smr.InstanceState {
	return smr.InstanceState{Instance: id, Promised: ballot}
}

func noop(s smr.InstanceState) smr.InstanceState { s.Noop = true; return s }

func with(data string, s smr.InstanceState) smr.InstanceState { s.Data = []byte(data); return s }

func records(states ...smr.InstanceState) (list []smr.Record) {
	for _, s := range states {
		head, err := json.Marshal(s)
		if err != nil {
			panic(err)
		}
		list = append(list, smr.Record{Head: head})
	}
	return list
}

// log makes replicas write a state, without a sync.
func (g *group) log(s smr.InstanceState, ids ...smr.NodeID) {
	for _, id := range ids {
		g.output(id, smr.Ready{Records: records(s)})
	}
}

// keep makes replicas write a state durably.
func (g *group) keep(s smr.InstanceState, ids ...smr.NodeID) {
	g.log(s, ids...)
	g.sync(ids...)
}

// begin makes the owner of an instance propose data in it, without a sync.
func (g *group) begin(id smr.Instance, data, deps string) {
	owner := smr.NodeID(id.Owner(5) + 1)
	g.propose(owner, data)
	g.log(with(data, preAccepted(id, deps)), owner)
}

// choose commits data in an instance on the slow path.
func (g *group) choose(id smr.Instance, data, deps string) {
	g.begin(id, data, "00000")
	g.keep(accepted(id, 0, deps), 1, 2, 3)
	g.log(committed(id, deps), 1)
}

func (g *group) capture(id smr.NodeID, index uint64, meta string) {
	g.tell(id, watch.Event{Kind: watch.Captured, Index: index, Data: []byte(meta)})
}

func (g *group) install(id smr.NodeID, index uint64, meta string) {
	g.members[id].applied = index
	g.tell(id, watch.Event{Kind: watch.Installed, Index: index, Data: []byte(meta)})
}

const none = "00000"

func five() *group { return newGroup(partialProtocol, 5, letters) }

// begun returns a group in which replica 1 has written its proposal for instance 1, but not synced it.
func begun() *group {
	g := five()
	g.begin(1, "X", none)
	return g
}

// fast gives instance 1 a fast quorum.
func (g *group) fast() {
	g.sync(1)
	g.keep(preAccepted(1, none), 2, 3, 4)
}

func TestInstanceQuorums(t *testing.T) {
	judgeStories(t, begun, []story{
		{"the fast path", "", "", func(g *group) {
			g.fast()
			g.decide(1, "X", smr.FastPath)
			g.log(committed(1, none), 1)
			g.apply(1, 1, "X")
		}},
		{"the slow path despite a fast quorum", "", "", func(g *group) {
			g.fast()
			g.keep(accepted(1, 0, "01000"), 1, 2, 5)
			g.decide(1, "X", smr.SlowPath)
		}},
		{"a no-op after a fast commit that nobody saw", "", "", func(g *group) {
			g.fast()
			g.log(committed(1, none), 1)
			g.restart(1, 0, 0, "")
			g.keep(noop(accepted(1, 2, none)), 1, 2, 3)
			g.log(noop(committed(1, none)), 2)
			g.apply(2, 1, "")
		}},
		{"a no-op although the owner may have committed", ChosenStays, "may have committed", func(g *group) {
			g.fast()
			g.log(noop(accepted(1, 2, none)), 2)
		}},
		{"a fast quorum that completes after a no-op", ChosenStays, "may have committed", func(g *group) {
			g.log(noop(accepted(1, 2, none)), 5)
			g.fast()
		}},
		{"a no-op after the owner's promise", "", "", func(g *group) {
			g.fast()
			g.keep(promised(1, 2), 1)
			g.log(noop(accepted(1, 2, none)), 2)
		}},
		{"a majority is no fast quorum", Durability, "[n1 n2 n3] durably pre-accepted", func(g *group) {
			g.sync(1)
			g.keep(preAccepted(1, none), 2, 3)
			g.log(preAccepted(1, none), 4)
			g.keep(preAccepted(1, "00001"), 5)
			g.log(committed(1, none), 1)
		}},
		{"a fast quorum without the owner", Durability, "includes the owner", func(g *group) {
			g.keep(preAccepted(1, none), 2, 3, 4, 5)
			g.log(committed(1, none), 1)
		}},
		{"a fast commit with other dependencies", Durability, "committed instance n1.1", func(g *group) {
			g.fast()
			g.log(committed(1, "01000"), 1)
		}},
		{"a majority across ballots", Durability, "at most 2 replicas", func(g *group) {
			g.keep(accepted(1, 0, none), 1, 2)
			g.keep(accepted(1, 2, none), 3, 4)
			g.log(committed(1, none), 3)
		}},
		{"a lost log does not count", Durability, "at most 2 replicas", func(g *group) {
			g.wipe(3)
			g.keep(accepted(1, 0, none), 1, 2, 3)
			g.log(committed(1, none), 1)
		}},
		{"a vote counts if the log is lost afterwards", "", "", func(g *group) {
			g.keep(accepted(1, 2, none), 3)
			g.wipe(3)
			g.log(preAccepted(1, none), 3)
			g.keep(accepted(1, 2, none), 1, 2)
			g.log(committed(1, none), 1)
		}},
		{"an unconfirmed write that survives a crash", "", "", func(g *group) {
			g.keep(accepted(1, 0, none), 1, 2)
			g.log(accepted(1, 0, none), 3)
			g.restart(3, 1, 0, "")
			g.log(committed(1, none), 1)
		}},
		{"an unconfirmed write that does not", Durability, "at most 2 replicas", func(g *group) {
			g.keep(accepted(1, 0, none), 1, 2)
			g.log(preAccepted(1, none), 3)
			g.log(accepted(1, 0, none), 3)
			g.restart(3, 1, 0, "")
			g.log(committed(1, none), 1)
		}},
		{"a retry is decided while the first attempt takes the slow path", "", "", func(g *group) {
			g.fast()
			g.begin(6, "X", "10000")
			g.keep(preAccepted(6, "10000"), 1, 2, 3, 4)
			g.decide(1, "X", smr.FastPath)
			g.keep(accepted(1, 0, "01000"), 1, 2, 5)
			g.output(1, smr.Ready{Decided: []smr.Decision{{Tag: 1, Path: smr.SlowPath}}})
		}},
		{"two attempts are decided with one quorum", Durability, "in instance n1.2 as decided", func(g *group) {
			g.fast()
			g.begin(6, "X", "10000")
			g.output(1, smr.Ready{Decided: []smr.Decision{{Tag: 1, Path: smr.FastPath}, {Tag: 2, Path: smr.FastPath}}})
		}},
		{"decided too early", Durability, "in instance n1.1 as decided", func(g *group) { g.decide(1, "X", smr.FastPath) }},
		{"decided on the wrong path", Contract, "no fast quorum", func(g *group) {
			g.keep(accepted(1, 0, none), 1, 2, 3)
			g.decide(1, "X", smr.FastPath)
		}},
		{"decided as a no-op", Durability, "a no-op is chosen", func(g *group) {
			g.keep(noop(accepted(1, 2, none)), 2, 3, 4)
			g.decide(1, "X", smr.SlowPath)
		}},
		{"executed without a commit", Durability, "no replica has logged its commit", func(g *group) { g.apply(1, 1, "X") }},
	})
}

func TestInstanceAgreement(t *testing.T) {
	stories := []story{
		{"other dependencies", OneInstanceValue, "dependencies up to n2.1 for instance n1.1", func(g *group) {
			g.keep(accepted(1, 0, none), 1, 2, 3)
			g.log(committed(1, "01000"), 4)
		}},
		{"other data is executed", OneInstanceValue, "executed instance n1.1 as a no-op", func(g *group) {
			g.fast()
			g.log(committed(1, none), 1)
			g.apply(2, 1, "")
		}},
		{"one proposal in two instances", Contract, "more often than proposed", func(g *group) {
			g.log(with("X", preAccepted(6, "10000")), 1)
			g.keep(accepted(1, 0, none), 1, 2, 3)
			g.keep(accepted(6, 0, "10000"), 1, 2, 3)
		}},
		{"a value for an unused instance", OneInstanceValue, "never proposed", func(g *group) { g.keep(accepted(2, 3, none), 1, 3, 4) }},
		{"two values in a ballot", OneBallotValue, "in ballot 2", func(g *group) {
			g.log(accepted(1, 2, none), 2)
			g.log(noop(accepted(1, 2, none)), 3)
		}},
		{"a higher ballot ignores a majority", ChosenStays, "a majority has durably accepted", func(g *group) {
			g.keep(accepted(1, 0, none), 1, 2, 3)
			g.log(accepted(1, 2, "01000"), 4)
		}},
		{"a majority below a higher ballot", ChosenStays, "a majority has durably accepted", func(g *group) {
			g.log(accepted(1, 2, "01000"), 4)
			g.keep(accepted(1, 0, none), 1, 2, 3)
		}},
		{"a late vote in a lower ballot", "", "", func(g *group) {
			g.keep(noop(accepted(1, 2, none)), 2, 3, 4)
			g.keep(accepted(1, 0, none), 1, 5)
		}},
		{"data that the owner did not propose", Ownership, "its owner proposed", func(g *group) { g.log(with("Y", preAccepted(1, none)), 2) }},
		{"data in the instance of another replica", Ownership, "has logged no data", func(g *group) { g.log(with("X", preAccepted(2, none)), 1) }},
		{"data that another replica proposed", Ownership, "never accepted", func(g *group) { g.log(with("X", preAccepted(2, none)), 2) }},
		{"a vote before the owner's", Ownership, "its owner has not", func(g *group) { g.log(preAccepted(2, none), 1) }},
		{"the owner reuses an instance that it never sent", "", "", func(g *group) {
			g.restart(1, 0, 0, "")
			g.choose(1, "Y", none)
			g.apply(1, 1, "Y")
		}},
		{"the owner reuses an instance that it has sent", Ownership, "its owner proposed", func(g *group) {
			g.log(with("X", preAccepted(1, none)), 2)
			g.restart(1, 0, 0, "")
			g.begin(1, "Y", none)
		}},
		{"too few dependencies", Contract, "with 2 dependencies", func(g *group) { g.log(accepted(1, 0, "00"), 1) }},
		{"an unreadable record", Contract, "RecordReader rejects", func(g *group) { g.output(1, smr.Ready{Records: make([]smr.Record, 1)}) }},
	}
	for name, reveal := range map[string]func(*group){
		"decided":  func(g *group) { g.decide(1, "X", smr.FastPath) },
		"executed": func(g *group) { g.apply(1, 1, "X") },
		"durable":  func(g *group) { g.sync(1) },
		"learned":  func(g *group) { g.log(committed(1, none), 5) },
	} {
		stories = append(stories, story{"recovery ignores a fast commit that is " + name, ChosenStays, "on the fast path", func(g *group) {
			g.fast()
			g.log(committed(1, none), 1)
			reveal(g)
			g.log(noop(accepted(1, 2, none)), 2)
		}})
	}
	judgeStories(t, begun, stories)
}

func TestInstanceBallots(t *testing.T) {
	checkpoint := func(g *group, states ...smr.InstanceState) {
		g.keep(accepted(1, 2, none), 2)
		g.keep(promised(1, 3), 2)
		g.output(2, smr.Ready{Baseline: true, Records: records(states...)})
	}
	judgeStories(t, begun, []story{
		{"a vote below a promise", Regression, "after promising ballot 3", func(g *group) {
			g.log(promised(1, 3), 2)
			g.log(accepted(1, 2, none), 2)
		}},
		{"a first-round vote after a promise and a restart", Regression, "after promising ballot 3", func(g *group) {
			g.keep(promised(1, 3), 2)
			g.restart(2, 0, 0, "")
			g.log(preAccepted(1, none), 2)
		}},
		{"a promise that was not durable", "", "", func(g *group) {
			g.log(promised(1, 3), 2)
			g.restart(2, 0, 0, "")
			g.log(preAccepted(1, none), 2)
		}},
		{"a lower promise", Regression, "lowered its promise", func(g *group) {
			g.log(promised(1, 3), 2)
			g.log(promised(1, 2), 2)
		}},
		{"an earlier vote", Regression, "earlier vote", func(g *group) {
			g.log(accepted(1, 0, none), 2)
			g.log(preAccepted(1, none), 2)
		}},
		{"a changed first-round vote", Regression, "twice", func(g *group) {
			g.log(preAccepted(1, none), 2)
			g.log(preAccepted(1, "01000"), 2)
		}},
		{"a complete checkpoint", "", "", func(g *group) { checkpoint(g, promised(1, 3), accepted(1, 2, none)) }},
		{"a checkpoint without the promise", Regression, "checkpoint", func(g *group) { checkpoint(g, accepted(1, 2, none)) }},
		{"a checkpoint without the vote", Regression, "checkpoint", func(g *group) { checkpoint(g, promised(1, 3)) }},
	})
}

func TestDependencies(t *testing.T) {
	pair := func(a, b, depsA, depsB string) func(*group) {
		return func(g *group) {
			g.choose(1, a, depsA)
			g.choose(2, b, depsB)
		}
	}
	const unlinked = "neither depends on the other"
	judgeStories(t, five, []story{
		{"two writes", Dependencies, unlinked, pair("X1", "X2", none, none)},
		{"a read after a write", Dependencies, unlinked, pair("X", "x", none, none)},
		{"a write after a read", Dependencies, unlinked, pair("x", "X", none, none)},
		{"one key of a batch", Dependencies, "key 25", pair("xyY", "xZy", none, none)},
		{"two reads", "", "", pair("x1", "x2", none, none)},
		{"other keys", "", "", pair("X", "Y", none, none)},
		{"no keys", "", "", pair("1", "2", none, none)},
		{"the first depends on the second", "", "", pair("X1", "X2", "01000", none)},
		{"the second depends on the first", "", "", pair("X1", "X2", none, "10000")},
		{"a dependency that ends too early", Dependencies, "instance n1.2 is chosen", func(g *group) {
			g.choose(11, "X3", "21000")
			g.choose(6, "X2", "10000")
			g.choose(1, "X1", none)
			g.choose(2, "X4", "10000")
		}},
	})
	judgeStories(t, func() *group { return newGroup(partialProtocol, 5, nil) }, []story{
		{"all entries conflict without Accesses", Dependencies, unlinked, pair("x", "y", none, none)},
	})
}

func TestExecution(t *testing.T) {
	data := [...]string{1: "X1", 2: "X2", 3: "x3", 4: "x4", 5: "Y5"}
	start := func() *group { // All instances depend on each other, so any order is allowed at first.
		g := five()
		for id := smr.Instance(1); id <= 5; id++ {
			g.choose(id, data[id], "11111")
		}
		return g
	}
	run := func(g *group, at smr.NodeID, ids ...smr.Instance) {
		for _, id := range ids {
			g.apply(at, id, data[id])
		}
	}
	judgeStories(t, start, []story{
		{"reads and other keys commute", "", "", func(g *group) {
			run(g, 1, 2, 3, 4, 1)
			run(g, 2, 5, 2, 4, 3, 1)
			if got := g.judge.Chosen(); got != 5 {
				t.Errorf("Chosen() = %d, want 5", got)
			}
		}},
		{"two writes", ExecutionOrder, "n2.1 before instance n1.1", func(g *group) { run(g, 1, 1, 2); run(g, 2, 2) }},
		{"two first executions", ExecutionOrder, "n2.1 before instance n1.1", func(g *group) { run(g, 1, 1); run(g, 2, 2) }},
		{"a read overtakes a write", ExecutionOrder, "n3.1 before instance n1.1", func(g *group) { run(g, 1, 1, 3); run(g, 2, 3) }},
		{"a write overtakes a read", ExecutionOrder, "n1.1 before instance n4.1", func(g *group) { run(g, 1, 3, 4, 1); run(g, 2, 3, 1) }},
		{"another order after a restart", ExecutionOrder, "n2.1 before", func(g *group) {
			run(g, 1, 1, 2)
			g.restart(1, 0, 0, "")
			run(g, 1, 2)
		}},
		{"twice", ExecutedOnce, "n5.1", func(g *group) { run(g, 1, 5, 5) }},
		{"again after a snapshot that includes it", ExecutedOnce, "n5.1", func(g *group) {
			run(g, 1, 5)
			g.capture(1, 1, "m")
			g.restart(1, 0, 1, "m")
			run(g, 1, 5)
		}},
		{"again after a snapshot that lacks it", "", "", func(g *group) {
			run(g, 1, 1, 2, 3)
			g.capture(1, 2, "m") // The replica has not applied instance 3 yet.
			run(g, 2, 5)
			g.install(2, 2, "m")
			run(g, 2, 5, 3)
		}},
		{"not again after a snapshot that lacks it", ExecutionOrder, "n1.1 before instance n4.1", func(g *group) {
			run(g, 1, 3, 5)
			g.capture(1, 2, "m")
			run(g, 2, 4)
			g.install(2, 2, "m")
			run(g, 2, 1)
		}},
		{"metadata that does not tell the instances", Contract, "same Meta", func(g *group) {
			run(g, 1, 1)
			run(g, 2, 5)
			g.capture(1, 1, "m")
			g.capture(2, 1, "m")
		}},
		{"an unknown snapshot", Contract, "no replica returned", func(g *group) { g.install(2, 2, "m") }},
	})
}

// BenchmarkInstances measures the checks for one instance in a history of conflicting writes. The time
// must not grow with the length of the history.
func BenchmarkInstances(b *testing.B) {
	p := partialProtocol
	var s smr.InstanceState
	p.PartialOrder = &smr.PartialOrder{FastQuorum: p.PartialOrder.FastQuorum, NewReader: func() smr.RecordReader {
		return func(_, _ []byte, visit func(*smr.InstanceState)) error {
			visit(&s)
			return nil
		}
	}}
	g, deps := newGroup(p, 5, letters), make([]uint64, 5)
	for id := smr.Instance(1); b.Loop(); id++ {
		data, owner := fmt.Sprint("X", uint64(id)), id.Owner(5)
		g.propose(smr.NodeID(owner+1), data)
		for _, phase := range []smr.InstancePhase{smr.InstancePreAccepted, smr.InstanceCommitted} {
			s = smr.InstanceState{Instance: id, Phase: phase, Data: []byte(data), Deps: deps}
			for k := range 5 {
				at := smr.NodeID((owner+k)%5 + 1)
				g.output(at, smr.Ready{Records: make([]smr.Record, 1)})
				g.sync(at)
				if phase == smr.InstanceCommitted {
					g.apply(at, id, data)
				}
			}
		}
		deps[owner]++
	}
	if g.broken != nil {
		b.Fatal(g.broken)
	}
}
