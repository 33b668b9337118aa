package replica

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/internal/node/consistency"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/crc32c"
	"github.com/consbench/consbench/netsim"
)

func unordered(keys int, keyValue bool) *Options {
	return &Options{Protocol: smr.Protocol{PartialOrder: new(smr.PartialOrder)}, Sessions: 3, Keys: keys, KeyValue: keyValue, ValueSize: 4}
}

// instances numbers entries of one command each.
func instances(commands ...command.Command) (all []smr.Entry) {
	for i, c := range commands {
		e := entry(0, c)
		e.Instance = smr.Instance(i + 1)
		all = append(all, e)
	}
	return all
}

// execute applies entries and returns the result of each by its instance.
func execute(t *testing.T, s *State, entries ...smr.Entry) map[smr.Instance]uint64 {
	t.Helper()
	results := make(map[smr.Instance]uint64)
	for _, e := range entries {
		e.Index = s.Index + 1
		raw, err := s.Apply(&e, true, nil)
		if err != nil {
			t.Fatal(err)
		}
		results[e.Instance] = command.ReadAnswer(raw).Result
	}
	return results
}

// partialLoad returns instances with reads, writes and commands without a key. Some are retries.
func partialLoad(rng *rand.Rand, o *Options, n int) []smr.Entry {
	var commands []command.Command
	var next [2][3]uint64 // Gets are numbered separately.
	for range n {
		if len(commands) > 0 && rng.IntN(8) == 0 {
			commands = append(commands, commands[len(commands)-1-rng.IntN(min(len(commands), 20))])
			continue
		}
		c, kind := command.Command{Session: rng.Uint32N(3), Key: rng.Uint32N(uint32(o.Keys + 1))}, 0
		if c.Key != 0 && rng.IntN(2) == 0 {
			if c.Op = command.Read; o.KeyValue {
				c.Op, kind = command.Get, 1
			}
		}
		c.Seq = next[kind][c.Session]
		next[kind][c.Session]++
		commands = append(commands, c)
	}
	return instances(commands...)
}

// reorder returns a random order of entries that keeps the order of conflicting ones.
func reorder(rng *rand.Rand, entries []smr.Entry) []smr.Entry {
	rank, written, read := make(map[smr.Instance]int), make(map[uint32]int), make(map[uint32]int)
	for _, e := range entries {
		r := 1 + rng.IntN(100)
		for _, a := range command.Accesses(nil, e.Data) {
			if r += written[a.Key]; a.Write {
				r = max(r, read[a.Key]+1)
				written[a.Key] = r
			} else {
				read[a.Key] = max(read[a.Key], r)
			}
		}
		rank[e.Instance] = r
	}
	return slices.SortedStableFunc(slices.Values(entries), func(a, b smr.Entry) int { return rank[a.Instance] - rank[b.Instance] })
}

// TestAllowedOrdersGiveTheSameState also moves the state through a snapshot while commands are beyond
// their windows, and compares replicas that have executed different instances.
func TestAllowedOrdersGiveTheSameState(t *testing.T) {
	for seed := range uint64(12) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			rng, o := rand.New(rand.NewPCG(seed, 0)), unordered([]int{0, 5, 40}[seed%3], seed%3 > 0 && seed%2 == 0)
			entries, digests, names := partialLoad(rng, o, 1200), consistency.NewDigests(), []string{"n1", "n2"}
			a, b := o.NewState(), o.NewState()
			a.attach(1, 0, digests)
			want := execute(t, a, entries...)

			other := reorder(rng, entries)
			execute(t, b, other[:600]...)
			if b.partial.overflowed == 0 {
				t.Fatal("no command is beyond its window")
			}
			summary, err := o.ReadSummary(600, b.AppendSummary(nil))
			if err = errors.Join(err, Compare([]string{"n1", "n2", "n3"}, []*State{a, b, summary}, false)); err != nil {
				t.Fatal(err)
			}
			for id := range uint32(3) {
				if table := summary.Table(id); table != b.Table(id) || table.Effects != table.Seen.Len()+table.Overflow {
					t.Fatalf("session %d: %+v, in the summary %+v", id, b.Table(id), table)
				}
			}
			image := b.AppendImage(nil)
			b = o.NewState()
			execute(t, b, other[900:]...) // Restoring must forget these.
			if err := b.Restore(600, image); err != nil {
				t.Fatal(err)
			}
			b.attach(2, 0, digests)
			for instance, result := range execute(t, b, other[600:]...) {
				if result != want[instance] && !outdated(b, entries[instance-1]) {
					t.Fatalf("instance %d returned %#x and %#x", instance, want[instance], result)
				}
			}
			if err := Compare(names, []*State{a, b}, true); err != nil || len(digests.Diverged()) > 0 || digests.Compared() < 600 {
				t.Fatal(err, digests.Diverged(), digests.Compared())
			}
			if !bytes.Equal(a.AppendImage(nil), b.AppendImage(nil)) || b.partial.overflowed != 0 {
				t.Fatal("the images differ")
			}
		})
	}
}

