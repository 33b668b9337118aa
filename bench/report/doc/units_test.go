package doc

import (
	"math"
	"strings"
	"testing"
)

// TestAlike: two values that differ look different, and have the same unit.
func TestAlike(t *testing.T) {
	for _, c := range []struct {
		unit   Unit
		a, b   float64
		wa, wb string
	}{
		{One, 4, 5, "4", "5"}, {One, 0, 7, "0", "7"}, {One, 12_000, 12_345, "12,000", "12,345"},
		{One, 4.001, 4.002, "4.001", "4.002"}, {One, 0.0000012, 0.0000013, "0.000001200", "0.000001300"},
		{Nanoseconds, 2_270_000, 2_270_100, "2.2700ms", "2.2701ms"}, {Nanoseconds, 900_000, 1_100_000, "0.900ms", "1.10ms"},
		{PerSecond, 33_536, 33_536.5, "33,536.0/s", "33,536.5/s"}, {Bytes, 600, 600, "600B", "600B"},
		{Nanoseconds, 116_400_000, 116_400_000.00000001, "116ms", "116ms"},
	} {
		if a, b := c.unit.Alike(c.a, c.b); a != c.wa || b != c.wb {
			t.Errorf("%g and %g in %s: %s, %s; want %s, %s", c.a, c.b, c.unit, a, b, c.wa, c.wb)
		}
	}
}

// TestChange: a relative change has the digits that it is worth.
func TestChange(t *testing.T) {
	for x, want := range map[float64]string{0: "0%", -1e-12: "0%", 0.123: "+12.3%", -0.004: "-0.40%", -0.014: "-1.4%", 0.00042: "+0.042%", 21.5: "+2,150%", -1: "-100%"} {
		if got := Change.Format(x); got != want {
			t.Errorf("%g: %s, want %s", x, got, want)
		}
	}
}

func TestFraction(t *testing.T) {
	for share, want := range map[float64]string{
		0: "0%", 0.000475: "0.0475%", 0.07493: "7.49%", 0.5: "50%", 0.99899: "99.89%", 0.9999951: "99.99951%", 1: "100%",
	} {
		if got := Fraction.Format(share); got != want {
			t.Errorf("%v: %s, want %s", share, got, want)
		}
	}
}

// TestQuantile: shares have the digits that tell them from none and from all.
func TestQuantile(t *testing.T) {
	for q, want := range map[float64]string{
		0: "0%", 1: "100%", .5: "50%", .1: "10%", .9: "90%", .99: "99%", .999: "99.9%", .9953584: "99.54%", .9735418: "97.4%", .999954: "99.9954%", .000123: "0.012%", .123: "12%",
	} {
		if got := Quantile.Format(q); got != want {
			t.Errorf("%v: %s, want %s", q, got, want)
		}
	}
}

// TestNumber: three significant digits, and all digits of the whole part.
func TestNumber(t *testing.T) {
	for x, want := range map[float64]string{
		0: "0", 1: "1.00", 4.0213: "4.02", 9.999: "10.0", 99.96: "100", 33.333: "33.3", 240: "240", 2112: "2,112",
		1234567: "1,234,567", 0.00412: "0.00412", 0.5: "0.500", 0.99999: "1.00", 0.0000003: "<0.0001", 0.0001: "0.000100",
	} {
		if got := Number(x); got != want {
			t.Errorf("%v: %q, want %q", x, got, want)
		}
	}
}

// TestRatio: three digits after the point where a ratio is about one, and more where these would hide a
// change.
func TestRatio(t *testing.T) {
	for x, want := range map[float64]string{1: "1.000", 1.0123: "1.012", .99998: "0.99998", 1.0004: "1.0004", 1.0000001: "1.000", .5: "0.500", 9.9996: "10.0", .0123: "0.0123", 1234: "1,234", math.Inf(1): "-"} {
		if got := Ratio.Format(x); got != want {
			t.Errorf("%g: %s, want %s", x, got, want)
		}
	}
}

