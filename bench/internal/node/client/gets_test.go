package client

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/workload"
)

var (
	onlyReads = workload.Mix{Reads: 1, Keys: workload.Uniform}
	halfReads = workload.Mix{Reads: 0.5, Keys: workload.Uniform}
)

// newReader returns a started worker with a key-value workload, which knows replica 1 as the leader.
func newReader(t *testing.T, o Options, distances ...smr.Time) *bed {
	o.Size = 20
	if o.Keys == 0 {
		o.Keys = 10
	}
	b := newBed(t, o)
	for i, d := range distances {
		b.Replicas[i].Distance = d
	}
	b.Worker = NewWorker(b.Options, b.Parts)
	b.serving(1, 1)
	b.Control.Start(0, 10_000)
	return b
}

// serve responds to commands as a replica on which every key has its initial value.
func (b *bed) serve(node int, commands ...command.Command) {
	for _, c := range commands {
		if c.Op != command.Get {
			b.say(command.Answer{From: uint32(node), Session: c.Session, Seq: c.Seq})
			continue
		}
		value := make([]byte, b.Size)
		command.PutInitial(value, c.Key)
		b.Answers.Append(command.AppendValue(nil, uint32(node), c.Session, c.Seq, 0, value), nil)
	}
}

func (b *bed) refuse(node, hint int, commands ...command.Command) {
	for _, c := range commands {
		b.say(command.Answer{Status: command.Refused, From: uint32(node), Node: uint32(hint), Session: c.Session, Seq: c.Seq})
	}
}

// serveUntil runs an iteration every 10ns, in which only the given replicas respond. It returns the
// number of commands that each replica received.
func (b *bed) serveUntil(end smr.Time, up ...int) (got [3]int) {
	for at := b.now + 10; at <= end; at += 10 {
		b.turn(at)
		for i := range got {
			commands := b.received(i + 1)
			if got[i] += len(commands); slices.Contains(up, i+1) {
				b.serve(i+1, commands...)
			}
		}
	}
	return got
}

func TestGetsAndWritesShareTheWindow(t *testing.T) {
	for _, inflight := range []int{1, 3, command.WindowSize} {
		rng := rand.New(rand.NewPCG(uint64(inflight), 0))
		b := newReader(t, Options{Sessions: 1, Inflight: inflight, Mix: halfReads, ReadMode: smr.ReadIndex, RetryAfter: 1e6})
		var open []command.Command
		next := map[command.Op]uint64{}
		for at := range smr.Time(3000) {
			b.turn(at)
			for _, c := range b.received(1) {
				if c.Seq != next[c.Op] {
					t.Fatalf("inflight %d: got %v number %d, want %d", inflight, c.Op, c.Seq, next[c.Op])
				}
				next[c.Op]++
				open = append(open, c)
			}
			span := 0
			for op, n := range next {
				if oldest := slices.IndexFunc(open, func(c command.Command) bool { return c.Op == op }); oldest >= 0 {
					span += int(n - open[oldest].Seq)
				}
			}
			if span != inflight {
				t.Fatalf("inflight %d: at %d, the open requests span %d places", inflight, at, span)
			}
			i := rng.IntN(len(open))
			b.serve(1, open[i])
			open = slices.Delete(open, i, i+1)
		}
		r := b.Record()
		if s := r.Sessions; len(s) != 1 || s[0].Next != next[command.Write] || s[0].Acked.Len() != r.Kinds.Write.Acknowledged {
			t.Errorf("inflight %d: the session is %+v after %d writes", inflight, s, next[command.Write])
		}
		if k := r.Kinds; k.Read.Issued != next[command.Get] || k.Read.Response.Observed().Count() != k.Read.Issued || k.Write.Response.Observed().Count() != next[command.Write] {
			t.Errorf("inflight %d: the kinds are %+v after %v", inflight, k, next)
		}
	}
}

