package multi

import (
	"bytes"
	"errors"
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/window"
	"github.com/consbench/consbench/paxos/internal/roles"
)

func messagesForTest() (frames [][]byte) {
	b1, b2 := roles.NewBallot(1, 1), roles.NewBallot(2, 2)
	w := window.New[struct{}](4<<10, 0)
	w.Put(3, uint64(b1), 0, window.Sum([]byte("three")), []byte("three"))
	w.Put(4, uint64(b1), 0, window.Sum(nil), nil)
	run, _ := w.Run(3, 4, 1<<20)
	spans := []span{{1, 2, b1}, {5, 9, b2}}
	for _, m := range []message{
		{typ: msgPreVote, ballot: b2},
		{typ: msgPreVoteReply, ballot: b2, flags: flagGranted},
		{typ: msgReject, ballot: b1, other: uint64(b2)},
		{typ: msgPrepare, ballot: b2, slot: 1},
		{typ: msgPrepare, ballot: b2, slot: 3, last: uint64(b1), known: 2},
		{typ: msgTakeOver, ballot: b1, known: 4},
		{typ: msgDismiss, ballot: b2, known: 4, flags: flagSettled},
		{typ: msgPromise, ballot: b2, slot: 4, last: 9, flags: flagBehind},
		{typ: msgAccepted, ballot: b2, slot: 4, last: 1, known: 3, other: 17},
		{typ: msgAccept, ballot: roles.NewBallot(3, 1), last: 9},
	} {
		frames = append(frames, appendMessage(nil, &m, spans))
	}
	for _, m := range []message{
		{typ: msgPromise, ballot: b2, slot: 1, last: 9, known: 2, flags: flagMore},
		{typ: msgAccept, ballot: b1, slot: 2, last: 4, known: 2, other: 3},
		{typ: msgLearn, ballot: b2, slot: 3, last: 4},
	} {
		frames = append(frames, append(appendMessage(nil, &m, nil), run...))
	}
	change := appendMessage(nil, &message{typ: msgAccept, flags: flagSettled, ballot: b1, last: 1}, nil)
	return append(frames, append(change, membershipEntry(voters(1, 2).Append(nil))...))
}

func TestMessagesRoundTrip(t *testing.T) {
	for _, frame := range messagesForTest() {
		var m message
		if err := m.parse(frame, nil, nil); err != nil {
			t.Fatalf("%x: %v", frame, err)
		}
		reencode(t, &m, frame)
		for cut := range frame {
			short := frame[:cut]
			if err := m.parse(short, nil, nil); err != nil && !errors.Is(err, smr.ErrMalformed) {
				t.Fatalf("cut at %d: %v", cut, err)
			} else if err == nil {
				reencode(t, &m, short)
			}
		}
	}
}

