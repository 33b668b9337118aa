package replica

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/internal/node/consistency"
	"github.com/consbench/consbench/bench/smr"
)

// partial is the part of a [State] that only an [smr.PartialOrder] protocol needs. Its replicas
// execute entries that do not conflict in different orders, so the whole state must depend only on
// the set of executed instances and on the order of conflicting commands.
type partial struct {
	histories

	// overflow holds, per session and in ascending order, the commands that took effect while they
	// were beyond the window of Session.Seen. That happens on a replica that has yet to execute a
	// command which another replica has acknowledged.
	overflow   [][]outcome
	overflowed int // the number of commands in overflow

	// recent holds executed instances, each at its number modulo the length. It reveals an instance that is
	// executed again soon. It is not part of the state, and a snapshot empties it.
	recent [recentInstances]smr.Instance

	prefetched uint64 // keeps the compiler from removing the loads of prefetch; it is not part of the state
}

// recentInstances is the length of partial.recent.
const recentInstances = 4096

// outcome is a command that took effect, and its result.
type outcome struct{ seq, result uint64 }

func newPartial(sessions, keys int) *partial {
	return &partial{histories: newHistories(keys), overflow: make([][]outcome, sessions)}
}

// find returns the position of a command in the overflow of its session.
func (p *partial) find(session uint32, seq uint64) (i int, found bool) {
	return slices.BinarySearchFunc(p.overflow[session], seq, func(o outcome, seq uint64) int { return cmp.Compare(o.seq, seq) })
}

// applyPartial is [State.Apply] for a partial order. The digest is a sum with one term for each
// instance and one for each command that took effect, which includes the version that it saw.
//
// A retry is a second instance with the same command. It does not matter which copy a replica
// executes first: the copies of a write conflict, and the copies of a read can change places only if
// no write lies between them.
//
// Executing the same instance twice is an error, which is detected here only while the instance is still in
// partial.recent. That covers about the latest 4,096 instance numbers.
func (s *State) applyPartial(e *smr.Entry, want bool, answers []byte) ([]byte, error) {
	if e.Instance == 0 {
		return answers, fmt.Errorf("entry %d has no instance, although the protocol has a partial order", e.Index)
	}
	p := s.partial
	data := e.Data
	recent := &p.recent[e.Instance%recentInstances]
	if *recent == e.Instance {
		return answers, fmt.Errorf("instance %d was executed twice", e.Instance)
	}
	*recent = e.Instance
	s.prefetch(data)
	instance := consistency.Mix(uint64(e.Instance))
	content := fold(instance, uint64(e.Sum)|uint64(len(e.Data))<<32) // and each command, even a duplicate
	var c command.Command
	for len(data) > 0 {
		size, err := c.Decode(data)
		if err != nil {
			return answers, fmt.Errorf("instance %d: %w", e.Instance, err)
		}
		if int(c.Session) >= len(s.Sessions) || int(c.Key) > len(s.Keys) {
			return answers, fmt.Errorf("instance %d: session %d, key %d: %w", e.Instance, c.Session, c.Key, command.ErrMalformed)
		}
		payload := command.Payload(data)
		data = data[size:]
		if c.Op == command.Get && s.values != nil {
			content = fold(content, c.ID())
			s.observe(&c)
			s.Gets++
			if want {
				answers = s.Serve(answers, c.Session, c.Seq, c.Key)
			}
			continue
		}
		content = fold(content, c.ID())
		result := s.execute(&c, payload)
		if want {
			answers = command.AppendDone(answers, s.Node, c.Session, c.Seq, result)
		}
	}
	s.Executed += instance
	s.Digest += consistency.Mix(content)
	if at := (consistency.Point{Instance: e.Instance}); s.digests != nil && s.digests.WantsAt(&at) {
		s.digests.MarkAt(smr.NodeID(s.Node), at, content)
	}
	return answers, nil
}

// prefetch loads the versions and histories of the keys in an entry into the processor's cache. In this
// short loop the cache misses overlap, whereas executing the commands would wait for each in turn.
func (s *State) prefetch(data []byte) {
	p := s.partial
	sum := uint64(0)
	if len(s.Keys) == 0 {
		return
	}
	for a, size := command.NextAccess(data); size > 0; a, size = command.NextAccess(data) {
		data = data[size:]
		if a.Key == 0 || int(a.Key) > len(s.Keys) {
			continue
		}
		sum += s.Keys[a.Key-1]
		if h := p.history(a.Key); h != nil {
			sum += uint64(*h)
		}
	}
	p.prefetched = sum
}

