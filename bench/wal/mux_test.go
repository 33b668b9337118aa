package wal

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/sample"
)

type heldText string

func (h heldText) Size() int { return len(h) }

// groupState is the result of a group's recovery.
type groupState struct {
	records  []string
	index    uint64
	snapshot string
	lost     bool
}

func loadAll(s Store) (all []groupState, rec Recovery, err error) {
	rec, err = s.Load(func(i int) (Recovery, error) {
		var c groupState
		s.Group(i).RestoreLarge(func(index uint64, l Large) error {
			if c.index = index; l.Held != nil {
				c.snapshot = string(l.Held.(heldText))
				return nil
			}
			return l.Read(func(part []byte) error { c.snapshot += string(part); return nil })
		})
		r, err := s.Group(i).Recover(nil, func(b []byte) error { c.records = append(c.records, string(b)); return nil })
		c.lost = r.Lost
		all = append(all, c)
		return r, err
	})
	return all, rec, err
}

func mustLoad(t testing.TB, s Store) []groupState {
	t.Helper()
	all, _, err := loadAll(s)
	if err != nil {
		t.Fatal(err)
	}
	return all
}

func saveText(g GroupLog, now smr.Time, index uint64, text string) {
	if s := g.Stream(); s != nil {
		s.Begin(now)
		for part := range slices.Chunk([]byte(text), 200) {
			s.Write(now, part)
		}
	}
	g.SaveLarge(now, index, heldText(text))
}

func ignoreProgress(int) {}

// simulatedStore returns a store with small segments and steps.
func simulatedStore(groups int, shared, disk bool, p Policy, m Model) Store {
	open := func(n int) LargeLog {
		if disk {
			return NewSimulated(Options{Policy: p, Segment: 4096, Groups: n}, m)
		}
		return NewMemory(m.Sync)
	}
	if !shared {
		s, _ := Separate(groups, nil, func(int, Waker) (LargeLog, error) { return open(1), nil })
		return s
	}
	s := Multiplex(open(groups), groups)
	if disk {
		s.(*diskMux).step = 300
	}
	return s
}

func eachStore(t *testing.T, f func(t *testing.T, shared, disk bool)) {
	for i, name := range []string{"separate-memory", "shared-memory", "separate-disk", "shared-disk"} {
		t.Run(name, func(t *testing.T) { f(t, i&1 != 0, i&2 != 0) })
	}
}

// groupModel lists the states that a group may recover.
type groupModel struct {
	states [][]string // the records after each step that is atomic
	ends   []int      // for each Ready, its last element of states
	synced uint64     // the last Ready that asked for a sync
	index  uint64     // of the last snapshot
	seen   Progress
}

func snapshotText(group int, index uint64) string {
	return strings.Repeat(fmt.Sprint(group, "@", index, " "), int(index*37%150))
}

// TestGroupsAgainstAModel ends each incarnation with a power loss, a torn write or a kill. A group
// must recover a state that it went through, and none older than it was told is durable.
func TestGroupsAgainstAModel(t *testing.T) {
	eachStore(t, func(t *testing.T, shared, disk bool) {
		seeds := sample.Size(2, 8)
		if shared && disk {
			seeds = sample.Size(8, 60)
		}
		for seed := range uint64(seeds) {
			runGroupModel(t, seed, shared, disk)
		}
	})
}

