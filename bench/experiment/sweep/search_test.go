package sweep

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"testing"
)

// trial looks for the highest value with met(value).
func trial(kind Kind, from, to, precision float64, met func(float64) bool) (*search, outcome, error) {
	s := &search{kind: kind, from: from, to: to, precision: precision}
	s.meets = func(v Value) (bool, error) { return met(v.Number), nil }
	o, err := s.run()
	return s, o, err
}

// TestSearch: the bounds hold the true limit between them, as close as was asked for.
func TestSearch(t *testing.T) {
	for _, k := range []struct {
		kind            Kind
		from, to        float64
		precision, true float64
	}{
		{Rate, 1000, 1e6, .02, 123_456}, {Rate, 1000, 1e6, .001, 999}, {Rate, 1000, 1e6, .05, 999_999}, {Rate, 1, 1e9, .01, math.Pi},
		{Duration, 1e5, 1e7, .02, 1.5e6}, {Duration, 0, 1e9, .01, 123e6}, {Share, 0, .5, .02, .123},
		{Whole, 1, 4096, .02, 77.5}, {Whole, 1, 4096, .5, 1.5}, {Whole, 0, 10, .02, 3.5}, {Size, 64, 1 << 20, .02, 70_000},
		{Factor, 1, 20, .001, 3.4712}, {Factor, .1, 20, .02, .25}, {ByteRate, 8e6, 8e9, .02, 1e9},
	} {
		s, o, err := trial(k.kind, k.from, k.to, k.precision, func(v float64) bool { return v <= k.true })
		if err != nil || s.doubts() != "" {
			t.Fatalf("%+v: %v, %s", k, err, s.doubts())
		}
		lo, hi := o.best.Number, o.above.Number
		switch {
		case k.true < k.from:
			if o.best.Text != "" || o.above.Number != k.from {
				t.Errorf("%+v: %v", k, o)
			}
			continue
		case lo > k.true || hi <= k.true:
			t.Errorf("%+v: between %s and %s", k, o.best.Text, o.above.Text)
		}
		near := hi/lo <= 1+k.precision
		if k.from == 0 {
			near = hi-lo <= k.precision*(k.to-k.from)
		}
		if !near && !(k.kind == Whole && hi-lo == 1) {
			t.Errorf("%+v: %s and %s are too far apart", k, o.best.Text, o.above.Text)
		}
		if len(s.tried) > 40 {
			t.Errorf("%+v: %d tries", k, len(s.tried))
		}
	}
}

// TestSearchForTheLowestValue checks that the bounds of a descending search enclose the true limit.
func TestSearchForTheLowestValue(t *testing.T) {
	for _, k := range []struct {
		kind              Kind
		lowest, highest   float64
		precision, enough float64
	}{
		{Rate, 1000, 1e6, .02, 123_456}, {Rate, 1000, 1e6, .05, 1001}, {Rate, 1, 1e9, .001, math.Pi},
		{Duration, 1e5, 1e7, .02, 1.5e6}, {Duration, 0, 1e9, .01, 123e6}, {Share, 0, .5, .02, .123},
		{Whole, 1, 4096, .02, 77.5}, {Whole, 1, 4096, .5, 1.5}, {Whole, 0, 10, .02, 3.5}, {Size, 64, 1 << 20, .02, 70_000},
		{Bandwidth, 5e6, 2e8, .02, 1.97e7}, {ByteRate, 8e6, 8e9, .02, 1e9}, {Timeouts, 6e7, 1e9, .02, 123e6},
	} {
		s, o, err := trial(k.kind, k.highest, k.lowest, k.precision, func(v float64) bool { return v >= k.enough })
		if err != nil || s.doubts() != "" || len(s.tried) > 45 {
			t.Fatalf("%+v: error %v, doubts %q, %d tries", k, err, s.doubts(), len(s.tried))
		}
		missed, met := o.above.Number, o.best.Number
		near := met/missed <= 1+k.precision || k.kind == Whole && met-missed == 1
		if k.lowest == 0 {
			near = near || met-missed <= k.precision*k.highest
		}
		if o.above.Text == "" || missed >= k.enough || met < k.enough || !near {
			t.Errorf("%+v: %q met the threshold, and %q missed it", k, o.best.Text, o.above.Text)
		}
	}
}

