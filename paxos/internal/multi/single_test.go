package multi

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/window"
	"github.com/consbench/consbench/paxos/internal/roles"
)

// single is replica n1 of three. The test acts as its peers and its disk.
type single struct {
	*MultiPaxos
	t         *testing.T
	now       smr.Time
	number    uint64 // the last Ready with records
	rd        smr.Ready
	kind      smr.Kind    // the kind of the last message sent
	committed []smr.Entry // their Data is no longer valid
	tags      []smr.Tag   // the tags reported as lost
}

func newSingle(t *testing.T, change func(*smr.Config)) *single {
	t.Helper()
	cfg := smallConfig(3)
	cfg.ID = 1
	if change != nil {
		change(&cfg)
	}
	m, err := New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	s := &single{MultiPaxos: m, t: t}
	m.Start(0)
	return s
}

// encoded returns an entry as it is encoded in a message.
func encoded(slot uint64, b roles.Ballot, data string) []byte {
	w := window.New[int](4<<10, slot-1)
	w.Put(slot, uint64(b), 0, sum(data), []byte(data))
	run, _ := w.Run(slot, slot, 1<<20)
	return run
}

func frame(head message, spans []span, entries ...[]byte) []byte {
	return append(appendMessage(nil, &head, spans), slices.Concat(entries...)...)
}

// step delivers a valid message.
func (s *single) step(from smr.NodeID, head message, entries ...[]byte) {
	s.t.Helper()
	if err := s.Step(s.now, from, frame(head, nil, entries...)); err != nil {
		s.t.Fatal(err)
	}
}

// wantRejected delivers an invalid message, and checks that it is rejected and changes nothing.
func (s *single) wantRejected(why string, from smr.NodeID, head message, entries ...[]byte) {
	s.t.Helper()
	last, role, promised := s.win.Last(), s.role, s.promised
	if err := s.Step(s.now, from, frame(head, nil, entries...)); !errors.Is(err, smr.ErrMalformed) {
		s.t.Errorf("%s: %v", why, err)
	}
	if s.win.Last() != last || s.role != role || s.promised != promised {
		s.t.Errorf("%s: last %d, %v, promised %v; before %d, %v, %v", why, s.win.Last(), s.role, s.promised, last, role, promised)
	}
}

// accept delivers phase 2a for one entry, or a heartbeat if slot is 0.
func (s *single) accept(b roles.Ballot, base, known, slot uint64, data string) {
	s.t.Helper()
	head := message{typ: msgAccept, ballot: b, slot: base, last: max(slot, base), known: known, other: s.following.echo + 1}
	if slot == 0 {
		s.step(b.Node(), head)
		return
	}
	s.step(b.Node(), head, encoded(slot, b, data))
}

// ready processes all output and returns descriptions of the messages.
func (s *single) ready() (out []string) {
	s.t.Helper()
	for more := true; more; more = s.rd.More {
		s.MultiPaxos.Ready(s.now, &s.rd)
		for _, f := range s.rd.Frames {
			out = append(out, f.To.String()+" "+describe(slices.Concat(f.Head, f.Body)))
			s.kind = f.Kind
		}
		s.committed = append(s.committed, s.rd.Committed...)
		s.tags = append(s.tags, s.rd.Lost...)
		if len(s.rd.Records) > 0 {
			s.number = s.rd.Number
		}
	}
	return out
}

// syncDisk makes all writes durable.
func (s *single) syncDisk() { s.Persisted(s.now, s.number) }

// drain is like ready, but makes writes durable immediately.
func (s *single) drain() (out []string) {
	s.t.Helper()
	for {
		out = append(out, s.ready()...)
		if s.persisted == s.number {
			return out
		}
		s.syncDisk()
	}
}

// wantMessage checks whether some message contains the text.
func (s *single) wantMessage(why string, frames []string, text string, want bool) {
	s.t.Helper()
	if got := slices.ContainsFunc(frames, func(f string) bool { return strings.Contains(f, text) }); got != want {
		s.t.Errorf("%s: %q among the frames: %v; they are %q", why, text, got, frames)
	}
}

// expireTimer advances the time until the election timer expires.
func (s *single) expireTimer() {
	s.t.Helper()
	s.now = s.timer.Deadline()
	s.Tick(s.now)
}

// elect makes the replica the leader, with an empty promise from n2.
func (s *single) elect() roles.Ballot {
	s.t.Helper()
	s.expireTimer()
	s.drain()
	b := s.proposer.Ballot
	s.step(2, message{typ: msgPromise, flags: flagFinal, ballot: b, slot: s.peers[1].cursor, last: s.peers[1].cursor - 1})
	if s.role != smr.Leader {
		s.t.Fatalf("%v with the promises of two of three", s.role)
	}
	s.step(3, message{typ: msgPromise, flags: flagFinal, ballot: b, slot: s.peers[2].cursor, last: s.peers[2].cursor - 1})
	s.drain()
	return b
}

// acked delivers an acknowledgement. By default it echoes the leader's last sequence number. The
// spans that do not have the leader's ballot are gaps, and must come last.
func (s *single) acked(from smr.NodeID, head message, spans ...span) {
	s.t.Helper()
	head.typ, head.ballot = msgAccepted, s.proposer.Ballot
	if head.other == 0 {
		head.other = s.peers[from-1].link.Seq()
	}
	for _, sp := range spans {
		if sp.ballot != head.ballot {
			head.last++
		}
	}
	if err := s.Step(s.now, from, frame(head, spans)); err != nil {
		s.t.Fatal(err)
	}
}

func (s *single) propose(values ...string) {
	s.t.Helper()
	for _, v := range values {
		if err := s.Propose(s.now, smr.Tag(s.win.Last()+1), []byte(v)); err != nil {
			s.t.Fatal(err)
		}
	}
}
