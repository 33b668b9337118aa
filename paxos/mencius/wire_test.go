package mencius

import (
	"bytes"
	"errors"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/smrtest"
	"github.com/consbench/consbench/bench/smr/window"
	"github.com/consbench/consbench/paxos/internal/codec"
	"github.com/consbench/consbench/paxos/internal/roles"
)

func testConfig() smr.Config {
	cfg := smrtest.DefaultConfig()
	cfg.ID, cfg.Peers = 1, []smr.NodeID{1, 2, 3}
	return cfg
}

func testReplica(t testing.TB) *replica {
	core, err := newReplica(testConfig())
	if err != nil {
		t.Fatal(err)
	}
	return core.(*replica)
}

func frameOf(entries []byte, spans ...span) []byte {
	return append(appendSpans(appendHeader(nil, &header{life: 1, flags: flagActive | flagHears}), spans), entries...)
}

func entryOf(b roles.Ballot, s uint64, word string) []byte {
	return window.Append(nil, uint64(b), s, smr.Named(word))
}

var (
	ballotOf1 = roles.NewBallot(1, 1)
	ballotOf2 = roles.NewBallot(1, 2)
)

// described holds valid messages from n2 to n1, with their descriptions and labels.
var described = []struct {
	frame       []byte
	text, label string
}{
	{frameOf(nil), "heartbeat", "heartbeat"},
	{frameOf(entryOf(ownerBallot(2), 2, "red"), span{op: opSuggest, lo: 2, hi: 2}), "suggest slot 2 = red", "suggest red"},
	{frameOf(entryOf(ownerBallot(2), 5, "red"), span{op: opSuggest, lo: 2, hi: 8}), "suggest slots 2..8 (5 = red)", "suggest red"},
	{frameOf(nil, span{op: opSuggest, lo: 2, hi: 8}), "skip slots 2..8", "skip 8"},
	{frameOf(nil, span{op: opWant, lo: 1, hi: 4}, span{op: opLearn, lo: 3, hi: 6}), "want slots 1..4, learn slots 3..6 (no-ops)", "want 1"},
	{frameOf(nil, span{op: opPrepare, lo: 3, hi: 9, ballot: ballotOf2}), "prepare slots 3..9 ballot 1.n2", "prepare 1.n2"},
	{frameOf(entryOf(ownerBallot(3), 3, "red"), span{op: opPromise, lo: 3, hi: 9, ballot: ballotOf1}),
		"promise slots 3..9 ballot 1.n1 (accepted 3 of 0.n3 = red)", "promise 1.n1"},
	{frameOf(nil, span{op: opAccept, lo: 3, hi: 9, ballot: ballotOf2}), "accept slots 3..9 ballot 1.n2 (no-ops)", "accept 1.n2"},
	{frameOf(nil, span{op: opAccepted, lo: 3, hi: 9, ballot: ballotOf1}), "accepted slots 3..9 ballot 1.n1", "accepted 1.n1"},
	{frameOf(nil, span{op: opChosen, lo: 3, hi: 9, ballot: ballotOf2}), "chosen slots 3..9 ballot 1.n2", "chosen 1.n2"},
	{frameOf(nil, span{op: opReject, lo: 3, hi: 9, ballot: ballotOf2}), "reject (promised 1.n2 up to slot 9)", "reject 1.n2"},
}

func TestDescribe(t *testing.T) {
	for _, m := range described {
		if text, short := describe(m.frame), label(m.frame); text != m.text+", commit 0" || short != m.label {
			t.Errorf("got %q and %q, want %q and %q", text, short, m.text, m.label)
		}
		c := testReplica(t)
		c.Start(0)
		if err := c.Step(0, 2, m.frame); err != nil {
			t.Errorf("%s: %v", m.text, err)
		}
	}
}

func TestMalformedMessages(t *testing.T) {
	suggest := span{op: opSuggest, lo: 2, hi: 8}
	valid := frameOf(entryOf(ownerBallot(2), 5, "red"), suggest)
	corrupt := slices.Clone(valid)
	corrupt[len(frameOf(nil, suggest))+window.HeaderSize] ^= 1
	for name, frame := range map[string][]byte{
		"empty":                       nil,
		"truncated header":            frameOf(nil)[:12],
		"truncated entry":             valid[:len(valid)-1],
		"corrupt entry":               corrupt,
		"bytes after the end":         append(frameOf(nil), 0),
		"long varint":                 append(slices.Clone(frameOf(nil)[:len(frameOf(nil))-1]), 0x80, 0),
		"commit beyond top":           appendSpans(appendHeader(nil, &header{life: 1, commit: 1}), nil),
		"slot 0":                      frameOf(nil, span{op: opWant}),
		"huge slot":                   frameOf(nil, span{op: opWant, lo: 1, hi: math.MaxUint64}),
		"unknown type":                frameOf(nil, span{op: opWant + 1, lo: 1, hi: 1}),
		"span across lanes":           frameOf(nil, span{op: opWant, lo: 1, hi: 2}),
		"skip of another's slot":      frameOf(nil, span{op: opSuggest, lo: 3, hi: 3}),
		"another's ballot":            frameOf(nil, span{op: opPrepare, lo: 3, hi: 3, ballot: ballotOf1}),
		"prepare of the first ballot": frameOf(nil, span{op: opPrepare, lo: 2, hi: 2, ballot: ownerBallot(2)}),
		"suggestion before a span":    frameOf(nil, suggest, span{op: opWant, lo: 1, hi: 1}),
		"entry outside its span":      frameOf(entryOf(ownerBallot(2), 11, "red"), suggest),
		"entry of another lane":       frameOf(entryOf(ownerBallot(3), 3, "red"), suggest),
		"suggestion with a ballot":    frameOf(entryOf(ballotOf2, 5, "red"), suggest),
		"entry twice":                 append(slices.Clone(valid), entryOf(ownerBallot(2), 5, "red")...),
	} {
		c := testReplica(t)
		c.Start(0)
		if err := c.Step(0, 2, frame); !errors.Is(err, smr.ErrMalformed) || c.top != 0 {
			t.Errorf("%s: got %v, and the highest slot in use is %d", name, err, c.top)
		}
	}
}

