package gateway

import (
	"testing"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/workload"
)

// idle lets time pass in which n2 claims to lead at each poll, and no request is answered.
func (p *pair) idle(length smr.Time) {
	for end := p.Now() + length; p.Now() < end; {
		if _, err := p.Driver.Await(p.t.Context(), p.Now()+10*ms, nil); err != nil {
			p.t.Fatal(err)
		}
		p.Nodes[1].SetRole(smr.Leader, smr.None)
	}
}

// hang sends n1 a write that it does not answer for the given time.
func (p *pair) hang(length smr.Time) {
	p.Nodes[0].submit(p.Now(), &command.Command{Seq: p.seq, Op: command.Write, Key: 1})
	p.idle(length)
}

// Each case follows a claim of n2, while the clients use n1.
func TestClientsStayWithANodeThatServesThem(t *testing.T) {
	fail := func(p *pair, op command.Op, code uint64) {
		p.n1.fails = failing(op, code)
		p.submit(op)
	}
	for name, tc := range map[string]struct {
		play func(p *pair)
		want smr.NodeID
	}{
		"it acknowledges writes": {func(p *pair) { p.write(300, false) }, 1},
		"it does so with a lower term": {func(p *pair) {
			p.Nodes[1].PolledTerm = 1
			p.write(300, false)
		}, 1},
		"the load is idle":  {func(p *pair) { p.idle(10 * second) }, 1},
		"it stops claiming": {func(p *pair) { p.Nodes[0].SetRole(smr.Follower, smr.None) }, 2},
		"it fails a write":  {func(p *pair) { fail(p, command.Write, CodeIndefinite) }, 2},
		"it refuses one":    {func(p *pair) { fail(p, command.Write, CodeUnavailable) }, 2},
		"it fails a read":   {func(p *pair) { fail(p, command.Read, CodeIndefinite) }, 1},
		"it fails a read of a load without writes": {func(p *pair) {
			p.Opts.Clients.Mix = workload.Mix{Reads: 1}
			fail(p, command.Read, CodeIndefinite)
		}, 2},
		"it fails, but the rival has a lower term": {func(p *pair) {
			p.Nodes[0].PolledTerm = 1
			fail(p, command.Write, CodeIndefinite)
		}, 1},
		"it is slow":                   {func(p *pair) { p.hang(990 * ms) }, 1},
		"it is silent for the timeout": {func(p *pair) { p.hang(1010 * ms) }, 2},
		"it is slow with a lower term": {func(p *pair) {
			p.Nodes[1].PolledTerm = 1
			p.hang(40 * ms)
		}, 1},
		"it has an outage with a lower term": {func(p *pair) {
			p.Nodes[1].PolledTerm = 1
			p.hang(60 * ms)
		}, 2},
		"it is paused for the timeout": {func(p *pair) {
			p.Nodes[0].SetPaused(true)
			p.idle(1010 * ms)
		}, 2},
		"it returns after the clients have left": {func(p *pair) {
			p.Nodes[0].SetRole(smr.Follower, smr.None)
			p.Nodes[0].SetRole(smr.Leader, smr.None)
			p.write(300, false)
		}, 2},
	} {
		t.Run(name, func(t *testing.T) {
			p := newStayingPair(t)
			p.idle(10 * ms)
			p.during = func() { p.Nodes[1].SetRole(smr.Leader, smr.None) }
			tc.play(p)
			if got := p.CurrentLeader.ID; got != tc.want {
				t.Errorf("the clients use %v, want %v", got, tc.want)
			}
		})
	}
}

func newStayingPair(t *testing.T) *pair {
	p := newPair(t)
	p.SetTraits(Traits{Polled: true, ClientsStay: true})
	p.Opts.Clients.Timeout, p.Opts.Clients.OutageLimit = second, 50*ms
	p.write(10, true)
	return p
}

func TestSecondPrimaryIsAskedForTheLatestWrites(t *testing.T) {
	p := newStayingPair(t)
	p.idle(10 * ms)
	p.write(3, false)
	if p.n2.reads == 0 {
		t.Error("no read could show that n2 lacks the writes of n1")
	}
}
