package measure

import (
	"math/rand/v2"
	"reflect"
	"sync"
	"testing"

	"github.com/consbench/consbench/bench/smr"
)

func TestSeries(t *testing.T) {
	series := NewSeries(950*ms, 100*ms)
	a, b := series.Worker(), series.Worker()
	a.acknowledged(-5*ms, ms, 7) // warm-up
	a.acknowledged(0, 2*ms, 3)
	a.acknowledged(99*ms, 2*ms, 1)
	b.acknowledged(50*ms, 4*ms, 1)
	a.acknowledged(100*ms, 3*ms, 2)
	b.acknowledged(949*ms, 5*ms, 1)
	a.acknowledged(950*ms, 5*ms, 9) // after the period
	rows := series.Rows(950 * ms)
	if len(rows) != 10 {
		t.Fatalf("%d rows", len(rows))
	}
	longest := map[int]int64{0: int64(4 * ms), 1: int64(3 * ms), 9: int64(5 * ms)}
	for i, row := range rows {
		want := map[int]uint64{0: 5, 1: 2, 9: 1}[i]
		if row.T != smr.Time(i)*100*ms || row.Acknowledged != want || row.P50 != nil || row.P99 != nil || (row.Max == nil) != (want == 0) || want > 0 && *row.Max != longest[i] {
			t.Errorf("row %d: %+v", i, row)
		}
	}
	if series.Late() != 0 {
		t.Errorf("%d late", series.Late())
	}
}

// An interval has a quantile where ten values lie beyond it.
func TestSeriesOfFew(t *testing.T) {
	for n, known := range map[int][2]bool{19: {}, 20: {true}, 999: {true}, 1000: {true, true}} {
		series := NewSeries(100*ms, 100*ms)
		w := series.Worker()
		w.acknowledged(ms, 2*ms, n-10)
		w.acknowledged(2*ms, 4*ms, 10)
		row := series.Rows(100 * ms)[0]
		if got := [2]bool{row.P50 != nil, row.P99 != nil}; got != known {
			t.Errorf("%d values: p50 and p99 are known: %v, want %v", n, got, known)
		}
		if known[1] && (*row.P99 < int64(2*ms) || *row.P99 > int64(2002*us)) {
			t.Errorf("p99 is %d", *row.P99)
		}
	}
}

func TestSeriesCutShort(t *testing.T) {
	series := NewSeries(10*s, 100*ms)
	w := series.Worker()
	w.acknowledged(10*ms, ms, 1)
	w.acknowledged(310*ms, ms, 2)
	rows := series.Rows(320 * ms)
	if len(rows) != 4 || rows[0].Acknowledged != 1 || rows[3].Acknowledged != 2 {
		t.Errorf("%+v", rows)
	}
	if len(NewSeries(s, 100*ms).Rows(0)) != 0 {
		t.Error("a run that did not begin has rows")
	}
}

// However far one worker lags, every acknowledgement is in its row.
func TestSeriesCountsEverything(t *testing.T) {
	const seed = 2
	r := rand.New(rand.NewPCG(seed, 0))
	for range 20 {
		series := NewSeries(10*s, 100*ms)
		workers := []*SeriesWorker{series.Worker(), series.Worker(), series.Worker()}
		now := make([]smr.Time, 3)
		want := make([]uint64, 100)
		for range 5000 {
			i := r.IntN(3)
			now[i] += smr.Time(r.Int64N(int64(20 * ms)))
			if r.IntN(50) == 0 {
				now[i] += 3 * s
			}
			n := 1 + r.IntN(5)
			workers[i].acknowledged(now[i], ms, n)
			if now[i] < 10*s {
				want[now[i]/(100*ms)] += uint64(n)
			}
		}
		var late uint64
		for i, row := range series.Rows(10 * s) {
			if row.Acknowledged != want[i] {
				t.Fatalf("seed %d: row %d has %d, want %d", seed, i, row.Acknowledged, want[i])
			}
			if row.Acknowledged > 0 && row.Max == nil {
				late += row.Acknowledged
			}
		}
		if late > series.Late() {
			t.Fatalf("seed %d: %d have no quantiles, %d are known to be late", seed, late, series.Late())
		}
	}
}

// TestRelayedSeries: a series whose workers are elsewhere is the one that they would have made here.
func TestRelayedSeries(t *testing.T) {
	here, total := NewSeries(10*s, 100*ms), NewSeries(10*s, 100*ms)
	var relays []*Series
	var workers []*SeriesWorker
	for range 2 {
		relay := NewSeries(10*s, 100*ms)
		relay.Relay(func(i int, h *Histogram) {
			if err := total.Add(i, h.AppendSparse(nil)); err != nil {
				t.Error(err)
			}
		})
		relays, workers = append(relays, relay), append(workers, relay.Worker(), relay.Worker(), here.Worker(), here.Worker())
	}
	r := rand.New(rand.NewPCG(3, 0))
	for now := smr.Time(0); now < 10*s; now += smr.Time(r.Int64N(int64(5 * ms))) {
		i, latency := r.IntN(2), smr.Time(r.Int64N(int64(s)))
		workers[4*i].acknowledged(now, latency, 3)
		workers[4*i+2].acknowledged(now, latency, 3)
		for _, w := range workers {
			w.Advance(now)
		}
	}
	for _, relay := range relays {
		relay.Rows(10 * s)
	}
	if got, want := total.Rows(10*s), here.Rows(10*s); !reflect.DeepEqual(got, want) || total.Late() != 0 {
		t.Errorf("%d late, %d rows, want %d", total.Late(), len(got), len(want))
	}
	if total.Add(100, nil) == nil || total.Add(0, []byte{1}) == nil {
		t.Error("what no series has was added")
	}
}

func TestSeriesOfConcurrentWorkers(t *testing.T) {
	series := NewSeries(s, 10*ms)
	var wg sync.WaitGroup
	for range 4 {
		w := series.Worker()
		wg.Go(func() {
			for now := smr.Time(0); now < s; now += ms {
				w.acknowledged(now, ms, 1)
			}
		})
	}
	wg.Wait()
	for i, row := range series.Rows(s) {
		if row.Acknowledged != 40 {
			t.Errorf("row %d has %d", i, row.Acknowledged)
		}
	}
}

func TestHotPathAllocatesNothing(t *testing.T) {
	series := NewSeries(1000*s, 100*ms)
	w, idle := series.Worker(), series.Worker()
	a := NewAvailability()
	h := NewHistogram()
	var now smr.Time
	step := func() {
		now += 7 * ms
		w.acknowledged(now, ms, 3)
		idle.Advance(now)
		a.Asking(now, true)
		a.Acknowledged(now + ms)
		a.Asking(now+ms, false)
		h.RecordN(ms, 2)
	}
	for range 100 {
		step()
	}
	if n := testing.AllocsPerRun(20_000, step); n != 0 {
		t.Errorf("%v allocations a turn", n)
	}
}

// acknowledged records n commands with the same latency, in a period that begins at one second.
func (w *SeriesWorker) acknowledged(now, latency smr.Time, n int) {
	w.Acknowledged(s, s+now, []Batch{{s + now - latency, n}})
}