func runGroupModel(t *testing.T, seed uint64, shared, disk bool) {
	rng := rand.New(rand.NewPCG(seed, 1))
	groups, policy := make([]groupModel, []int{2, 3, 8, 100}[rng.IntN(4)]), Policy(rng.IntN(2))
	s := simulatedStore(len(groups), shared, disk, policy, Model{Sync: smr.Time(rng.IntN(3) * 100), Seed: seed})
	all, now := mustLoad(t, s), smr.Time(0)
	poll := func(i int) { groups[i].seen = s.Group(i).Poll(now) }
	advance := func() smr.Time {
		next, err := s.Advance(now, poll)
		must(t, err)
		for i := range groups {
			if groups[i].seen.Next <= now {
				poll(i)
			}
			next = min(next, groups[i].seen.Next)
		}
		return next
	}
	for range 20 {
		for i, c := range all {
			groups[i] = groupModel{states: [][]string{c.records}, ends: []int{0}, index: c.index}
			poll(i)
		}
		for range rng.IntN(200) {
			if rng.IntN(2) == 0 {
				now += smr.Time(rng.IntN(600))
				advance()
			}
			i := int(math.Pow(rng.Float64(), 8) * float64(len(groups)))
			groups[i].act(rng, now, i, s.Group(i))
			poll(i)
		}
		if rng.IntN(4) == 0 {
			for next := advance(); next != smr.Never; next = advance() {
				now = next
			}
			for i, g := range groups {
				if g.seen.Number < g.synced || g.seen.Snapshot != g.index {
					t.Fatalf("seed %d: group %d is left at %+v, want Ready %d and snapshot %d", seed, i, g.seen, g.synced, g.index)
				}
			}
		}
		durable, exact := s.Durable(now), false
		switch how := rng.IntN(3); {
		case how == 0 && disk && shared: // A killed process loses nothing that it has written.
			s.(*diskMux).log.dev.halt()
		case how == 1 && disk:
			must(t, s.Impair(now, Fault{Kind: Torn, Seed: rng.Uint64()}))
			s.Crash(now)
		default:
			exact = true
			s.Crash(now)
		}
		got, rec, err := loadAll(s)
		if err != nil || exact && rec.Bytes != durable {
			t.Fatalf("seed %d: recovered %d of %d bytes: %v", seed, rec.Bytes, durable, err)
		}
		s.Repair(now, Torn)
		all = got
		for i, c := range all {
			g := &groups[i]
			if !slices.ContainsFunc(g.states[g.ends[g.seen.Number]:], func(s []string) bool { return slices.Equal(s, c.records) }) {
				t.Fatalf("seed %d: group %d recovered %d records that are not a state since Ready %d", seed, i, len(c.records), g.seen.Number)
			}
			if c.index < g.seen.Snapshot || c.index > g.index || c.snapshot != snapshotText(i, c.index) {
				t.Fatalf("seed %d: group %d recovered snapshot %d of %d bytes after %+v", seed, i, c.index, len(c.snapshot), g.seen)
			}
		}
	}
}

// act writes a random Ready or snapshot.
func (g *groupModel) act(rng *rand.Rand, now smr.Time, i int, log GroupLog) {
	if rng.IntN(15) == 0 {
		g.index++
		saveText(log, now, g.index, snapshotText(i, g.index))
		return
	}
	state, baseline := g.states[len(g.states)-1], rng.IntN(10) == 0
	if baseline {
		state = nil
	}
	var records []smr.Record
	for n := rng.IntN(3); n >= 0; n-- {
		head, body := fmt.Sprint(rng.Uint32()), strings.Repeat("x", rng.IntN(100))
		records, state = append(records, smr.Record{Head: []byte(head), Body: []byte(body)}), append(state, head+body)
		if !baseline || n == 0 {
			g.states = append(g.states, state)
		}
	}
	number, sync := uint64(len(g.ends)), smr.SyncNone
	if rng.IntN(4) > 0 {
		g.synced, sync = number, smr.SyncEntries
	}
	g.ends = append(g.ends, len(g.states)-1)
	log.Append(now, number, sync, baseline, records)
}

// TestIdleGroupDoesNotKeepSegments also checks that the idle group is copied in small steps, so that
// the busy group never waits for much of it.
func TestIdleGroupDoesNotKeepSegments(t *testing.T) {
	for _, policy := range []Policy{Batch, Always, Off} {
		s := simulatedStore(2, true, true, policy, Model{})
		mustLoad(t, s)
		d, text := s.(*diskMux).log, strings.Repeat("s", 10_000)
		for n := range uint64(200) {
			s.Group(1).Append(0, n+1, smr.SyncEntries, false, record("idle"))
		}
		saveText(s.Group(1), 0, 7, text)
		s.Advance(0, ignoreProgress)
		live := d.linear
		for n := uint64(1); d.linear < 100*live; n++ {
			before := d.linear
			s.Group(0).Append(0, n, smr.SyncEntries, n%10 == 0, record("busy"))
			s.Advance(0, ignoreProgress)
			if step := d.linear - before; step > 700 || s.Group(0).Poll(0).Number != n {
				t.Fatalf("%v: Ready %d waited for %d bytes: %+v", policy, n, step, s.Group(0).Poll(0))
			}
			if used := uint64(len(d.segments)) * 4096; used > 7*live+4*4096 {
				t.Fatalf("%v: %d live bytes take %d bytes", policy, live, used)
			}
		}
		if c := mustLoad(t, s)[1]; len(c.records) != 200 || c.index != 7 || c.snapshot != text {
			t.Errorf("%v: the idle group recovered %d records and snapshot %d", policy, len(c.records), c.index)
		}
		for n := range uint64(10_000) {
			s.Group(0).Append(0, n+1, smr.SyncEntries, true, record("busy"))
			s.Advance(0, ignoreProgress)
		}
		s.Crash(0)
		if c := mustLoad(t, s)[1]; (c.index == 0) != (policy == Off) {
			t.Errorf("%v: a power loss left snapshot %d", policy, c.index)
		}
	}
}