// The largest entry and the largest list of spans must each fit in a message.
func TestMessagesFit(t *testing.T) {
	const all = math.MaxUint64
	h := appendHeader(nil, &header{
		seq: all, echo: all, held: math.MaxInt64, released: maxSlot, commit: maxSlot, top: maxSlot, sent: maxSlot, voided: maxSlot, known: maxSlot,
		through: maxSlot, accepted: maxSlot, prompt: smr.Set{all, all}, vouched: smr.Set{all, all},
	})
	sp := span{op: opPromise, lo: maxSlot / 2, hi: maxSlot, ballot: all, other: all}
	if size := len(appendSpans(h, []span{sp})) + window.EncodedSize(1) - 1; size > smr.Overhead {
		t.Errorf("an entry has an overhead of %d bytes, but %d are allowed", size, smr.Overhead)
	}
	if size := len(appendSpans(h, slices.Repeat([]span{sp}, maxSpans))); size > 4<<10 {
		t.Errorf("%d spans take %d bytes", maxSpans, size)
	}
}

func TestUnsupportedConfigurations(t *testing.T) {
	for want, change := range map[string]func(*smr.Config){
		"Config.Reconfigures": func(c *smr.Config) { c.Reconfigures = true },
		"Config.Q1":           func(c *smr.Config) { c.Q1, c.Q2 = 3, 1 },
		"out of range":        func(c *smr.Config) { c.Peers = []smr.NodeID{1, 2, 1 << 20} },
	} {
		cfg := testConfig()
		change(&cfg)
		if _, err := newReplica(cfg); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error that mentions %q", err, want)
		}
	}
	if err := testReplica(t).Restore(7, []byte{5}); !errors.Is(err, smr.ErrMalformed) {
		t.Errorf("a snapshot of five replicas was restored in a cluster of three: %v", err)
	}
}

// FuzzMessage checks that a message has only one encoding, and that any bytes can be described.
func FuzzMessage(f *testing.F) {
	for _, m := range described {
		f.Add(m.frame)
	}
	f.Fuzz(func(t *testing.T, frame []byte) {
		if describe(frame) == "" || label(frame) == "" {
			t.Error("the message has no description")
		}
		m, err := parse(frame)
		if err != nil {
			return
		}
		again := appendSpans(appendHeader(nil, &m.header), m.spans)
		for _, e := range m.entries {
			again = window.Append(again, e.Ballot, e.Index, e.Data)
		}
		if !bytes.Equal(again, frame) {
			t.Errorf("%x is encoded again as %x", frame, again)
		}
	})
}

// FuzzReplay checks that a replica either rejects a record or can start from it.
func FuzzReplay(f *testing.F) {
	votes := appendSpans(codec.AppendNumbers([]byte{recordVotes}, 2, 5, 96), []span{
		{op: opPromise, lo: 3, hi: 9, ballot: ballotOf2}, {op: opAccept, lo: 3, hi: 9, ballot: ballotOf2},
	})
	f.Add(append(votes, entryOf(ownerBallot(2), 5, "red")...))
	f.Add(codec.AppendNumbers([]byte{recordCheckpoint}, 0, 0, 0, 0))
	f.Add(codec.AppendNumbers([]byte{recordCheckpoint}, 9, 9, 0, 0))
	f.Add(codec.AppendNumbers([]byte{recordVotes}, maxSlot, maxSlot, 0, 0))
	f.Add(codec.AppendNumbers([]byte{recordVotes}, 0, 0, maxSlot, 0))
	f.Fuzz(func(t *testing.T, record []byte) {
		if describeRecord(record) == "" {
			t.Error("the record has no description")
		}
		c := testReplica(t)
		if err := c.Replay(record); err != nil {
			if !errors.Is(err, smr.ErrMalformed) {
				t.Errorf("%v does not wrap ErrMalformed", err)
			}
			return
		}
		c.Start(0)
		var rd smr.Ready
		for rd.More = true; rd.More; c.Applied(c.delivered) {
			c.Ready(0, &rd)
		}
		if c.delivered != c.commit {
			t.Errorf("slots up to %d were delivered, but the commit index is %d", c.delivered, c.commit)
		}
	})
}
