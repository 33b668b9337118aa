package measure

import (
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/capability"
	"github.com/consbench/consbench/bench/support/markdown"
)

// Entry defines one metric, or a family of statistics such as response.*. It is a row of a table in
// docs/reports/metrics.md. Its texts are Markdown, with links relative to that page.
type Entry struct {
	Table      string // the name of the generated part of the page that has the row
	Name       string
	Definition string
	Notes      []string // sentences that several entries share, and that the page has once below their table
	Metrics    []Metric // each has the plain text of the definition, and of the notes that apply to it, as its Doc
}

// Entries returns the entries that define the [Metrics], in the same order. Callers must not change their slices.
func Entries() []Entry { return slices.Clone(entries) }

// registry lists the metrics of all entries.
var registry = func() (all []Metric) {
	for _, e := range entries {
		all = append(all, e.Metrics...)
	}
	return all
}()

// inTable assigns rows to a table of the manual.
func inTable(table string, rows ...Entry) []Entry {
	for i := range rows {
		rows[i].Table = table
	}
	return rows
}

// define returns the entry of a single metric.
func define(name, unit string, better Direction, kind Kind, concern Concern, traits Traits, definition string) Entry {
	m := Metric{Name: name, Unit: unit, Better: better, Kind: kind, Concern: concern, Traits: traits}
	m.Exact = !m.Has(inexact)
	m.Doc = markdown.Plain(definition)
	return Entry{Name: name, Definition: definition, Metrics: []Metric{m}}
}

// of declares that the single metric of e is a statistic of a distribution.
func (e Entry) of(statistic Statistic, quantile float64) Entry {
	e.Metrics[0].Statistic, e.Metrics[0].Quantile = statistic, quantile
	return e
}

// with adds traits to the named members of a family.
func (e Entry) with(traits Traits, members ...string) Entry {
	for _, member := range members {
		name := memberName(strings.TrimSuffix(e.Name, ".*"), member)
		i := slices.IndexFunc(e.Metrics, func(m Metric) bool { return m.Name == name })
		e.Metrics[i].Traits |= traits
	}
	return e
}

// needing declares the capability without which a run neither measures nor models the metrics of e.
func (e Entry) needing(needed *capability.Capability) Entry {
	for i := range e.Metrics {
		e.Metrics[i].needs = needed
	}
	return e
}

// since declares the [MetricSet] that added the metrics of e. New metrics get a new number, because stored results
// already claim to have measured everything in the existing sets.
func (e Entry) since(set int) Entry {
	for i := range e.Metrics {
		e.Metrics[i].since = set
	}
	return e
}

// noting adds a note that applies to all metrics of e.
func (e Entry) noting(note string) Entry {
	e.Notes = append(e.Notes, note)
	plain := markdown.Plain(note)
	for i := range e.Metrics {
		e.Metrics[i].Doc += " " + plain
	}
	return e
}

// member describes one metric of a family.
type member struct {
	name      string // follows the name of the family and a dot; if it is empty, the metric has the family's name
	words     string // continues "This metric is the"
	statistic Statistic
	quantile  float64
	note      string // optional, and without markup
}

func memberName(family, member string) string { return strings.TrimSuffix(family+"."+member, ".") }

// family returns the entry of several statistics of a time. The members that main names have the given concern, and
// the others are details.
func family(
	name string, kind Kind, traits Traits, definition string, members []member, concern Concern, main ...string,
) Entry {
	e := Entry{Name: name + ".*", Definition: definition}
	plain := markdown.Plain(definition)
	for _, s := range members {
		m := Metric{
			Name: memberName(name, s.name), Doc: plain + " This metric is the " + s.words + ".",
			Unit: Nanoseconds, Better: Lower, Exact: true, Kind: kind, Concern: Detail,
			Statistic: s.statistic, Quantile: s.quantile, Traits: traits,
		}
		if m.IsExtreme() { // It does not depend on how many commands were slow.
			m.Traits &^= Sampled
		}
		if slices.Contains(main, s.name) {
			m.Concern = concern
		}
		if s.note != "" {
			m.Doc += " " + s.note
			e.Notes = append(e.Notes, s.note)
		}
		e.Metrics = append(e.Metrics, m)
	}
	return e
}

// latencyStatistics are the metrics that every latency has.
var latencyStatistics = []member{
	{"p50", "median", Percentile, 0.5, fromBuckets},
	{"p90", "90th percentile", Percentile, 0.9, fromBuckets},
	{"p95", "95th percentile", Percentile, 0.95, fromBuckets},
	{"p99", "99th percentile", Percentile, 0.99, fromBuckets},
	{"p99.9", "99.9th percentile", Percentile, 0.999, fromBuckets},
	{"p99.99", "99.99th percentile", Percentile, 0.9999, fromBuckets},
	{"min", "minimum", Minimum, 0, fromSamples},
	{"mean", "mean", Mean, 0, fromSamples},
	{"max", "maximum", Maximum, 0, fromSamples},
}

// latency returns the entry of a histogram of times. The statistics that main names have the concern ResponseTime.
func latency(name string, kind Kind, traits Traits, definition string, main ...string) Entry {
	return family(name, kind, traits, definition, latencyStatistics, ResponseTime, main...)
}

// electionStatistics are the metrics that every phase of an election has.
var electionStatistics = []member{
	{"", "median", Percentile, 0.5, ""},
	{"min", "minimum", Minimum, 0, ""},
	{"p90", "90th percentile", Percentile, 0.9, needsSamples},
	{"p99", "99th percentile", Percentile, 0.99, needsSamples},
	{"p99.9", "99.9th percentile", Percentile, 0.999, needsSamples},
	{"max", "maximum", Maximum, 0, ""},
	{"mean", "mean", Mean, 0, ""},
}

// electionTime returns the entry of a time that each election has. The median and the p99 have the given concern.
func electionTime(name string, concern Concern, traits Traits, definition string) Entry {
	e := family(name, PerFailover, traits, definition, electionStatistics, concern, "", "p99")
	return e.noting(overFailovers).noting(unfinishedFailover)
}

// groupRanks are the metrics of a time that each group has after a fault.
var groupRanks = []member{
	{name: "first", words: "time of the first of those groups"},
	{name: "median", words: "median over those groups"},
	{name: "last", words: "time of the last of those groups"},
}

// recorded returns the entry of one of the [Histograms].
func recorded(id HistogramID, kind Kind, traits Traits) Entry {
	return latency(Histograms[id].Name, kind, traits, Histograms[id].Doc)
}

// recordedCounters returns the entries of the [Counters] that have metrics.
func recordedCounters() (rows []Entry) {
	for _, c := range Counters {
		if c.Doc != "" {
			rows = append(rows, define(c.Name, Count, Neither, Other, Detail, OfCosts, c.Doc).since(c.Since))
		}
	}
	return rows
}