// execute lets a command take effect unless it is a duplicate, and returns its result.
func (s *State) execute(c *command.Command, payload []byte) (result uint64) {
	session := &s.Sessions[c.Session]
	if s.has(c.Session, c.Seq) {
		s.Duplicates++
		return s.result(c)
	}
	session.Effects++
	s.Commands++
	s.changed(sectionSessions, int(c.Session))
	result = s.observe(c)
	if c.Key != 0 {
		s.do(c, payload)
	}
	s.remember(c.Session, outcome{c.Seq, result})
	return result
}

// observe adds a command and the version of its key to the digest and to the history of the key. It
// returns that version, or 0 if the command has no key.
func (s *State) observe(c *command.Command) (version uint64) {
	id := consistency.Mix(c.ID())
	if c.Key == 0 {
		s.Digest += id
		return 0
	}
	p := s.partial
	version = s.Keys[c.Key-1]
	seen := consistency.Mix(id + version)
	s.Digest += seen
	h := p.history(c.Key)
	if h == nil {
		return version
	}
	s.changed(sectionHistories, int(c.Key-1)>>p.shift)
	if c.Op == command.Read || c.Op == command.Get {
		*h = h.read(seen)
	} else {
		*h = h.write(seen)
		if at := (consistency.Point{Key: uint64(c.Key), Writes: h.writes()}); s.digests != nil && s.digests.WantsAt(&at) {
			s.digests.MarkAt(smr.NodeID(s.Node), at, seen+uint64(*h))
		}
	}
	return version
}

// remember adds a command to its session, and moves the commands that then fit in the window out
// of the overflow. A place in the ring of results therefore always belongs to the latest command.
func (s *State) remember(session uint32, o outcome) {
	p := s.partial
	seen := &s.Sessions[session].Seen
	if o.seq >= seen.Base+command.WindowSize {
		if i, found := p.find(session, o.seq); !found {
			p.overflow[session] = slices.Insert(p.overflow[session], i, o)
			p.overflowed++
		}
		return
	}
	s.addToWindow(session, o)
	if p.overflowed == 0 {
		return
	}
	all := p.overflow[session]
	n := 0
	for ; n < len(all) && all[n].seq < seen.Base+command.WindowSize; n++ {
		s.addToWindow(session, all[n])
	}
	p.overflowed -= n
	if n == len(all) {
		p.overflow[session] = all[:0]
	} else {
		p.overflow[session] = all[n:]
	}
}

func (s *State) addToWindow(session uint32, o outcome) {
	s.Sessions[session].Seen.Add(o.seq)
	if s.results != nil {
		s.setResult(session, o.seq, o.result)
	}
}

// has reports whether a command has taken effect.
func (s *State) has(session uint32, seq uint64) bool {
	if s.Sessions[session].Seen.Has(seq) {
		return true
	}
	return s.partial != nil && s.partial.overflowed > 0 && s.partial.has(session, seq)
}

func (p *partial) has(session uint32, seq uint64) bool {
	_, found := p.find(session, seq)
	return found
}

// result returns the result of a command that has taken effect. It is valid for as long as the
// client can still be waiting for it.
func (s *State) result(c *command.Command) uint64 {
	if c.Key == 0 || s.results == nil {
		return 0
	}
	if p := s.partial; p != nil {
		if i, found := p.find(c.Session, c.Seq); found {
			return p.overflow[c.Session][i].result
		}
	}
	return *s.resultOf(c.Session, c.Seq)
}

// Table returns the record of a session for [consistency.Sessions].
func (s *State) Table(session uint32) consistency.Table {
	t := consistency.Table{Seen: s.Sessions[session].Seen, Effects: s.Sessions[session].Effects}
	if s.partial != nil {
		if all := s.partial.overflow[session]; len(all) > 0 {
			t.Overflow = uint64(len(all))
			t.Highest = all[len(all)-1].seq
		}
	}
	return t
}
