package runreport

import (
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/store"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
)

// The spread is computed from at least minEarlier and at most maxEarlier runs. Older runs would add
// rare outliers and results of older builds.
const (
	minEarlier = 5
	maxEarlier = 20
)

// spread returns the range of results of earlier live runs, because a single run cannot show its own noise. Only runs
// on the same machine with the same configuration, apart from the seed, are used. It returns nil if there are too few.
func spread(f *RunFile) doc.Facts {
	var items []string
	for _, r := range lists.Pointers(f.Runs) {
		if r.Network == config.NetworkSim || r.Error != "" || slices.ContainsFunc(f.Runs, func(o result.Run) bool { return o.Protocol == r.Protocol && o.Seed != r.Seed }) {
			continue
		}
		like := matchingRuns(f.File, r.Protocol, f.Earlier)
		if len(like) < minEarlier {
			continue
		}
		rates := lists.Map(like, func(h store.Head) float64 { return doc.FourDigits(h.Throughput) })
		text := fmt.Sprintf("in the last %d runs of this configuration on this machine, throughput was %s", len(like), doc.PerSecond.Between(slices.Min(rates), slices.Max(rates)))
		if !slices.ContainsFunc(like, func(h store.Head) bool { return h.P99 == nil || h.P99AtLeast }) {
			tails := lists.Map(like, func(h store.Head) float64 { return float64(*h.P99) })
			text += " and response.p99 was " + doc.Nanoseconds.Between(slices.Min(tails), slices.Max(tails))
		}
		if len(f.Runs) > 1 {
			text = r.Protocol + ": " + text
		}
		items = append(items, text)
	}
	return doc.Labeled("Spread", items...)
}

// matchingRuns returns the latest correct runs of a protocol that have the configuration and machine of f.
func matchingRuns(f *result.File, protocol string, earlier []store.Entry) (out []store.Head) {
	identity := func(saved config.Saved) string {
		c := saved.Value()
		c.Seed = 0
		return c.Fingerprint(protocol)
	}
	own := identity(f.Config)
	for _, e := range lists.Pointers(earlier) {
		if e.Kind != store.Run || len(store.Unlike(&e.Environment, &f.Environment)) > 0 || values.RedefinedInGeneral(e.Environment.Definitions, "throughput") || identity(e.Config) != own {
			continue
		}
		for _, h := range e.Runs {
			if h.Protocol == protocol && h.IsCorrect() {
				out = append(out, h)
			}
		}
	}
	return out[max(0, len(out)-maxEarlier):]
}