// TestSyncsPerEntry checks a closed form: if a log gets x Poisson arrivals in the time of a sync, it
// needs 1/(x + e^-x) syncs per entry.
func TestSyncsPerEntry(t *testing.T) {
	const groups, entries, latency = 20, 10_000, 1_000_000
	eachStore(t, func(t *testing.T, shared, disk bool) {
		for _, x := range []float64{0.5, 5} {
			open := func(n int) LargeLog {
				if disk {
					return NewSimulated(Options{Groups: n}, Model{Sync: latency})
				}
				return NewMemory(latency)
			}
			s, perLog := Multiplex(open(groups), groups), x
			if !shared {
				s, _ = Separate(groups, nil, func(int, Waker) (LargeLog, error) { return open(1), nil })
				perLog /= groups
			}
			mustLoad(t, s)
			rng, now := rand.New(rand.NewPCG(1, 2)), smr.Time(0)
			for n := range uint64(entries) {
				s.Group(rng.IntN(groups)).Append(now, n+1, smr.SyncEntries, false, record("entry"))
				for arrival := now + smr.Time(rng.ExpFloat64()*latency/x); now < arrival; {
					next, _ := s.Advance(now, ignoreProgress)
					for i := range groups {
						next = min(next, s.Group(i).Poll(now).Next)
					}
					now = min(next, arrival)
				}
			}
			if got, want := float64(s.Stats().Syncs)/entries, 1/(perLog+math.Exp(-perLog)); math.Abs(got/want-1) > 0.03 {
				t.Errorf("x = %v: %.3f syncs per entry, want %.3f", x, got, want)
			}
		}
	})
}

func TestFaultsOfAStore(t *testing.T) {
	eachStore(t, func(t *testing.T, shared, disk bool) {
		for kind, want := range map[FaultKind]error{Stall: nil, Slow: nil, Full: ErrFull, Fail: ErrSync, Lose: ErrLost} {
			s := simulatedStore(2, shared, disk, Batch, Model{})
			mustLoad(t, s)
			g := s.Group(1)
			g.Append(0, 1, smr.SyncEntries, false, record("one"))
			s.Advance(0, ignoreProgress)
			must(t, s.Impair(0, Fault{Kind: kind, Extra: 10}))
			g.Append(0, 2, smr.SyncEntries, false, record("two"))
			s.Advance(0, ignoreProgress)
			if p := g.Poll(0); p.Number > 1 || !errors.Is(p.Err, want) {
				t.Errorf("%v: %+v", kind, p)
			}
			s.Repair(10, kind)
			told := false
			s.Advance(10, func(i int) { told = told || i == 1 })
			if want == nil && (!told || g.Poll(10).Number != 2) {
				t.Errorf("%v: no progress after the repair", kind)
			}
			s.Crash(10)
			records := map[FaultKind]int{Stall: 2, Slow: 2, Full: 1, Fail: 1}[kind]
			if c := mustLoad(t, s)[1]; len(c.records) != records || c.lost != (kind == Lose) {
				t.Errorf("%v: recovered %+v", kind, c)
			}
			if disk && kind != Lose {
				must(t, s.Impair(10, Fault{Kind: Corrupt}))
				s.Crash(10)
				if _, _, err := loadAll(s); !errors.As(err, new(*RotError)) {
					t.Errorf("corruption gives %v", err)
				}
			}
		}
	})
}

func TestSharedLogOnFiles(t *testing.T) {
	dir, bell := t.TempDir(), make(bells, 1)
	open := func() Store {
		d, err := Open(dir, Options{Groups: 3, Segment: 4096, Wake: bell})
		must(t, err)
		return Multiplex(d, 3)
	}
	s := open()
	mustLoad(t, s)
	s.Group(2).Append(0, 1, smr.SyncEntries, false, record("vote"))
	saveText(s.Group(2), 0, 9, "state")
	for n := uint64(1); n < 30; n++ {
		s.Group(0).Append(0, n, smr.SyncEntries, true, record(strings.Repeat("x", 1000)))
		for s.Advance(0, ignoreProgress); s.Group(0).Poll(0).Number < n; s.Advance(0, ignoreProgress) {
			<-bell
		}
	}
	must(t, s.Close())
	for _, groups := range []int{1, 2, 4} {
		if _, err := Open(dir, Options{Groups: groups}); err == nil || !strings.Contains(err.Error(), "--groups") {
			t.Errorf("opening it with %d groups gives %v", groups, err)
		}
	}
	var out strings.Builder
	must(t, Dump(&out, dir, func(b []byte) string { return string(b[:4]) }))
	for _, want := range []string{"shared by 3 groups", "start of an epoch", "group 3  checkpoint (whole)  vote", "group 3  end of the snapshot up to entry 9"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("no %q in\n%s", want, &out)
		}
	}
	s = open()
	defer s.Close()
	if c := mustLoad(t, s)[2]; !slices.Equal(c.records, []string{"vote"}) || c.snapshot != "state" {
		t.Errorf("recovered %+v", c)
	}
}