// outdated reports whether e holds a command whose result no client can still be waiting for.
func outdated(s *State, e smr.Entry) bool {
	c, _, _ := command.Next(e.Data)
	return c.Op != command.Get && s.has(c.Session, c.Seq+command.WindowSize)
}

func TestForbiddenExecutionsAreFound(t *testing.T) {
	write := func(seq uint64, key uint32) command.Command { return command.Command{Seq: seq, Key: key} }
	entries := instances(write(0, 2), write(1, 2), command.Command{Seq: 2, Key: 2, Op: command.Read}, write(3, 2), write(4, 1), write(5, 0), write(6, 0))
	changed := entries[6]
	changed.Data, changed.Sum = entries[5].Data, entries[5].Sum
	entries = append(entries, changed)
	for name, c := range map[string]struct {
		order                   []int
		during, settled, behind string // a part of each message, or "" if there must be none
	}{
		"a legal order":              {[]int{6, 4, 0, 1, 5, 2, 3}, "", "", ""},
		"overwritten writes swapped": {[]int{1, 0, 2, 3, 4, 5, 6}, "key 2", "key 2", "key 2"},
		"last writes swapped":        {[]int{0, 3, 2, 1, 4, 5, 6}, "key 2", "key 2", "key 2"},
		"a read is early":            {[]int{0, 2, 1, 3, 4, 5, 6}, "key 2", "key 2", "key 2"},
		"a read is late":             {[]int{0, 1, 3, 2, 4, 5, 6}, "key 2", "key 2", "key 2"},
		"behind on a key":            {[]int{0, 1}, "", "different sets", ""},
		"behind, writes swapped":     {[]int{1, 0, 2, 3}, "key 2", "key 2", "key 2"},
		"behind, a write missing":    {[]int{1}, "key 2", "different sets", ""},
		"an instance differs":        {[]int{0, 1, 2, 3, 4, 5, 7}, "instance 7", "different commands", "different commands"},
	} {
		o, digests := unordered(2, false), consistency.NewDigests()
		states := []*State{o.NewState(), o.NewState()}
		states[0].attach(1, 0, digests)
		states[1].attach(2, 0, digests)
		execute(t, states[0], entries[:7]...)
		for _, i := range c.order {
			execute(t, states[1], entries[i])
		}
		var during error
		if d := digests.Diverged(); len(d) > 0 {
			during = errors.New(d[0].String())
		}
		expect := func(when string, err error, want string) {
			text := fmt.Sprint(err)
			if (err == nil) != (want == "") || err != nil && !(strings.Contains(text, want) && strings.Contains(text, "n1") && strings.Contains(text, "n2")) {
				t.Errorf("%s, %s: got %v, want %q", name, when, err, want)
			}
		}
		expect("during the run", during, c.during)
		expect("settled", Compare([]string{"n1", "n2"}, states, true), c.settled)
		expect("not settled", Compare([]string{"n1", "n2"}, states, false), c.behind)
	}
}

func TestInstanceExecutedTwiceIsAnError(t *testing.T) {
	o := unordered(2, false)
	s, e := o.NewState(), instances(command.Command{}, command.Command{Seq: 1})
	execute(t, s, e...)
	e[0].Index = s.Index + 1
	if _, err := s.Apply(&e[0], false, nil); err == nil || !strings.Contains(err.Error(), "twice") {
		t.Errorf("got %v, want an error about the repeated instance", err)
	}
}

// TestKeysWithoutAHistoryAreComparedAtTheEnd uses so many keys that only the odd ones have a history.
func TestKeysWithoutAHistoryAreComparedAtTheEnd(t *testing.T) {
	o := unordered(maxHistories+2, false)
	e := instances(command.Command{Key: 2}, command.Command{Seq: 1, Key: 2}, command.Command{Seq: 2, Key: 2}, command.Command{Seq: 3, Key: maxHistories + 1})
	a, b := o.NewState(), o.NewState()
	execute(t, a, e...)
	execute(t, b, e[1], e[0], e[2], e[3])
	if err := Compare([]string{"n1", "n2"}, []*State{a, b}, true); err == nil || a.Histories() != maxHistories/2+1 {
		t.Fatalf("%v, with %d histories", err, a.Histories())
	}
}

