package workload

import (
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/internal/encoding/command"
)

func TestParseSizes(t *testing.T) {
	for text, want := range map[string]string{
		"1024B":                     "1KiB",
		"100B – 4kib":               "100B-4KiB",
		"50KiB=5%, 200B=95%":        "200B=95%,50KiB=5%",
		"200B=19,50KiB=1":           "200B=95%,50KiB=5%",
		"200B=0.95,50KiB=0.05":      "200B=95%,50KiB=5%",
		"0=1,1B=1,2B=1":             "0B=33.3334%,1B=33.3333%,2B=33.3333%",
		"200B=100%,1MiB=0%":         "200B",
		"1B-9B=99.9%,9B-1MiB=00.1%": "1B-9B=99.9%,9B-1MiB=0.1%",
	} {
		if got, err := ParseSizes(text); err != nil || got.String() != want {
			t.Errorf("%s gives %v (error: %v), want %s", text, got, err, want)
		}
	}
	for text, want := range map[string]string{
		"200B,50KiB":                "has no weight",
		"200B=95%,50KiB=4%":         "add up to 99%",
		"200B=95%,50KiB=5":          "only some weights",
		"200B=0,1KiB=0":             "all weights are 0",
		"200B=-1,1KiB=2":            "cannot be negative",
		"1KiB=1,1024B=1":            "given twice",
		"1B-9B=1,5B=1":              "overlaps",
		"1B=1,2B=9999999":           "too small",
		"4KiB-100B":                 "as in 100B-4KiB",
		"100B..4KiB":                "as in 100B-4KiB",
		"100-400B":                  "needs a unit",
		"-1B":                       "cannot be negative",
		strings.Repeat("1B=1,", 16): "limit of 16",
	} {
		if _, err := ParseSizes(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s gives the error %v, want %q", text, err, want)
		}
	}
}

// TestDamagedSizes checks that any accepted text gives a valid distribution that survives formatting.
func TestDamagedSizes(t *testing.T) {
	const alphabet = "0123456789.,=-% BK"
	rng := rand.New(rand.NewPCG(1, 0))
	accepted := 0
	for i := range 5000 {
		text := []byte([]string{"16B=30,100B-4KB=7.5,900KB=11", "200B=95%,50KB=5%"}[i%2])
		for range 1 + rng.IntN(3) {
			text[rng.IntN(len(text))] = alphabet[rng.IntN(len(alphabet))]
		}
		sizes, err := ParseSizes(string(text))
		if err != nil {
			continue
		}
		accepted++
		if again, _ := ParseSizes(sizes.String()); !slices.Equal(again, sizes) || !sizes.Within(sizes.Largest()) {
			t.Fatalf("%q gives %#v, and its canonical text gives %#v", text, sizes, again)
		}
	}
	if accepted < 100 {
		t.Errorf("only %d texts were accepted", accepted)
	}
}

func TestSplitSizes(t *testing.T) {
	want := []string{"1B", "1B=99.9%,2B=0.1%", "1B=50%,2B=50%", "1B-2B", "1B=200,2B=1", "3B"}
	if got := SplitSizes(strings.Join(want, ",")); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// TestSizesFollowTheirWeights draws for one session and for many. The sizes of neighbouring commands and of
// neighbouring seeds must be independent.
func TestSizesFollowTheirWeights(t *testing.T) {
	const n = 200_000
	sizes, _ := ParseSizes("1B-3B=90%,9B=10%")
	near := func(what string, count int, share float64) {
		if math.Abs(float64(count)-n*share) > 4*math.Sqrt(n*share) {
			t.Errorf("%s: %d of %d commands, want a share of %g", what, count, n, share)
		}
	}
	for _, sessions := range []int{1, 1024} {
		var counts [10]int
		var previous, consecutive, inBothSeeds int
		for i := range n {
			id := command.ID(uint32(i%sessions), uint64(i/sessions))
			size, class := sizes.Draw(1, id)
			_, other := sizes.Draw(2, id)
			counts[size]++
			consecutive += class * previous
			inBothSeeds += class * other
			previous = class
		}
		for size, share := range [10]float64{1: .3, 2: .3, 3: .3, 9: .1} {
			near(Size(size).String(), counts[size], share)
		}
		near("large twice in a row", consecutive, .01)
		near("large with both seeds", inBothSeeds, .01)
	}
	if mean := sizes.MeanOr(0); mean != 2.7 {
		t.Errorf("the mean is %g, want 2.7", mean)
	}
}
