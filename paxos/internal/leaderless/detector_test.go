package leaderless

import (
	"testing"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/flow"
)

const (
	ms      = smr.Time(1e6)
	timeout = 300 * ms  // the maximum election timeout
	down    = smr.Never // the round trip to a crashed peer
)

// observer is replica 0 of three. It sends each peer a message every heartbeat interval.
type observer struct {
	*Detector
	t     *testing.T
	now   smr.Time
	links [3]flow.Link
}

func newObserver(t *testing.T) *observer {
	cfg := &smr.Config{
		ID: 1, Peers: []smr.NodeID{1, 2, 3}, Inflight: 1 << 20, MaxFrame: 1 << 16,
		Heartbeat: 10 * ms, ElectionMin: timeout / 2, ElectionMax: timeout,
	}
	o := &observer{t: t}
	o.Detector = NewDetector(cfg, func(i int) *flow.Link {
		o.links[i] = flow.NewLink(cfg)
		return &o.links[i]
	})
	return o
}

// run lets d pass with the given round trips to peers 1 and 2, and then checks the state of peer 2.
func (o *observer) run(d, first, second smr.Time, want State) {
	o.t.Helper()
	trips := [...]smr.Time{1: first, 2: second}
	for range d / o.cfg.Heartbeat {
		o.now += o.cfg.Heartbeat
		for _, i := range o.others {
			o.links[i].Send(o.now, 1)
			if trips[i] != down {
				o.Heard(o.now, i, 0, true)
			}
			if o.now > trips[i] {
				o.links[i].Acked(o.now, uint64((o.now-trips[i])/o.cfg.Heartbeat))
			}
		}
		o.Review(o.now, 0, 0)
	}
	if got := o.State(2); got != want {
		o.t.Fatalf("the state at %v is %d, want %d", o.now, got, want)
	}
}

const near = 10 * ms

func TestShortSilenceNeedsNoProbation(t *testing.T) {
	o := newObserver(t)
	o.run(timeout, near, near, Prompt)
	o.run(o.Patience(), near, down, Silent)
	o.run(near, near, near, Prompt)
}

func TestProbationDoublesUpToALimitAndIsForgotten(t *testing.T) {
	o := newObserver(t)
	relapse := func(timeouts smr.Time) {
		o.run(timeout, near, down, Slow)
		o.run(timeouts*timeout-near, near, near, Probation)
		o.run(near, near, near, Prompt)
	}
	for _, timeouts := range []smr.Time{2, 4, 8, 16, 32, 64, 64} {
		relapse(timeouts)
	}
	o.run(10*timeout, near, near, Prompt)
	relapse(2)
}

func TestOutagesOfTheQuorumDoNotExtendAProbation(t *testing.T) {
	o := newObserver(t)
	for range 5 {
		o.run(timeout, near, down, Slow)
		o.run(20*timeout, down, down, Slow)
	}
	o.run(2*timeout, near, near, Prompt)
}

func TestProbationEndsWhenThePeerIsNeeded(t *testing.T) {
	o := newObserver(t)
	o.run(timeout, near, down, Slow)
	o.run(near, near, near, Probation)
	o.run(o.Patience(), down, near, Prompt)
}

func TestABlockedPeerIsSlowOnlyIfThisReplicaDoesBetter(t *testing.T) {
	const own = 100 // the bytes that this replica proposes
	for name, c := range map[string]struct {
		proposed                 int
		peerBlocked, selfBlocked bool
		want                     State
	}{
		"slow links":       {proposed: own / 2, peerBlocked: true, want: Slow},
		"few clients":      {proposed: own / 2, want: Prompt},
		"many clients":     {proposed: 2 * own, peerBlocked: true, want: Prompt},
		"uniform overload": {proposed: own / 2, peerBlocked: true, selfBlocked: true, want: Prompt},
	} {
		t.Run(name, func(t *testing.T) {
			o := newObserver(t)
			o.NoteBlocked(0, c.selfBlocked)
			o.NoteBlocked(2, c.peerBlocked)
			o.NoteProposal(0, own)
			o.NoteProposal(2, c.proposed)
			o.run(timeout, near, near, Prompt)
			o.run(timeout, near, near, c.want)
		})
	}
}

func TestDistanceIsNotSlowness(t *testing.T) {
	const far = 250 * ms
	newObserver(t).run(4*timeout, near, far, Prompt)
	newObserver(t).run(4*timeout, near, timeout, Slow)

	o := newObserver(t)
	o.run(timeout, near, near, Prompt)
	o.run(4*timeout, far, far, Prompt)
	o.run(4*timeout, near, far, Slow)
}