func TestSearchTriesTheOtherEnd(t *testing.T) {
	for _, ends := range [][2]float64{{1, 64}, {64, 1}} {
		start, end := ends[0], ends[1]
		_, o, _ := trial(Whole, start, end, .02, func(v float64) bool { return v != start })
		if o.best.Number != end || o.above.Text != "" {
			t.Errorf("from %g to %g: got %+v, want the end of the range", start, end, o)
		}
		s, o, _ := trial(Whole, start, end, .02, func(float64) bool { return false })
		if o.best.Text != "" || o.above.Number != start || len(s.tried) != 2 || s.tried[1].v.Number != end {
			t.Errorf("from %g to %g: got %+v after %+v, want a miss at both ends", start, end, o, s.tried)
		}
	}
}

func TestSearchAddsNoLoadToAnOverloadedCluster(t *testing.T) {
	s := &search{kind: Rate, from: 1000, to: 1e7, precision: .02}
	s.meets = func(Value) (bool, error) { return false, nil }
	s.hopeless = func(Value) bool { return true }
	if _, err := s.run(); err != nil || len(s.tried) != 1 {
		t.Errorf("tried %+v, with the error %v", s.tried, err)
	}
}

// An end that has had only a short run decides nothing.
func TestSearchRepeatsBothEnds(t *testing.T) {
	for _, endMeets := range []bool{false, true} {
		s, _, _ := trial(Whole, 1, 64, .02, func(v float64) bool { return v == 64 && !endMeets })
		s.meets = func(v Value) (bool, error) { return v.Number == 64 && endMeets, nil }
		s.markStale(func(Value) bool { return true })
		if err := s.narrow(); err != nil {
			t.Fatal(err)
		}
		if found := s.bounds().best.Text != ""; found != endMeets || s.tried[0].stale {
			t.Errorf("the end meets the threshold in full runs: %v, but the search has %+v", endMeets, s.tried)
		}
	}
}

func TestSearchFindsTheEnd(t *testing.T) {
	s, o, err := trial(Rate, 1000, 50_000, .02, func(float64) bool { return true })
	if err != nil || o.best.Number != 50_000 || o.above.Text != "" {
		t.Errorf("%v, %v", o, err)
	}
	if len(s.tried) != 7 { // 1k 2k ... 32k 50k
		t.Errorf("%d tries", len(s.tried))
	}
}

// TestSearchDoubts: what does well above what does not is told of.
func TestSearchDoubts(t *testing.T) {
	s, o, _ := trial(Rate, 1000, 1e6, .02, func(v float64) bool { return v < 100_000 || v >= 120_000 && v < 130_000 })
	if d := s.doubts(); !strings.Contains(d, "but 125k/s met it") && o.best.Number < 120_000 {
		t.Errorf("found %s, doubts %q", o.best.Text, d)
	}
	// The first failure lies at the end of a doubling that skipped it: the search looks
	// above its bound once more.
	s, o, _ = trial(Whole, 1, 5, .02, func(v float64) bool { return v != 4 })
	if o.best.Number != 3 || !strings.Contains(s.doubts(), "4 missed the threshold but 5 met it") {
		t.Errorf("found %s, doubts %q", o.best.Text, s.doubts())
	}
}

// TestSearchNoise: outcomes near the limit are a toss, and one in twenty anywhere is
// wrong. Bounds that were confirmed from pooled outcomes lie about the limit.
func TestSearchNoise(t *testing.T) {
	const limit = 100_000.0
	off, confirmed := 0, 0
	for seed := range uint64(200) {
		rng := rand.New(rand.NewPCG(seed, 1))
		values := map[string][]float64{} // of a latency whose limit is 1
		s := &search{kind: Rate, from: 1000, to: 1e6, precision: .05, confirm: true}
		s.meets = func(v Value) (bool, error) {
			for range 3 {
				x := v.Number / limit * math.Exp(.03*rng.NormFloat64())
				if rng.IntN(20) == 0 {
					x *= 3 // a pause of the machine
				}
				values[v.Text] = append(values[v.Text], x)
			}
			return median(values[v.Text]) <= 1, nil
		}
		o, err := s.run()
		if err != nil || o.best.Text == "" || len(s.tried) > maxTries+1 {
			t.Fatalf("seed %d: %v, %v", seed, o, err)
		}
		if o.confirmed {
			confirmed++
		}
		if o.best.Number < limit*.9 || o.best.Number > limit*1.1 {
			off++
			t.Logf("seed %d: %s, %s", seed, o.best.Text, o.above.Text)
		}
	}
	if off > 6 || confirmed < 180 {
		t.Errorf("of 200 searches %d are off by more than a tenth, %d were confirmed", off, confirmed)
	}
}

