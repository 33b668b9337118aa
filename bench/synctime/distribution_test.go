package synctime

import (
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/smr"
)

const ms = time.Millisecond

func mustParse(t *testing.T, text string) *Distribution {
	t.Helper()
	d, err := Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	return d
}

func TestStatistics(t *testing.T) {
	for _, c := range []struct {
		text      string
		p75, mean time.Duration
		above4ms  float64
	}{
		{"0s", 0, 0, 0},
		{"4ms", 4 * ms, 4 * ms, 0},
		{"1ms-5ms", 4 * ms, 3 * ms, .25},
		{"p50=2ms p100=10ms", 6 * ms, 4 * ms, .375},
		{"p0=1ms p50=3ms", 3 * ms, 5 * ms / 2, .5},
		{"p0=0s p50=2ms p50=8ms p100=10ms", 9 * ms, 5 * ms, .5},
	} {
		d := mustParse(t, c.text)
		if d.String() != c.text || d.Percentile(75) != c.p75 || d.Mean() != c.mean || d.ShareAbove(4*ms) != c.above4ms {
			t.Errorf("%+v: got %v, %v, %v and %v", c, d, d.Percentile(75), d.Mean(), d.ShareAbove(4*ms))
		}
		const draws = 20_000
		stream, sum := d.Stream(1, 1), 0.0
		for range draws {
			sum += float64(stream.Next())
		}
		if mean := float64(c.mean); math.Abs(sum/draws-mean) > .02*mean {
			t.Errorf("%s: the draws have a mean of %g ns", c.text, sum/draws)
		}
	}
}

// The figures of saved runs depend on these draws, on every platform.
func TestStreamsAreStable(t *testing.T) {
	d := mustParse(t, "p0=1ms p33.3=2ms p100=1s")
	first := d.Stream(42, 1)
	got := []smr.Time{first.Next(), first.Next(), d.Stream(42, 2).Next(), d.Stream(43, 1).Next()}
	if want := []smr.Time{1723804, 97770247, 282781686, 642920472}; !slices.Equal(got, want) {
		t.Errorf("drew %d, want %d", got, want)
	}
	if allocs := testing.AllocsPerRun(10, func() { first.Next() }); allocs != 0 {
		t.Errorf("a draw allocates %g times", allocs)
	}
}

func TestParseErrors(t *testing.T) {
	for text, want := range map[string]string{
		"5ms-1ms":         "lower end",
		"p50=2":           "needs a unit",
		"median=2ms":      "such as p99=8ms",
		"p999=2ms":        "from p0 to p100",
		"pNaN=2ms":        "from p0 to p100",
		"p50=2ms p99=1ms": "must increase",
		"p99=2ms p50=3ms": "must increase",
	} {
		if _, err := Parse(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", text, err, want)
		}
	}
}