// TestMessagesRefused checks that well-formed messages with inconsistent fields are rejected.
func TestMessagesRefused(t *testing.T) {
	b1, b2 := roles.NewBallot(1, 1), roles.NewBallot(2, 2)
	w := window.New[struct{}](4<<10, 0)
	w.Put(3, uint64(b1), 0, window.Sum(nil), nil)
	run, _ := w.Run(3, 3, 1<<20)
	for name, frame := range map[string][]byte{
		"no ballot":                      appendMessage(nil, &message{typ: msgPrepare, slot: 1}, nil),
		"a round beyond bounds":          appendMessage(nil, &message{typ: msgPreVote, ballot: 1<<64 - 1}, nil),
		"a later authority":              appendMessage(nil, &message{typ: msgPrepare, ballot: b1, slot: 1, last: uint64(b2)}, nil),
		"no such type":                   appendMessage(nil, &message{typ: msgEnd, ballot: b1}, nil),
		"a span upside down":             appendMessage(nil, &message{typ: msgLearn, ballot: b1, slot: 1, last: 2}, []span{{2, 1, b1}}),
		"more gaps than spans":           appendMessage(nil, &message{typ: msgAccepted, ballot: b1, last: 2}, []span{{1, 1, 0}}),
		"gaps out of order":              appendMessage(nil, &message{typ: msgAccepted, ballot: b1, last: 2}, []span{{3, 3, 0}, {1, 1, 0}}),
		"a gap among the acceptances":    appendMessage(nil, &message{typ: msgAccepted, ballot: b1}, []span{{1, 1, 0}}),
		"a reference to a higher ballot": appendMessage(nil, &message{typ: msgAccept, ballot: b1, last: 2}, []span{{1, 1, b2}}),
		"a slot that would wrap":         appendMessage(nil, &message{typ: msgLearn, ballot: b1, slot: 1, last: 1<<64 - 1}, nil),
		"an entry of another ballot":     append(appendMessage(nil, &message{typ: msgAccept, ballot: b2, last: 3}, nil), run...),
		"an entry at the base":           append(appendMessage(nil, &message{typ: msgAccept, ballot: b1, slot: 3, last: 3}, nil), run...),
		"an entry beyond what's sent":    append(appendMessage(nil, &message{typ: msgAccept, ballot: b1, last: 2}, nil), run...),
		"an entry twice":                 append(append(appendMessage(nil, &message{typ: msgAccept, ballot: b1, last: 9}, nil), run...), run...),
		"a body where none belongs":      append(appendMessage(nil, &message{typ: msgPrepare, ballot: b1, slot: 1}, nil), run...),
	} {
		var m message
		if err := m.parse(frame, nil, nil); !errors.Is(err, smr.ErrMalformed) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func reencode(t *testing.T, m *message, frame []byte) {
	t.Helper()
	var spans []span
	spans = append(append(spans, m.spans...), m.gaps...)
	again := appendMessage(nil, m, spans)
	for _, e := range m.entries {
		w := window.New[struct{}](2*window.EncodedSize(len(e.Data)), e.Index-1)
		w.Keep(0, &e)
		run, _ := w.Run(e.Index, e.Index, 0)
		again = append(again, run...)
	}
	if !bytes.Equal(again, frame) {
		t.Fatalf("encodes as %x, was %x", again, frame)
	}
}

func FuzzMultiMessage(f *testing.F) {
	for _, frame := range messagesForTest() {
		f.Add(frame)
	}
	f.Fuzz(func(t *testing.T, frame []byte) {
		var m message
		if err := m.parse(frame, nil, nil); err != nil {
			if !errors.Is(err, smr.ErrMalformed) {
				t.Fatal(err)
			}
			return
		}
		reencode(t, &m, frame)
	})
}

// FuzzMultiReplay checks that a corrupt record causes smr.ErrMalformed rather than a panic.
func FuzzMultiReplay(f *testing.F) {
	b1 := roles.NewBallot(1, 1)
	w := window.New[struct{}](4<<10, 0)
	w.Put(1, uint64(b1), 0, window.Sum([]byte("one")), []byte("one"))
	w.Put(2, uint64(b1), 0, window.Sum(nil), nil)
	run, _ := w.Run(1, 2, 1<<20)
	m := newReplica(f, 1)
	m.promised = b1
	var rd smr.Ready
	m.record(&rd, recordEntries, 2, run)
	f.Add(slices.Concat(rd.Records[0].Head, run))
	m.record(&rd, recordBaseline, 0, nil)
	f.Add(bytes.Clone(rd.Records[1].Head))
	run = membershipEntry(voters(1, 2).Append(nil))
	m.record(&rd, recordEntries, 1, run)
	f.Add(append(rd.Records[2].Head, run...))
	cfg := benchConfig(3)
	cfg.Reconfigures, cfg.Alpha = true, 1
	cfg.ID, cfg.MaxFrame, cfg.Inflight, cfg.Retain = 1, 4<<10, 4<<10, 0
	f.Fuzz(func(t *testing.T, record []byte) {
		m, err := New(cfg)
		if err != nil {
			t.Fatal(err)
		}
		if err := m.Replay(record); err != nil && !errors.Is(err, smr.ErrMalformed) {
			t.Fatal(err)
		}
	})
}

func TestSpanOfNoops(t *testing.T) {
	b := roles.NewBallot(5, 2)
	for name, test := range map[string]struct {
		typ   messageType
		spans []span
		body  []byte
		valid bool
	}{
		"longest":           {msgAccept, []span{{lo: 2, hi: maxNoops + 1}}, nil, true},
		"too long":          {msgAccept, []span{{lo: 2, hi: maxNoops + 2}}, nil, false},
		"at the base":       {msgAccept, []span{{lo: 1, hi: 2}}, nil, false},
		"with another span": {msgAccept, []span{{lo: 2, hi: 2}, {lo: 3, hi: 3}}, nil, false},
		"with entries":      {msgAccept, []span{{lo: 2, hi: 2}}, encoded(3, b, "x"), false},
		"in another type":   {msgLearn, []span{{lo: 2, hi: 2}}, nil, false},
	} {
		frame := appendMessage(nil, &message{typ: test.typ, ballot: b, slot: 1, last: 2 * maxNoops}, test.spans)
		if err := new(message).parse(frame, test.body, nil); (err == nil) != test.valid {
			t.Errorf("%s: got the error %v", name, err)
		}
	}
}