// With a burst of 1, the worker falls behind, and a request must count from when its place was free.
func TestAMixedRequestIsDueWhenItsPlaceBecameFree(t *testing.T) {
	b := newReader(t, Options{Sessions: 1, Inflight: 4, Burst: 1, Mix: halfReads})
	var due []smr.Time
	b.Trace = func(e Event) {
		if e.Kind == Assigned {
			due = append(due, e.At)
		}
	}
	want := []smr.Time{0, 0, 0, 0}
	for at := smr.Time(1); at < 50; at++ {
		b.turn(at)
		b.serve(1, b.expect(1, 1)...)
		want = append(want, at+1)
	}
	if want = want[:len(due)]; !slices.Equal(due, want) {
		t.Errorf("the requests were due at %v, want %v", due, want)
	}
}

func TestGetsAreSpreadOverEquallyNearReplicas(t *testing.T) {
	for _, test := range []struct {
		distances []smr.Time
		want      [3]int
	}{{nil, [3]int{2, 2, 2}}, {[]smr.Time{9, 5, 5}, [3]int{0, 3, 3}}, {[]smr.Time{9, 7, 5}, [3]int{0, 0, 6}}} {
		b := newReader(t, Options{Sessions: 6, Mix: onlyReads, ReadMode: smr.ReadFollower}, test.distances...)
		if got := b.serveUntil(10); got != test.want {
			t.Errorf("distances %v: the replicas got %v, want %v", test.distances, got, test.want)
		}
	}
}

func TestGetsLeaveASilentReplicaAndReturn(t *testing.T) {
	b := newReader(t, Options{Sessions: 4, Mix: onlyReads, ReadMode: smr.ReadStale}, 9, 7, 5)
	b.serveUntil(100, 1, 2, 3)
	b.serveUntil(700, 1, 2)
	if got := b.serveUntil(1500, 1, 2); got != [3]int{0, 320, 2} {
		t.Errorf("with the nearest replica down, the replicas got %v; want all Gets on the second nearest, and two trials", got)
	}
	b.serveUntil(2000, 1, 2, 3)
	if got := b.serveUntil(3000, 1, 2, 3); got != [3]int{0, 0, 400} {
		t.Errorf("with the nearest replica back, the replicas got %v", got)
	}
}

func TestAValueFromAFollowerDoesNotMoveWrites(t *testing.T) {
	b := newReader(t, Options{Sessions: 8, Mix: halfReads, ReadMode: smr.ReadFollower}, 9, 7, 5)
	b.Trace = func(e Event) {
		if want := map[bool]smr.NodeID{false: 1, true: 3}[e.Get]; e.Kind == Sent && e.Replica != want {
			t.Fatalf("%+v went to the wrong replica", e)
		}
	}
	b.serveUntil(50, 3)
	if len(b.ledger.Terms) != 0 {
		t.Errorf("reads counted as the first commit: %+v", b.ledger.Terms)
	}
}

func TestRefusalsDoNotLoop(t *testing.T) {
	for _, mode := range []smr.ReadMode{smr.ReadIndex, smr.ReadFollower} {
		for shift := range 3 { // the hint names the replica itself, or one that refuses too
			b := newReader(t, Options{Sessions: 1, Mix: onlyReads, ReadMode: mode})
			attempts := 0
			for range 100 {
				b.turn(0)
				for node := 1; node <= 3; node++ {
					got := b.received(node)
					attempts += len(got)
					b.refuse(node, (node-1+shift)%3+1, got...)
				}
			}
			if attempts > 7 {
				t.Errorf("%s: %d attempts without any time passing", mode, attempts)
			}
			b.serving(2, 2)
			b.turn(1)
			b.refuse(2, 0, b.expect(2, 1)...)
			b.turn(2)
			b.serveUntil(1500, 1, 2, 3)
			if b.ledger.Acknowledged == 0 {
				t.Errorf("%s: the Get was not retried after the refusals", mode)
			}
		}
	}
}

