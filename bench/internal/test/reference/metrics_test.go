package reference

import (
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/support/columns"
	"github.com/consbench/consbench/bench/support/lists"
)

// TestMetrics generates the tables of metrics. Every metric comes from an entry, so the test also fails if the page
// has no table for a metric.
func TestMetrics(t *testing.T) {
	byTable := map[string][]measure.Entry{}
	for _, e := range measure.Entries() {
		byTable[e.Table] = append(byTable[e.Table], e)
	}
	parts := map[string]string{}
	for name, entries := range byTable {
		parts[name] = metricTable(entries)
	}
	checkPage(t, "reports/metrics.md", parts)
}

// metricTable returns a table of entries, and a paragraph with the statistics of their families and their notes.
func metricTable(entries []measure.Entry) string {
	var rows [][]string
	var statistics, notes []string
	for _, e := range entries {
		rows = append(rows, []string{code(e.Name), e.Definition})
		notes = append(notes, e.Notes...)
		if strings.HasSuffix(e.Name, ".*") {
			statistics = append(statistics, statisticsOfFamily(e))
		}
	}
	text := table([]string{"Metric", "Definition"}, rows)
	sentences := lists.Unique(slices.Concat(statistics, notes))
	if len(sentences) > 0 {
		words := strings.Fields(strings.Join(sentences, " "))
		text += strings.Join(columns.Pack(words, " ", 120), "\n") + "\n\n"
	}
	return text
}

// statisticsOfFamily returns a sentence that lists what may replace the * in the name of a family.
func statisticsOfFamily(family measure.Entry) string {
	var names []string
	for _, m := range family.Metrics {
		if name, hasSuffix := strings.CutPrefix(m.Name, strings.TrimSuffix(family.Name, "*")); hasSuffix {
			names = append(names, code(name))
		}
	}
	last := len(names) - 1
	return "In a name, `*` stands for " + strings.Join(names[:last], ", ") + " or " + names[last] + "."
}
