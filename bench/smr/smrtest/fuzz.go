package smrtest

import (
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/watch"
	"github.com/consbench/consbench/bench/smr/window"
	"github.com/consbench/consbench/bench/support/crc32c"
)

// feed is one recorded input of a core, used to bring other cores into the same state. An
// input without a frame or a tag is a Tick.
type feed struct {
	now   smr.Time
	from  smr.NodeID // of a frame
	frame []byte
	tag   smr.Tag // of a proposal
	data  []byte
}

// recordFeeds runs a small cluster through an election, replication, losses and
// a second election, and returns what replica 0 received.
func recordFeeds(p smr.Protocol, opts ...Option) ([]feed, smr.Config, error) {
	s := settingsOf(p, opts)
	cfg := DefaultConfig()
	cfg.MaxFrame, cfg.Inflight, cfg.Retain = 4<<10, 4<<10, 4<<10
	o := Options{Seed: 3, Nodes: 3, Config: cfg, Keys: someKeys(&p), Compact: 1 << 30, Link: Link{Delay: Range{1e6, 3e6}, Loss: 0.05}}
	var feeds []feed
	o.Watch = func(e *watch.Event) {
		if e.Node != 1 || e.Life != 1 {
			return
		}
		switch e.Kind {
		case watch.Received:
			feeds = append(feeds, feed{now: e.At, from: e.Peer, frame: slices.Concat(e.Data, e.Body)})
		case watch.Proposed:
			feeds = append(feeds, feed{now: e.At, tag: e.Tag, data: slices.Clone(e.Data)})
		case watch.Ticked:
			feeds = append(feeds, feed{now: e.At})
		}
	}
	w, err := NewWorld(p, o)
	if err != nil {
		return nil, cfg, err
	}
	for k := range 60 {
		if k == 30 && s.allowed&smr.LeaderCrashes != 0 {
			if l := w.Leader(); l > 0 {
				w.replicas[l].crash(0)
				w.After(500e6, func() {
					if err := w.replicas[l].start(); err != nil {
						w.fail(nil, "%v", err)
					}
				})
			}
		}
		for i := range w.replicas {
			if w.Up(i) {
				w.Propose(i, 8+k)
			}
		}
		if err := w.Run(w.now + 30e6); err != nil {
			return nil, cfg, err
		}
	}
	cfg = w.replicas[0].config
	return feeds, cfg, nil
}

// bare is a single core without a World. Its writes are durable immediately, and its
// messages are discarded.
type bare struct {
	t    *testing.T
	now  smr.Time // of the last input
	core smr.Core
	rd   smr.Ready
	hash uint64
}

// newBare starts a core and gives it the feeds.
func newBare(t *testing.T, p smr.Protocol, cfg smr.Config, feeds []feed) *bare {
	core, err := p.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	if err := core.Restore(0, nil); err != nil {
		t.Fatal(err)
	}
	core.Start(0)
	b := &bare{t: t, core: core}
	b.drain()
	b.give(feeds)
	return b
}

// give passes recorded inputs to the core, which must accept them.
func (b *bare) give(feeds []feed) {
	for _, f := range feeds {
		var err error
		switch {
		case f.tag != 0:
			err = b.core.Propose(f.now, f.tag, slices.Clone(f.data))
		case f.from == smr.None:
			b.core.Tick(f.now)
		default:
			err = b.core.Step(f.now, f.from, slices.Clone(f.frame))
		}
		if err != nil {
			b.t.Fatalf("replaying a valid input failed: %v", err)
		}
		b.now = f.now
		b.drain()
	}
}

// drain consumes all output and adds it to the hash.
func (b *bare) drain() {
	for range 10_000 {
		rd := &b.rd
		b.core.Ready(b.now, rd)
		number, records, more := rd.Number, len(rd.Records), rd.More
		for _, r := range rd.Records {
			b.note(r.Head, r.Body)
		}
		for _, f := range rd.Frames {
			b.note(f.Head, f.Body)
		}
		last := uint64(0)
		for _, e := range rd.Committed {
			last = e.Index
			b.hash = mix(mix(b.hash, e.Index), uint64(e.Sum))
		}
		b.hash = mix(b.hash, uint64(rd.Deadline))
		if last > 0 {
			b.core.Applied(last)
		}
		if records > 0 {
			b.core.Persisted(b.now, number)
		} else if !more {
			return
		}
	}
	b.t.Fatal("the core keeps setting Ready.More and never finishes its output")
}

func (b *bare) note(head, body []byte) {
	b.hash = mix(mix(b.hash, uint64(crc32c.Update(window.Sum(head), body))), uint64(len(head)+len(body)))
}

// FuzzStep fuzzes a core's Step method. It records a real run, brings a core into one of
// that run's states, and passes it arbitrary bytes or a mutated message. Step must not
// panic. If Step returns an error, the core must be unchanged, which FuzzStep verifies by
// comparing it with a second core that did not receive the message.
func FuzzStep(f *testing.F, p smr.Protocol, opts ...Option) {
	feeds, cfg, err := recordFeeds(p, opts...)
	if err != nil {
		f.Fatal(err)
	}
	for k := 0; k < len(feeds); k += 1 + len(feeds)/64 {
		if feeds[k].from != smr.None {
			f.Add(uint16(k), uint8(feeds[k].from), feeds[k].frame)
			f.Add(uint16(k/2), uint8(feeds[k].from), feeds[k].frame)
		}
	}
	f.Add(uint16(0), uint8(2), []byte{})
	f.Fuzz(func(t *testing.T, prefix uint16, from uint8, frame []byte) {
		n := int(prefix) % (len(feeds) + 1)
		fuzzed, control := newBare(t, p, cfg, feeds[:n]), newBare(t, p, cfg, feeds[:n])
		var before, after smr.Status
		fuzzed.core.Status(&before)
		err := fuzzed.core.Step(fuzzed.now, smr.NodeID(from), append([]byte(nil), frame...))
		if err == nil {
			fuzzed.drain()
			return
		}
		fuzzed.core.Status(&after)
		if before != after {
			t.Fatalf("Step rejected a message (%v), but the core's status changed from %+v to %+v", err, before, after)
		}
		next := feeds[n:min(n+20, len(feeds))]
		fuzzed.give(next)
		control.give(next)
		if fuzzed.hash != control.hash {
			t.Fatalf("Step rejected a message (%v), but the core behaves differently afterwards", err)
		}
	})
}
