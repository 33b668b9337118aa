package etcd

import (
	"flag"
	"math/rand/v2"
	"slices"
	"testing"

	pb "go.etcd.io/raft/v3/raftpb"

	"github.com/consbench/consbench/bench/experiment/swarm"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/smrtest"
)

var delayedSeeds = flag.Uint64("delayed.seeds", 200, "the number of seeds that TestCheckWithDelayedSends runs")

// delayingCore is an adapter with a queue for outgoing messages. It sometimes holds them for a part of a
// heartbeat interval, even across a change of the term. Peers cannot tell that from a slow network.
type delayingCore struct {
	*core
	rng   *rand.Rand
	held  []smr.Frame
	until smr.Time

	request message // a vote request that waits for the next message; its frame is nil if there is none
}

// Step sometimes keeps a vote request until the next message arrives. If that one has a later term, the
// library grants a vote that it never logs, and sends it once the later term is durable.
func (d *delayingCore) Step(now smr.Time, from smr.NodeID, frame []byte) error {
	if r := d.request; r.frame != nil {
		d.request = message{}
		if err := d.core.Step(now, r.from, r.frame); err != nil {
			return err
		}
	} else if m, _, err := parse(frame); err == nil && m.Type == pb.MsgVote && d.rng.IntN(2) == 0 {
		d.request = message{from: from, frame: slices.Clone(frame)}
		return nil
	}
	return d.core.Step(now, from, frame)
}

func (d *delayingCore) Ready(now smr.Time, rd *smr.Ready) {
	d.core.Ready(now, rd)
	if len(d.held) == 0 && len(rd.Frames) > 0 && d.rng.IntN(4) == 0 {
		d.until = now + d.cfg.Heartbeat/4
	}
	for _, f := range rd.Frames {
		d.held = append(d.held, smr.Frame{To: f.To, Kind: f.Kind, Head: slices.Clone(f.Head), Body: slices.Clone(f.Body)})
	}
	rd.Frames = rd.Frames[:0]
	if now < d.until {
		rd.Deadline = min(rd.Deadline, d.until)
	} else if d.termIsDurable() {
		rd.Frames, d.held = append(rd.Frames, d.held...), nil
	}
}

// TestCheckWithDelayedSends runs the search of consbench check, which must not accuse a correct library.
func TestCheckWithDelayedSends(t *testing.T) {
	p := Protocol
	p.New = func(cfg smr.Config) (smr.Core, error) {
		inner, err := New(cfg)
		if err != nil {
			return nil, err
		}
		return &delayingCore{core: inner.(*core), rng: rand.New(rand.NewPCG(cfg.Seed, uint64(cfg.ID)))}, nil
	}
	search := swarm.Search{Protocol: p, First: 1, Seeds: *delayedSeeds, Jobs: 2}
	tally, err := search.Run(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if tally.Violation != nil {
		t.Errorf("%v\nreplay: go test ./etcd -run %s -delayed.seeds %d", tally.Violation, t.Name(), tally.Failed.Seed)
	}
}

// TestVoteSentInLaterTerm checks that n1 may win term 1 with a vote of n3, which logs only term 2.
func TestVoteSentInLaterTerm(t *testing.T) {
	cfg := smrtest.DefaultConfig()
	cfg.PreVote, cfg.CheckQuorum = false, false
	w, err := smrtest.NewWorld(Protocol, smrtest.Options{Nodes: 3, Config: cfg, Manual: true})
	if err != nil {
		t.Fatal(err)
	}
	newest := func(from, to smr.NodeID) int {
		for k, h := range slices.Backward(w.Held()) {
			if h.From == from && h.To == to {
				return k
			}
		}
		t.Fatalf("%v has sent nothing to %v", from, to)
		return -1
	}
	for _, candidate := range []int{0, 1, 1} {
		w.Tick(candidate)
		w.Persist(candidate)
	}
	// n3 gets both requests before its next Ready.
	if err := w.Core(2).Step(w.Now(), 1, w.Held()[newest(1, 3)].Frame); err != nil {
		t.Fatal(err)
	}
	w.Deliver(newest(2, 3), false)
	w.Persist(2)
	w.Deliver(newest(3, 1), false)
	if err := w.Err(); err != nil {
		t.Fatal(err)
	}
	if w.Leader() != 0 || w.Status(2).Term != 2 {
		t.Errorf("want n1 as the leader and n3 in term 2:%v", w)
	}
}
