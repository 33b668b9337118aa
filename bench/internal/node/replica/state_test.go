package replica

import (
	"bytes"
	"encoding/binary"
	"errors"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/window"
	"github.com/consbench/consbench/bench/support/crc32c"
)

// entry is a log entry of commands.
func entry(index uint64, commands ...command.Command) smr.Entry {
	var data []byte
	for _, c := range commands {
		buf := make([]byte, command.Size(4))
		command.Put(buf, c, 4)
		data = append(data, buf...)
	}
	return smr.Entry{Index: index, Data: data, Sum: window.Sum(data)}
}

func apply(t *testing.T, s *State, e smr.Entry) []command.Answer {
	t.Helper()
	raw, err := s.Apply(&e, true, nil)
	if err != nil {
		t.Fatal(err)
	}
	var out []command.Answer
	for ; len(raw) > 0; raw = raw[command.AnswerSize:] {
		out = append(out, command.ReadAnswer(raw))
	}
	return out
}

func TestARepeatedCommandTakesNoSecondEffect(t *testing.T) {
	s := NewState(2, 1)
	a := command.Command{Session: 0, Seq: 0, Key: 1}
	b := command.Command{Session: 1, Seq: 0, Key: 1}
	first := apply(t, s, entry(1, a, b))
	again := apply(t, s, entry(2, a))
	if first[0].Result != 0 || first[1].Result != a.ID() || again[0] != first[0] {
		t.Fatalf("answers %+v, then %+v", first, again)
	}
	if s.Commands != 2 || s.Duplicates != 1 || s.Keys[0] != b.ID() || s.Sessions[0].Effects != 1 {
		t.Fatalf("%+v", s)
	}
}

func TestTheDigestKnowsOrderAndContent(t *testing.T) {
	digest := func(entries ...smr.Entry) uint64 {
		s := NewState(4, 0)
		for i, e := range entries {
			e.Index = uint64(i + 1)
			apply(t, s, e)
		}
		return s.Digest
	}
	a, b := command.Command{Session: 1}, command.Command{Session: 2}
	seen := map[uint64]string{}
	for name, d := range map[string]uint64{
		"a then b": digest(entry(0, a), entry(0, b)), "b then a": digest(entry(0, b), entry(0, a)),
		"a and b": digest(entry(0, a, b)), "b and a": digest(entry(0, b, a)),
		"a": digest(entry(0, a)), "a, no-op": digest(entry(0, a), smr.Entry{}), "nothing": digest(),
	} {
		if other, ok := seen[d]; ok {
			t.Errorf("%q and %q have one digest", name, other)
		}
		seen[d] = name
	}
}

