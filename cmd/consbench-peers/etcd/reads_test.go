package etcd

import (
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/smr"
)

// message is a frame in transit.
type message struct {
	from, to smr.NodeID
	frame    []byte
}

// trio is three replicas in follower mode with instant disks. The first one leads.
type trio struct {
	*testing.T
	now     smr.Time
	cores   [4]*core // by ID
	results [4][]smr.ReadResult
}

func newTrio(t *testing.T) *trio {
	r := &trio{T: t}
	for id := smr.NodeID(1); id <= 3; id++ {
		c, err := New(smr.Config{
			ID: id, Peers: []smr.NodeID{1, 2, 3}, Seed: uint64(id), ReadMode: smr.ReadFollower, Reconfigures: true,
			ElectionMin: 150e6, ElectionMax: 300e6, Heartbeat: 50e6, MaxFrame: 1 << 20, Inflight: 1 << 20, Retain: 1 << 20,
		})
		if err != nil {
			t.Fatal(err)
		}
		r.cores[id] = c.(*core)
		c.Start(0)
	}
	r.now = 300e6
	r.cores[1].Tick(r.now)
	r.settle(r.output(1))
	if !r.cores[1].serving {
		t.Fatal("n1 was not elected")
	}
	return r
}

// output returns all messages that a replica has to send.
func (r *trio) output(id smr.NodeID) (out []message) {
	for more := true; more; {
		var rd smr.Ready
		r.cores[id].Ready(r.now, &rd)
		for _, f := range rd.Frames {
			out = append(out, message{id, f.To, slices.Concat(f.Head, f.Body)})
		}
		r.results[id] = append(r.results[id], rd.Reads...)
		if more = rd.More || len(rd.Records) > 0; len(rd.Records) > 0 {
			r.cores[id].Persisted(r.now, rd.Number)
		}
	}
	return out
}

// deliver delivers messages and returns those that they cause.
func (r *trio) deliver(messages ...message) (out []message) {
	for _, m := range messages {
		if err := r.cores[m.to].Step(r.now, m.from, m.frame); err != nil {
			r.Fatal(err)
		}
		out = append(out, r.output(m.to)...)
	}
	return out
}

func (r *trio) settle(messages []message) {
	for len(messages) > 0 {
		messages = r.deliver(messages...)
	}
}

func (r *trio) read(id smr.NodeID, tag smr.ReadTag) []message {
	r.cores[id].RequestRead(tag)
	return r.output(id)
}

func (r *trio) want(id smr.NodeID, results ...smr.ReadResult) {
	r.Helper()
	if !slices.Equal(r.results[id], results) {
		r.Errorf("%v has the results %+v, want %+v", id, r.results[id], results)
	}
}

// TestRepeatedRequest checks that a delayed response to the round of a follower's request cannot
// confirm a later read when that request arrives again.
func TestRepeatedRequest(t *testing.T) {
	r := newTrio(t)
	request := r.read(2, 1)
	responses := r.deliver(r.deliver(request...)...)
	r.settle(responses[:1])
	r.want(2, smr.ReadResult{Tag: 1, Index: r.cores[1].delivered})

	r.read(1, 1) // the messages of this round are lost
	r.deliver(request...)
	r.deliver(responses[1])
	r.want(1)

	r.now += r.cores[1].readTimeout()
	r.output(1)
	r.want(1, smr.ReadResult{Tag: 1, Refused: true})
}

// TestResponseToEarlierIncarnation checks that a follower ignores a read index that it asked for
// before a restart, when its tags began at 1 too.
func TestResponseToEarlierIncarnation(t *testing.T) {
	r := newTrio(t)
	before := r.read(2, 1)
	r.cores[2].cfg.Seed++
	r.cores[2].reads = reads{deadline: smr.Never}
	after := r.read(2, 1)
	r.settle(before)
	r.want(2)
	r.settle(after)
	r.want(2, smr.ReadResult{Tag: 1, Index: r.cores[1].delivered})
}

// TestBacklogOfReads checks that responses to earlier requests do not keep a later one waiting.
func TestBacklogOfReads(t *testing.T) {
	const requests = 6
	r := newTrio(t)
	var rounds [][]message
	for tag := range smr.ReadTag(requests) {
		rounds = append(rounds, r.read(1, tag+1))
	}
	for _, round := range rounds[:requests-1] {
		r.now += r.cores[1].cfg.ElectionMax
		r.settle(round)
	}
	if !slices.Contains(r.results[1], smr.ReadResult{Tag: requests, Refused: true}) {
		t.Errorf("the last request was not refused within five election timeouts: %+v", r.results[1])
	}
}