// TestTimes: columns of times have one unit if that shows all of them well, else one each.
func TestTimes(t *testing.T) {
	for _, c := range []struct {
		ns   []float64 // two columns, row by row
		want string
	}{
		{[]float64{120e3, 1.6e6}, "0.120ms 1.60ms"}, {[]float64{526e3, 92e6}, "0.526ms 92.0ms"}, {[]float64{9e3, 241e6}, "9.00µs 241ms"},
		{[]float64{0, 50e6, 3e9, 1e9}, "0 50.0ms 3,000ms 1,000ms"}, {[]float64{900, 50e6, 1e3, 20e6}, "0.900µs 50.0ms 1.00µs 20.0ms"},
		{[]float64{8e3, 4.62e6, 4.231e6, 5e6}, "8.00µs 4.62ms 4.23ms 5.00ms"},
	} {
		table := Table{Columns: make([]Column, 2)}
		for i := 0; i < len(c.ns); i += 2 {
			table.Rows = append(table.Rows, []Cell{{Value: c.ns[i], Unit: Nanoseconds}, {Value: c.ns[i+1], Unit: Nanoseconds}})
		}
		var got []string
		for _, row := range table.TextsInSharedUnits() {
			got = append(got, row...)
		}
		if text := strings.Join(got, " "); text != c.want {
			t.Errorf("%v: %s, want %s", c.ns, text, c.want)
		}
	}
	if got := PlusMinus(1e6, 2e5); got != "1ms ±0.2ms" {
		t.Error(got)
	}
}

// TestSmallIsNotNone: what is little but not nothing does not read as 0.
func TestSmallIsNotNone(t *testing.T) {
	for ns, want := range map[int64]string{0: "0.00s", 2_500e6: "2.50s", 50e6: "0.05s", 12.34e6: "0.012s", 4e6: "0.0040s", 2_163e6: "2.16s", 1: "0.0000000010s"} {
		if got := Seconds(ns); got != want {
			t.Errorf("%d ns: %s, want %s", ns, got, want)
		}
	}
	for rate, want := range map[float64]string{0: "0/s", 1. / 60: "0.0167/s", 0.4: "0.400/s", 12.6: "12.6/s", 777_123.4: "777,100/s", 9_999.6: "10,000/s", 10_004: "10,000/s"} {
		if got := PerSecond.Format(FourDigits(rate)); got != want {
			t.Errorf("%g a second: %s, want %s", rate, got, want)
		}
	}
}

func TestClean(t *testing.T) {
	for s, want := range map[string]string{
		"plain n1": "plain n1", "\x1b[31m": `\x1b[31m`, "a\nb\r\tc": `a\nb\r\tc`, "\u202eabc": `\u202eabc`, "\xff": `\xff`, "\u0085": `\u0085`, "µs ok": "µs ok",
	} {
		if got := Clean(s); got != want {
			t.Errorf("%q: %q, want %q", s, got, want)
		}
	}
}

// TestBetween: each end of a range has the unit that it would have on its own.
func TestBetween(t *testing.T) {
	for _, c := range []struct {
		low, high float64
		want      string
	}{{1.08e6, 9.46e6, "1.08-9.46ms"}, {804e3, 7.52e6, "804µs-7.52ms"}, {20e3, 1.5e6, "20.0µs-1.50ms"}, {0, 3e6, "0-3.00ms"}} {
		if got := Nanoseconds.Between(c.low, c.high); got != c.want {
			t.Errorf("%v to %v: %s, want %s", c.low, c.high, got, c.want)
		}
	}
}

func TestTimesOnPagesDoNotDependOnTheirTable(t *testing.T) {
	table := Table{Columns: make([]Column, 2), Rows: [][]Cell{{{Value: 95_300, Unit: Nanoseconds}, {Value: 92e6, Unit: Nanoseconds}}}}
	if got := strings.Join(table.Texts()[0], " "); got != "95.3µs 92.0ms" {
		t.Error(got)
	}
}

func TestFactText(t *testing.T) {
	f := Fact{Items: []string{"lower bounds:", "clock 1ns", "sync 2ms"}}
	if got := f.Text(); got != "lower bounds: clock 1ns; sync 2ms" {
		t.Error(got)
	}
}
