package readindex_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/readindex"
)

// FuzzStep gives any message to a leader and a follower that both have a read waiting.
func FuzzStep(f *testing.F) {
	protocols := builtin.Where(func(p smr.Protocol) bool { return p.ServesReads(smr.ReadIndex) })
	const firstBallot = 1<<16 | 1 // Multi-Paxos has ballots instead of terms. This is round 1 of replica 1.
	for _, term := range []uint64{1, firstBallot} {
		for _, frame := range readindex.SampleFrames(term) {
			f.Add(frame)
			f.Add(frame[:len(frame)-1])
		}
	}
	f.Fuzz(func(t *testing.T, frame []byte) {
		if !readindex.IsMessage(frame) {
			return
		}
		for _, p := range protocols {
			label := p.Label(frame)
			if p.Describe(frame) == "" || len(strings.Fields(label)) > 3 {
				t.Errorf("%s describes %x as %q and labels it %q", p.Name, frame, p.Describe(frame), label)
			}
			c := newCluster(t, p, config(3, smr.ReadFollower))
			c.nodes[2].timers = true
			reads := []*read{c.read(1), c.read(2)}
			for _, n := range c.nodes[1:3] {
				err := n.core.Step(c.now, 3-n.id, frame)
				if (err != nil) != (label == "malformed") || err != nil && !errors.Is(err, smr.ErrMalformed) {
					t.Errorf("%s labels %x as %q, and Step returns %v", p.Name, frame, label, err)
				}
				c.drain(n)
			}
			c.until("both reads", func() bool { return reads[0].done && reads[1].done })
		}
	})
}

func TestReadsDoNotAllocate(t *testing.T) {
	forBoth(t, func(t *testing.T, p smr.Protocol) {
		for mode, at := range map[smr.ReadMode]smr.NodeID{smr.ReadIndex: 1, smr.ReadLease: 1, smr.ReadFollower: 2} {
			c := newCluster(t, p, config(3, mode))
			c.run(2 * delay)
			var readys [4]smr.Ready
			var tag, granted smr.ReadTag
			allocs := testing.AllocsPerRun(5, func() {
				for range 100 {
					tag++
					c.nodes[at].core.(smr.ReadIndexer).RequestRead(tag)
					for range 4 {
						for _, n := range c.nodes[1:] {
							rd := &readys[n.id]
							n.core.Ready(c.now, rd)
							for _, f := range rd.Frames {
								if err := smr.Step(c.nodes[f.To].core, c.now, n.id, f.Head, f.Body); err != nil {
									t.Fatal(err)
								}
							}
							if len(rd.Reads) > 0 && !rd.Reads[0].Refused {
								granted++
							}
						}
					}
				}
			})
			equal(t, "granted reads", granted, tag)
			equal(t, "allocations", allocs, 0)
		}
	})
}
