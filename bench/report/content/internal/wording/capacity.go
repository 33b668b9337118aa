package wording

import (
	"fmt"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/cost"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/workload"
)

// WrongBound replaces the ratio of a figure to a bound that it has passed.
const WrongBound = "that bound was mismeasured or does not apply"

// Peak is a protocol, a side or a point whose clients --clients max chose.
type Peak struct {
	Limited
	Search *result.Capacity
	Style  doc.Style

	// Throughputs and Responses hold the throughput and the mean response time of each valid run after the search.
	Throughputs, Responses []float64
}

// isMeasured reports whether the runs after the search show the peak. With faults or a cold start, only the probes do.
func (p Peak) isMeasured() bool {
	return len(p.Config.Faults) == 0 && !p.Config.Cold && len(p.Responses) > 0
}

// isUncertain reports whether the runs after the search were too short to show a peak that can be sustained.
func (p Peak) isUncertain() bool { return p.isMeasured() && p.Search.Need.IsUnmet(p.Config.Duration) }

// needCauses completes the clause "the measurement was too short".
var needCauses = map[result.NeedCause]string{
	result.NeedSizes:      " to include enough large commands",
	result.NeedSnapshots:  " to include enough snapshots",
	result.NeedDatabase:   " to include enough commits of the database",
	result.NeedSyncs:      " to include enough slow syncs",
	result.NeedRounds:     " for each client to get enough responses",
	result.NeedCongestion: " for TCP's congestion control to settle",
	result.NeedVariation:  " for a throughput that varies so much",
}

// WhyUncertain returns a clause that says why a throughput is uncertain, and which flags measure it better.
func WhyUncertain(need result.Need) string {
	flag := doc.Keep("-d " + workload.FormatDuration(need.Duration))
	switch need.Cause {
	case result.NeedSeeds:
		return "it depends on the seed; try several seeds with " + flag
	case result.NeedConfirmation:
		return "a much longer run did not confirm it; use " + flag
	}
	return "the measurement was too short" + needCauses[need.Cause] + "; use " + flag
}

// unsteadyShare is the share of its probe's throughput below which a peak is doubtful. The noise of a quiet machine
// rarely explains such a difference.
const unsteadyShare = 0.8

// Range returns the lowest and the highest throughput of the runs after the search, the chosen probe and the best probe.
func (p Peak) Range() (low, high float64) {
	best := lists.MaxOf(p.Search.Probes, func(probe result.CapacityProbe) float64 { return probe.Throughput })
	seen := append([]float64{p.Search.Chosen().Throughput, best}, p.Throughputs...)
	return slices.Min(seen), slices.Max(seen)
}

// Varies reports whether [Peak.Range] is too wide for one figure. That is true of every unsteady peak.
func (p Peak) Varies() bool {
	low, high := p.Range()
	return low < unsteadyShare*high
}

// Peaks holds the peaks of a report. Its methods return empty blocks if there are none.
type Peaks []Peak

// PeaksOf returns the peaks of the sides that had a search. name names a side by its index.
func PeaksOf(sides []result.Side, name func(int) string) (all Peaks) {
	for i, s := range lists.Pointers(sides) {
		if s.Capacity.Chosen() == nil || s.Good == 0 {
			continue
		}
		cfg := s.Config.Value()
		p := Peak{Limited: Limited{Name: name(i), Config: &cfg, Limit: s.Limit()}, Search: s.Capacity, Style: doc.Style(i + 1)}
		for _, sample := range s.Samples {
			if mean, known := sample.Values["response.mean"]; known {
				p.Responses = append(p.Responses, mean)
				p.Throughputs = append(p.Throughputs, sample.Values["throughput"])
			}
		}
		all = append(all, p)
	}
	return all
}

// Table shows the chosen clients, and the response times at the peak and under a light load.
func (all Peaks) Table() doc.Block {
	if len(all) == 0 {
		return nil
	}
	t := &doc.Table{
		Title:   "At the peak",
		Columns: []doc.Column{{}, {Name: "clients"}, {Name: doc.Keep("mean response")}, {Name: doc.Keep("under light load")}},
	}
	for _, p := range all {
		response := p.Search.Chosen().Response
		if p.isMeasured() {
			response = stat.Summarize(p.Responses).Median
		}
		t.Rows = append(t.Rows, []doc.Cell{
			doc.Words(p.Name),
			doc.Whole.Cell(p.Search.Clients),
			doc.Nanoseconds.Cell(response),
			doc.Nanoseconds.Cell(p.Search.Probes[0].Response),
		})
	}
	return t
}