func TestNoticesAffectGetsOnlyInLogMode(t *testing.T) {
	for mode, resent := range map[smr.ReadMode]int{smr.ReadLog: 2, smr.ReadIndex: 0} {
		b := newReader(t, Options{Sessions: 2, Mix: onlyReads, ReadMode: mode})
		b.turn(0)
		b.expect(1, 2)
		b.say(command.Answer{Status: command.NotLeader, From: 1, Node: 2})
		b.turn(1)
		b.expect(2, resent)
	}
}

func TestUnansweredGetsCauseOnlyProbes(t *testing.T) {
	const sessions = 5000
	for _, mode := range smr.ReadModes() {
		b := newReader(t, Options{Sessions: sessions, Mix: onlyReads, ReadMode: mode})
		b.serveUntil(9000)
		if got := b.ledger.Retried; got == 0 || got > 30 {
			t.Errorf("%s: %d retries without any response, want a few probes", mode, got)
		}
	}
}

// Fast reads must not count as evidence that the slow writes before them were lost.
func TestReadsDoNotCauseRetriesOfWrites(t *testing.T) {
	b := newReader(t, Options{Sessions: 5000, Rate: 5e8, Arrival: workload.ArrivalConstant, Mix: halfReads, ReadMode: smr.ReadLease})
	writes := 0
	for at := smr.Time(0); at < 9000; at += 10 {
		b.turn(at)
		for node := 1; node <= 3; node++ {
			for _, c := range b.received(node) {
				if c.Op == command.Get {
					b.serve(node, c)
				} else {
					writes++
				}
			}
		}
	}
	if retries := writes - int(b.kinds.Write.Issued); retries > 10 {
		t.Errorf("%d retries of writes, want only probes", retries)
	}
	if b.Progress.Served.Load() != 0 {
		t.Error("the cluster counts as working although it has committed no write")
	}
}

func TestWrongValuesAreRecorded(t *testing.T) {
	version := command.ID(3, 7)
	for name, test := range map[string]struct {
		version uint64
		change  func(right []byte) []byte
		wrong   uint64
	}{
		"a written value":       {version, func(v []byte) []byte { return v }, 0},
		"a changed last byte":   {version, func(v []byte) []byte { v[len(v)-1] ^= 1; return v }, 1},
		"a truncated value":     {version, func(v []byte) []byte { return v[:8] }, 1},
		"another version":       {version + 1, func(v []byte) []byte { return v }, 1},
		"not the initial value": {0, func(v []byte) []byte { return v }, 1},
		"an empty value":        {0, func([]byte) []byte { return nil }, 1},
	} {
		b := newReader(t, Options{Sessions: 1, Mix: onlyReads})
		b.turn(0)
		c := b.expect(1, 1)[0]
		b.Answers.Append(command.AppendValue(nil, 1, c.Session, c.Seq, test.version, test.change(slices.Clone(b.Payloads.At(version, b.Size)))), nil)
		b.turn(5)
		r := b.Record()
		if want := (WrongValues{1, 5, 1, c.Key, test.version}); r.Values != 1 || r.Wrong.Count != test.wrong || test.wrong > 0 && r.Wrong != want {
			t.Errorf("%s: %d values, of which wrong: %+v", name, r.Values, r.Wrong)
		}
	}
}

func TestReadModifyWriteUpdatesTheKeyThatItRead(t *testing.T) {
	mix, _ := workload.NamedMix("ycsb-f")
	for _, rate := range []workload.Rate{0, 3e8} {
		b := newReader(t, Options{Sessions: 2, Inflight: 3, Keys: 1e6, Rate: rate, Arrival: workload.ArrivalConstant, Mix: mix})
		read := map[[2]uint32]int{} // by session and key; an open loop may use any session
		for at := smr.Time(0); at < 10_000; at += 10 {
			b.turn(at)
			got := b.received(1)
			for _, gets := range []bool{false, true} {
				for _, c := range got {
					id := [2]uint32{c.Session, c.Key}
					if rate != 0 {
						id[0] = 0
					}
					if c.Op == command.Get && gets {
						read[id]++
					} else if c.Op == command.Write && !gets {
						if read[id]--; read[id] < 0 {
							t.Fatalf("rate %v: %+v follows no read", rate, c)
						}
					}
				}
			}
			b.serve(1, got...)
		}
		r := b.Record()
		if share := float64(r.Kinds.Write.Issued) / float64(r.Ledger.Issued); math.Abs(share-1.0/3) > 0.02 || rate != 0 && r.Ledger.Issued != 3000 {
			t.Errorf("rate %v: %d requests, of which %.3f are writes", rate, r.Ledger.Issued, share)
		}
	}
}