// TestALateCommandKeepsTheResultOfALaterOne executes two commands that share a place in the ring of
// results, the later one first.
func TestALateCommandKeepsTheResultOfALaterOne(t *testing.T) {
	first, late, ahead := command.Command{Session: 1, Key: 1}, command.Command{Key: 2}, command.Command{Seq: command.WindowSize, Key: 1}
	s, e := unordered(2, false).NewState(), instances(first, ahead, ahead, late, ahead)
	results := execute(t, s, e[:3]...)
	var sessions consistency.Sessions
	sessions.Unsettled = true
	if sessions.Check(0, command.Seen{Base: 1}, ahead.Seq+1, []string{"n1"}, []consistency.Table{s.Table(0)}); len(sessions.Problems()) > 0 {
		t.Error(sessions.Problems())
	}
	if sessions.Check(0, command.Seen{}, ahead.Seq, []string{"n1"}, []consistency.Table{s.Table(0)}); len(sessions.Problems()) != 1 {
		t.Error("a command that was never sent went unnoticed")
	}
	last := execute(t, s, e[3:]...)[5]
	if results[2] != first.ID() || results[3] != first.ID() || last != first.ID() || s.Duplicates != 2 {
		t.Fatalf("results %#x and %#x, %d duplicates", results, last, s.Duplicates)
	}
}

func TestAnInvalidOverflowIsRejected(t *testing.T) {
	s := unordered(2, false).NewState()
	execute(t, s, instances(command.Command{Seq: 100}, command.Command{Seq: 101})...)
	for name, c := range map[string]struct {
		back int // from the end of the image
		word uint64
	}{"count": {40, 3}, "huge count": {40, 1 << 62}, "order": {32, command.ID(0, 102)}, "session": {16, command.ID(3, 0)}} {
		image := s.AppendImage(nil)
		binary.LittleEndian.PutUint64(image[len(image)-4-c.back:], c.word)
		binary.LittleEndian.PutUint32(image[len(image)-4:], crc32c.Checksum(image[:len(image)-4]))
		if err := s.Restore(2, image); !errors.Is(err, ErrImage) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// TestASnapshotReplacesInstancesThatItLacks sends an image with an overflow to a replica that has
// executed another instance, which it must then be able to execute again.
func TestASnapshotReplacesInstancesThatItLacks(t *testing.T) {
	_, from, to, cores, turn := pairOf(t, 3, netsim.Link{Delay: netsim.Constant(5)}, 40)
	o, e := unordered(10, false), instances(command.Command{Seq: 100, Key: 1}, command.Command{Seq: 101}, command.Command{Key: 2})
	from.state, to.state = o.NewState(), o.NewState()
	execute(t, from.state, e[:2]...)
	execute(t, to.state, e[2])
	for turns := 0; cores[1].installed == 0; turns++ {
		if turn(); turns > 100 {
			t.Fatalf("the snapshot does not arrive; %d malformed messages", to.host.Counters().Malformed)
		}
	}
	if to.state.has(0, 0) || !to.state.has(0, 101) || to.board.View().Executed != from.state.Executed {
		t.Fatalf("after the snapshot: %+v", to.state.Table(0))
	}
	execute(t, from.state, e[2])
	execute(t, to.state, e[2])
	if err := Compare([]string{"n1", "n2"}, []*State{from.state, to.state}, true); err != nil || to.state.Duplicates != 0 {
		t.Fatal(err, to.state.Duplicates)
	}
}

// TestAFrozenSnapshotKeepsTheHistoriesAndTheOverflow restarts from a copy-on-write snapshot.
func TestAFrozenSnapshotKeepsTheHistoriesAndTheOverflow(t *testing.T) {
	o := unordered(2, true)
	s, e := o.NewState(), instances(command.Command{Seq: 64, Key: 1}, command.Command{Key: 1, Op: command.Get}, command.Command{Key: 1})
	execute(t, s, e[0])
	want, f := s.AppendImage(nil), s.freeze(nil)
	execute(t, s, e[1:]...)
	s = o.unloadedState()
	if _, err := s.thaw(1, f); err != nil || !bytes.Equal(s.AppendImage(nil), want) {
		t.Fatal("the state differs from the one that was frozen")
	}
}