// Caveats says which peaks are only lower bounds, uncertain or unsteady, and what a modelled peak is the capacity of.
func (all Peaks) Caveats() doc.Facts {
	var bounds, uncertain, unsteady, models []string
	tooShort := lists.Filter(all, Peak.isUncertain)
	for _, g := range lists.GroupBy(tooShort, func(p Peak) result.NeedCause { return p.Search.Need.Cause }) {
		names := doc.And(FewOrCount(lists.Map(g.Values, func(p Peak) string { return p.Name }), MaxNamed, "configuration"))
		longest := slices.Max(lists.Map(g.Values, func(p Peak) time.Duration { return p.Search.Need.Duration }))
		why := WhyUncertain(result.Need{Duration: longest, Cause: g.Key})
		uncertain = append(uncertain, "The peak of "+names+" may not hold, because "+why+".")
	}
	for _, p := range lists.Filter(all, func(p Peak) bool { return p.isMeasured() && !p.isUncertain() }) {
		if probed := p.Search.Chosen().Throughput; stat.Summarize(p.Throughputs).Median < unsteadyShare*probed {
			unsteady = append(unsteady,
				"A search run of "+p.Name+" reached "+doc.Number(doc.FourDigits(probed))+"/s with the same clients, so its peak varies.")
		}
	}
	bounded := lists.Filter(all, func(p Peak) bool { return p.Search.IsLowerBound() })
	for _, g := range lists.GroupBy(bounded, func(p Peak) string { return p.Search.AtLeast }) {
		names := doc.And(lists.Map(g.Values, func(p Peak) string { return p.Name }))
		bounds = append(bounds, "The capacity of "+names+" may be higher, because "+OneLine(g.Key)+".")
	}
	simulated := lists.Filter(all, func(p Peak) bool { return p.Config.Cost != "" })
	for _, g := range lists.GroupBy(simulated, func(p Peak) string { return p.Config.Cost }) {
		models = append(models, whoseCapacity(g.Values))
	}
	if slices.ContainsFunc(all, Peak.needsCostModel) {
		models = append(models, "CPU time is not simulated, so real servers may not reach this peak. "+addCPUTime)
	}
	return slices.Concat(LabeledLines("Uncertain", doc.Doubt, uncertain), LabeledLines("At least", doc.Doubt, bounds),
		LabeledLines("Unsteady", doc.Doubt, unsteady), LabeledLines("Model", doc.Doubt, models))
}

// needsCostModel reports whether simulated TCP or interfaces allowed so many commands that CPU time could be the real
// limit.
func (p Peak) needsCostModel() bool {
	const manyPerSecond = 10_000 // A command may then take only 100 µs of one CPU.
	simulatesTCP := p.Config.Packets != "" && !p.Config.RealPackets()
	modelsNetwork := simulatesTCP || p.Config.InterfaceRate() > 0
	return modelsNetwork && p.Config.Cost == "" && p.isMeasured() && slices.Max(p.Throughputs) >= manyPerSecond
}

// whoseCapacity says what the cost model that the peaks share describes.
func whoseCapacity(peaks []Peak) string {
	c := peaks[0].Config
	network := "an assumed network interface"
	if slices.ContainsFunc(peaks, func(p Peak) bool { return p.Config.Interface != nil }) {
		network = "the network of --interface"
	} else if slices.ContainsFunc(peaks, func(p Peak) bool { return p.Limit.WhileServing().Is(result.ResourceInterface) }) {
		network += fmt.Sprintf(" of %v", workload.Bandwidth(c.InterfaceRate()))
	}
	if c.CostModel != nil || c.Cost != cost.Recommended {
		return "This is the capacity of the costs in " + c.Cost + " with " + network + ", and not a measurement of a service."
	}
	return c.Cost + " describes the protocol implementations of consbench with an empty state machine and " + network +
		", and not a service such as etcd."
}

// Figure plots the response time of the probes against their throughput.
func (all Peaks) Figure() doc.Block {
	panel := doc.Panel{Y: doc.Axis{Title: "mean response time", Unit: doc.Nanoseconds, Scale: doc.Log}}
	for _, p := range all {
		curve := doc.Curve{Name: p.Name, Style: p.Style}
		for i, probe := range p.Search.Probes {
			text := fmt.Sprintf("%s: %s/s, %s",
				doc.Plural(probe.Clients, "client"), doc.Number(doc.FourDigits(probe.Throughput)), doc.Duration(probe.Response))
			if probe.Clients == p.Search.Clients {
				curve.Mark, text = i+1, "chosen, "+text
			}
			curve.X, curve.Y = append(curve.X, probe.Throughput), append(curve.Y, probe.Response)
			curve.Texts = append(curve.Texts, text)
		}
		if len(curve.X) > 1 {
			panel.Curves = append(panel.Curves, curve)
		}
	}
	if panel.Curves == nil {
		return nil
	}
	return &doc.Figure{
		Title: "Capacity", Heading: "Mean response time against throughput", Extra: true,
		Caption: "Each point is a short run without faults, with more clients than the one before.",
		X:       doc.Axis{Title: "throughput", Unit: doc.PerSecond}, Panels: []doc.Panel{panel},
	}
}