func TestInsertsReplaceTheOldestRecord(t *testing.T) {
	for oneProcess, want := range map[bool][]uint32{true: {1, 2, 3, 4, 5, 1, 2, 3}, false: {1, 3, 2, 5, 1, 4, 3, 5}} {
		o := Options{Workers: 2, Sessions: 2, Inflight: 1, Keys: 5, OneProcess: oneProcess, Mix: workload.Mix{Writes: workload.Insert, Keys: workload.Latest}}
		p := Parts{Control: new(Control), Series: measure.NewSeries(1, 1).Worker()}
		var workers [2]*Worker
		for o.Worker = range workers {
			workers[o.Worker] = NewWorker(o, p)
		}
		var got []uint32
		for i := range want {
			got = append(got, workers[i%3/2].draw(0).key) // the first worker is twice as fast
		}
		if !slices.Equal(got, want) {
			t.Errorf("in one process: %v: the inserts have the keys %v, want %v", oneProcess, got, want)
		}
	}
}

func TestReadsDoNotAllocate(t *testing.T) {
	for _, mode := range smr.ReadModes() {
		b := newReader(t, Options{Sessions: 8, Inflight: 2, Mix: workload.Mix{Reads: 0.9, Writes: workload.ReadModifyWrite, Keys: workload.Zipfian}, ReadMode: mode})
		answers, value := make([]byte, 0, 1<<12), make([]byte, b.Size)
		allocs := testing.AllocsPerRun(50, func() {
			b.turn(b.now + 1)
			answers = answers[:0]
			for i, box := range b.boxes {
				for data := box.Swap(); len(data) > 0; {
					c, n, _ := command.Next(data)
					if data = data[n:]; c.Op == command.Get {
						command.PutInitial(value, c.Key)
						answers = command.AppendValue(answers, uint32(i+1), c.Session, c.Seq, 0, value)
					} else {
						answers = command.AppendDone(answers, uint32(i+1), c.Session, c.Seq, 0)
					}
				}
			}
			b.Answers.Append(answers, nil)
		})
		if allocs != 0 || b.kinds.Read.Acknowledged < 500 {
			t.Errorf("%s: %v allocations per iteration, with %d reads in all", mode, allocs, b.kinds.Read.Acknowledged)
		}
	}
}

// Writes move at the election and only then, unless the new leader refuses them. Index reads wait until it serves.
func TestWritesMoveToALeaderBeforeItServes(t *testing.T) {
	for _, refusesAtFirst := range []bool{false, true} {
		b := newReader(t, Options{Sessions: 20, Mix: halfReads, ReadMode: smr.ReadIndex})
		b.turn(0)
		gets := lists.Count(b.expect(1, 20), func(c command.Command) bool { return c.Op == command.Get })
		b.say(command.Answer{Status: command.Elected, From: 2, Term: 2})
		b.turn(10)
		if early := b.expect(2, 20-gets); slices.ContainsFunc(early, func(c command.Command) bool { return c.Op == command.Get }) {
			t.Fatalf("a Get has reached a leader that does not serve yet: %+v", early)
		}
		want := gets
		if refusesAtFirst {
			b.say(command.Answer{Status: command.NotLeader, From: 2})
			want = 20
		}
		b.serving(2, 2)
		b.turn(20)
		b.turn(100)
		b.expect(2, want)
	}
}