func TestCostOfAGroup(t *testing.T) {
	heap := func() int {
		var m runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&m)
		return int(m.HeapAlloc)
	}
	eachStore(t, func(t *testing.T, shared, disk bool) {
		const groups = 2000
		before, vote := heap(), record("vote")
		s := simulatedStore(groups, shared, disk, Batch, Model{})
		mustLoad(t, s)
		for i := range groups {
			s.Group(i).Append(0, 1, smr.SyncEntries, false, vote)
			if !disk && s.Group(i).Poll(0).Number != 1 {
				t.Fatal("a sync without latency is not immediate")
			}
			s.Advance(0, ignoreProgress)
		}
		each := (heap() - before) / groups
		if t.Logf("an idle group takes %d bytes", each); each > 4096 {
			t.Error("that is more than 4 KiB")
		}
		n := uint64(1)
		allocs := testing.AllocsPerRun(50, func() {
			for range 100 {
				n++
				s.Group(0).Append(0, n, smr.SyncEntries, n%100 == 0, vote)
				s.Advance(0, ignoreProgress)
			}
		})
		if allocs > 20 || !disk && allocs > 0 { // The simulated device allocates its files.
			t.Errorf("100 appends make %v allocations", allocs)
		}
	})
}

// FuzzSharedLog recovers a log of arbitrary records. If that succeeds, copying them forward must
// not change what the groups recover.
func FuzzSharedLog(f *testing.F) {
	f.Add([]byte("\x00\x00\x00\x00a|\x01\x00\x01\x01b|\x01\x00\x01\x02c|\x00\x00\x03\x00"))
	f.Add([]byte("\x01\x00\x02\x01s|\x01\x00\x02\x0212345678|\x00\x00\x01\x01half"))
	f.Fuzz(func(t *testing.T, data []byte) {
		s := simulatedStore(3, true, true, Batch, Model{})
		mustLoad(t, s)
		d := s.(*diskMux)
		for i, b := range bytes.Split(data, []byte("|")) {
			if r, err := parseTagged(b, 3); err == nil && (r.String() == "" || !bytes.Equal(r.append(nil), b)) {
				t.Fatalf("%x is decoded as %v", b, r)
			}
			d.log.Append(0, uint64(i+1), smr.SyncEntries, false, []smr.Record{{Head: b}})
		}
		before, _, err := loadAll(s)
		if err != nil {
			return
		}
		for n, end := uint64(1), d.epoch+3; d.epoch < end; n++ {
			s.Group(2).Append(0, n, smr.SyncEntries, true, record(strings.Repeat("x", 1000)))
			s.Advance(0, ignoreProgress)
		}
		if after := mustLoad(t, s); fmt.Sprint(after[:2]) != fmt.Sprint(before[:2]) {
			t.Fatalf("%v became %v", before, after)
		}
	})
}

func BenchmarkGroupAppend(b *testing.B) {
	for _, groups := range []int{1, 16} {
		b.Run(fmt.Sprint(groups), func(b *testing.B) {
			s, entry := Multiplex(NewMemory(0), groups), record("entry")
			mustLoad(b, s)
			for n := uint64(1); b.Loop(); n++ {
				g := s.Group(int(n) & (groups - 1))
				g.Append(0, n, smr.SyncEntries, n%1001 == 0, entry)
				g.Poll(0)
			}
		})
	}
}

// TestTornStartOfAnEpoch loses power while the last copies and the start of the next epoch are in
// one batch. Recovery must not rely on an epoch that lacks some of its copies.
func TestTornStartOfAnEpoch(t *testing.T) {
	for seed := range uint64(40) {
		s := simulatedStore(2, true, true, Batch, Model{Sync: 10, Bandwidth: 1e9})
		mustLoad(t, s)
		s.Group(1).Append(0, 1, smr.SyncEntries, false, record("idle"))
		now := smr.Time(0)
		for n := uint64(1); s.(*diskMux).epoch < 3; n++ {
			now += 1e6
			s.Group(0).Append(now, n, smr.SyncEntries, true, record("busy"))
			s.Advance(now, ignoreProgress)
		}
		for d := s.(*diskMux).log; !d.flying; s.Advance(now, ignoreProgress) {
			now++
		}
		must(t, s.Impair(now, Fault{Kind: Torn, Seed: seed}))
		s.Crash(now)
		if c := mustLoad(t, s)[1]; len(c.records) != 1 {
			t.Fatalf("seed %d: the idle group recovered %q", seed, c.records)
		}
	}
}