func median(all []float64) float64 {
	x := append([]float64(nil), all...)
	for i := range x {
		for j := range i {
			if x[j] > x[i] {
				x[i], x[j] = x[j], x[i]
			}
		}
	}
	return (x[(len(x)-1)/2] + x[len(x)/2]) / 2
}

// TestSearchConfirmsTheLowest: one bad moment at the lowest value is not the end.
func TestSearchConfirmsTheLowest(t *testing.T) {
	tries := map[string]int{}
	s := &search{kind: Rate, from: 1000, to: 8000, precision: .05, confirm: true}
	s.meets = func(v Value) (bool, error) {
		tries[v.Text]++
		return v.Text != "1k/s" || tries[v.Text] > 1, nil
	}
	o, err := s.run()
	if err != nil || o.best.Text != "8k/s" || !o.confirmed {
		t.Errorf("%+v, %v", o, err)
	}
}

// TestSearchThatNeverSettles ends all the same.
func TestSearchThatNeverSettles(t *testing.T) {
	n := 0
	tried := map[string]bool{}
	s := &search{kind: Rate, from: 1, to: 1e9, precision: .001, confirm: true}
	s.meets = func(v Value) (bool, error) {
		n++
		again := tried[v.Text]
		tried[v.Text] = true
		return (v.Number < 1e6) != again, nil
	}
	if o, err := s.run(); err != nil || o.confirmed || n > 5*maxTries {
		t.Errorf("%+v, %v after %d tries", o, err, n)
	}
}

func TestSearchEndsWithTheProbe(t *testing.T) {
	want := fmt.Errorf("enough")
	s := &search{kind: Rate, from: 1, to: 100, precision: .01}
	s.meets = func(v Value) (bool, error) {
		if v.Number > 10 {
			return false, want
		}
		return true, nil
	}
	if o, err := s.run(); err != want || o.best.Text != "8/s" {
		t.Errorf("%+v, %v", o, err)
	}
}

// TestSearchAboveWhatIsTooLow: an objective may ask for so much that low values miss it, too.
func TestSearchAboveWhatIsTooLow(t *testing.T) {
	for _, c := range []struct {
		from, to    float64 // what meets it
		best, above float64
	}{
		{10_000, 100_000, 100_000, 102_000}, {50_000, 60_000, 60_000, 61_200}, {500, 2e6, 1e6, 0}, {2e6, 3e6, 0, 0}, {70_000, 60_000, 0, 60_000},
	} {
		s := &search{kind: Rate, from: 1000, to: 1e6, precision: .02}
		s.meets = func(v Value) (bool, error) { return v.Number >= c.from && v.Number <= c.to, nil }
		s.low = func(v Value) bool { return v.Number < c.from && v.Number <= c.to }
		o, err := s.run()
		near := func(got, want float64) bool { return got >= want*.97 && got <= want*1.03 }
		if err != nil || !near(o.best.Number, c.best) || !near(o.above.Number, c.above) {
			t.Errorf("%+v: found %s, above %s, %v", c, o.best.Text, o.above.Text, err)
		}
	}
}

// A disk's bandwidth is given in bytes, and still matches the text in bits that older sweeps have.
func TestByteRate(t *testing.T) {
	v, err := ByteRate.Parse("16Mbit/s")
	if err != nil || v.Text != "2MB/s" || !sameValue(v.Text, "16Mbit/s") || sameValue(v.Text, "2Mbit/s") {
		t.Errorf("got %+v, %v", v, err)
	}
}