func TestApplyRefusesWhatIsNoCommand(t *testing.T) {
	for name, e := range map[string]smr.Entry{
		"short":           {Index: 1, Data: make([]byte, 5)},
		"unknown session": entry(1, command.Command{Session: 9}),
		"unknown key":     entry(1, command.Command{Key: 9}),
	} {
		if _, err := NewState(2, 2).Apply(&e, true, nil); !errors.Is(err, command.ErrMalformed) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// randomState has gone through n random commands, some of them twice.
func randomState(seed uint64, n int) *State {
	rng := rand.New(rand.NewPCG(seed, 0))
	s := NewState(5, 3)
	next := make([]uint64, 5)
	for i := range n {
		c := command.Command{Session: rng.Uint32N(5), Key: rng.Uint32N(4)}
		if c.Seq = next[c.Session]; rng.IntN(5) == 0 && c.Seq > 0 {
			c.Seq--
		} else {
			next[c.Session]++
		}
		if _, err := s.Apply(new(entry(uint64(i+1), c)), false, nil); err != nil {
			panic(err)
		}
	}
	return s
}

func TestAnImageRestoresEverything(t *testing.T) {
	for seed := range uint64(20) {
		s := randomState(seed, 200)
		image := s.AppendImage([]byte("before"))[len("before"):]
		r := NewState(5, 3)
		if err := r.Restore(s.Index, image); err != nil {
			t.Fatal(err)
		}
		if !bytes.Equal(r.AppendImage(nil), image) {
			t.Fatalf("seed %d: the image of what was restored differs", seed)
		}
		// A duplicate gets the answer it had.
		for i := range s.Sessions {
			e := entry(s.Index+1, command.Command{Session: uint32(i), Seq: max(s.Sessions[i].Seen.Base, 1) - 1, Key: 1})
			x, _ := s.Apply(&e, true, nil)
			y, _ := r.Apply(&e, true, nil)
			if !bytes.Equal(x, y) || s.Digest != r.Digest {
				t.Fatalf("seed %d: session %d is answered differently after a restore", seed, i)
			}
		}
	}
}

// FuzzRestore checks that an invalid snapshot changes nothing, and that a valid one gives a valid
// state. Each input is also tried with a correct checksum.
func FuzzRestore(f *testing.F) {
	image := randomState(1, 50).AppendImage(nil)
	f.Add(image)
	f.Add(image[:len(image)-1])
	f.Add([]byte("CBS1"))
	f.Add(NewState(3, 0).AppendImage(nil))
	try := func(t *testing.T, data []byte) {
		s := randomState(2, 10)
		before := s.AppendImage(nil)
		var index uint64
		if isLegacyImage(data) {
			index = word(data, 1)
		} else if len(data) >= countersSize+4 {
			index = word(data[len(data)-countersSize-4:], 0)
		}
		if n := index + 1; s.Restore(n, data) == nil {
			t.Fatalf("an image of index %d was taken for one of %d", index, n)
		}
		err := s.Restore(index, data)
		after := s.AppendImage(nil)
		if err != nil && !bytes.Equal(before, after) {
			t.Fatal("a refused image changed the state")
		}
		if err == nil && (s.Index != index || s.Restore(index, after) != nil || !bytes.Equal(after, s.AppendImage(nil))) {
			t.Fatal("the restored state does not survive another snapshot")
		}
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		try(t, data)
		if len(data) >= 8 {
			data = bytes.Clone(data)
			if end := len(data) - 4; isLegacyImage(data) {
				binary.LittleEndian.PutUint32(data[4:], crc32c.Checksum(data[8:]))
			} else {
				binary.LittleEndian.PutUint32(data[end:], crc32c.Checksum(data[:end]))
			}
			try(t, data)
		}
	})
}

func TestTagsEndOnceInAnyOrder(t *testing.T) {
	var r tagRing
	r.init()
	rng := rand.New(rand.NewPCG(1, 0))
	open := map[smr.Tag]smr.Time{}
	for i := range smr.Time(20_000) {
		if rng.IntN(100) < 60 || len(open) == 0 {
			tag := r.add(stages{taken: i}, int(i%7))
			if rng.IntN(20) == 0 {
				r.undo()
				continue
			}
			if _, ok := open[tag]; ok {
				t.Fatalf("tag %d given out twice", tag)
			}
			open[tag] = i
			continue
		}
		for tag, want := range open {
			if got, ok := r.end(tag); !ok || got.taken != want || got.commands != int32(want%7) {
				t.Fatalf("tag %d is %+v (%v), want %d commands taken at %v", tag, got, ok, want%7, want)
			}
			if _, ok := r.end(tag); ok {
				t.Fatalf("tag %d ended twice", tag)
			}
			delete(open, tag)
			break
		}
	}
}

// TestFastPathsAndShortSessions sends commands and retries as a client with the given window does. The
// state with the fast path and few results must respond like the general loop with all results.
func TestFastPathsAndShortSessions(t *testing.T) {
	for _, inflight := range []int{1, 3, 4, command.WindowSize} {
		rng := rand.New(rand.NewPCG(uint64(inflight), 0))
		o := Options{Sessions: 3, Keys: 2, Inflight: inflight}
		short, full := o.NewState(), NewState(o.Sessions, o.Keys)
		sent := map[uint64][]byte{}
		acked := make([]command.Seen, o.Sessions)
		for index := uint64(1); index <= 5000; index++ {
			session := rng.Uint32N(3)
			seq := acked[session].Base + rng.Uint64N(uint64(inflight))*rng.Uint64N(2)
			data := sent[command.ID(session, seq)]
			if data == nil {
				data = make([]byte, command.Size(command.ExpectSize))
				command.PutHead(data, session, seq, 1+rng.Uint32N(2), command.Op(rng.IntN(3)), command.ExpectSize)
				command.PutExpect(data, full.Keys[rng.IntN(2)])
				sent[command.ID(session, seq)] = data
			}
			got, err := short.Apply(&smr.Entry{Index: index, Data: data}, true, nil)
			full.Digest = fold(fold(full.Digest, index), uint64(len(data))<<32)
			want, _ := full.applyCommands(index, data, true, nil)
			if err != nil || !bytes.Equal(got, want) || short.Digest != full.Digest || !slices.Equal(short.Keys, full.Keys) {
				t.Fatalf("--inflight %d, entry %d: the response is %x, want %x; error %v", inflight, index, got, want, err)
			}
			if rng.IntN(2) == 0 { // Otherwise the response is lost.
				acked[session].Add(seq)
			}
		}
		if short.Duplicates == 0 || !slices.Equal(short.Sessions, full.Sessions) || len(short.results) >= 2*inflight*o.Sessions {
			t.Errorf("--inflight %d: %d duplicates, %d results, sessions %v, want %v", inflight, short.Duplicates, len(short.results), short.Sessions, full.Sessions)
		}
	}
}
