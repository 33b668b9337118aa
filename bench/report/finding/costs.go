package finding

import (
	"slices"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/internal/harm"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// costsDiffer is the ratio from which two costs per command count as different.
const costsDiffer = 1.2

// freeCosts returns the caveats for simulated sides that differ in a cost that takes no time in their model. CPU
// time and bandwidth matter only if they could have been the bottleneck of some side.
func freeCosts(configs []config.Config, sides []result.Side) (out []Caveat) {
	some := func(is func(config.Config) bool) bool { return slices.ContainsFunc(configs, is) }
	sides = lists.Filter(sides, func(s result.Side) bool { return s.Good > 0 && !s.Hides(result.AspectInternals) })

	limits := lists.Map(lists.Pointers(sides), (*result.Side).Limit)
	if !slices.ContainsFunc(limits, func(b *result.Bottleneck) bool { return b == nil || !b.WhileServing().Saturated }) {
		return out
	}
	hasGroups := some(func(c config.Config) bool { return c.Groups > 1 })
	messages := spread(sides, perCommand("messages"))
	if hasGroups { // Idle groups cost only heartbeats.
		messages = spread(sides, func(values map[string]float64) float64 {
			return perCommand("messages")(values) + values["heartbeats/commit"]
		})
	}
	entries := spread(sides, func(values map[string]float64) float64 { return values["commands/entry"] })
	loadsDiffer := differIn(configs, "rate") || differIn(configs, "clients") || differIn(configs, "inflight")
	// Readers take the throughput of a closed loop for a capacity, which always depends on CPU time.
	workMatters := some(isClosedLoop) || slices.ContainsFunc(sides, workCouldShow)
	worksDiffer := max(messages, entries) >= costsDiffer && workMatters || loadsDiffer
	timesWork := some(func(c config.Config) bool { return c.Cost != "" })
	switch {
	case hasGroups && (worksDiffer || differIn(configs, "groups")):
		out = append(out, Caveat{Kind: FreeGroupWork})
	case worksDiffer && !timesWork:
		out = append(out, Caveat{Kind: FreeWork})
	}

	// A cost model limits the interfaces, but not the links between regions. If the bytes differ only as the
	// messages do, the caveat about CPU time covers them.
	timesBytes := some(func(c config.Config) bool { return c.Bandwidth > 0 || c.InterfaceRate() > 0 && c.Topology == "" })
	if bytes := spread(sides, perCommand("wire_bytes")); !timesBytes && bytes >= costsDiffer*messages {
		out = append(out, Caveat{Kind: FreeBandwidth})
	}
	return out
}

// workCouldShow reports whether CPU time could noticeably change the figures of a side, if it were simulated.
func workCouldShow(side result.Side) bool {
	const (
		// The CPU time of a message, in nanoseconds. It is about that of one system call on each end.
		messageTime = 5e3
		// A smaller share of one CPU causes no queue, and a smaller share of a response time is no noticeable change.
		negligible = harm.NoticeableFactor - 1
	)
	return slices.ContainsFunc(side.Samples, func(s result.Sample) bool {
		work := messageTime * (1 + perCommand("messages")(s.Values)) // with the client's request
		busy := work * s.Values["throughput"] / 1e9
		return s.Status == result.Good && (busy > negligible || work > negligible*s.Values["response.p50"])
	})
}

// perCommand returns a function that reads a cost per acknowledged command from the values of a sample.
func perCommand(cost string) func(map[string]float64) float64 {
	return func(values map[string]float64) float64 {
		if v, hasReads := values[cost+"/op"]; hasReads {
			return v
		}
		return values[cost+"/commit"]
	}
}

// spread returns the ratio of the highest to the lowest median that the sides have for a figure. It is 1 if all
// are equal, and infinite if only some are 0.
func spread(sides []result.Side, of func(values map[string]float64) float64) float64 {
	var medians []float64
	for _, side := range sides {
		good := lists.Filter(side.Samples, func(s result.Sample) bool { return s.Status == result.Good })
		if len(good) > 0 {
			medians = append(medians, stat.Summarize(lists.Map(good, func(s result.Sample) float64 { return of(s.Values) })).Median)
		}
	}
	if len(medians) == 0 || slices.Max(medians) == 0 {
		return 1
	}
	return slices.Max(medians) / slices.Min(medians)
}

// hiddenByLightLoad returns a caveat if the sides differ in a setting for capacity, but all have about the same
// figures, because a closed loop or the default rate across regions is too light a load.
func hiddenByLightLoad(configs []config.Config, sides []result.Side) []Caveat {
	const alike = 1.05
	setting := lists.Find(config.CapacitySettings, func(name string) bool { return differIn(configs, name) })
	if setting == nil {
		return nil
	}
	load, metric := result.ResourceClients, "throughput"
	if c := &configs[0]; c.Topology != "" && c.Rate == float64(config.RegionalRate) && len(c.Faults) == 0 {
		load, metric = result.ResourceRate, "response.mean"
	}
	limitedByLoad := func(s result.Side) bool { return s.Limit().WhileServing().Is(load) }
	figure := func(values map[string]float64) float64 { return values[metric] }
	if lists.Count(sides, limitedByLoad) < len(sides) || spread(sides, figure) > alike {
		return nil
	}
	return []Caveat{{Kind: HiddenByLightLoad, Setting: *setting}}
}
