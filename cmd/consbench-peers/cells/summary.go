package main

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/support/lists"
)

// published is raft's lead in one configuration, rounded as the page shows it.
type published struct {
	lead
	configuration string
}

// ratioCell matches a ratio, which is bold if raft is slower, and its optional confidence interval.
var ratioCell = regexp.MustCompile(`^\**([\d.]+)\**(?: <sub>([\d.]+)-([\d.]+)</sub>)?$`)

// publishedLeads returns raft's leads over a side in the throughput tables of parts, from the smallest to the
// largest. It reads the page because each part is measured separately, and only the page keeps the results.
func publishedLeads(side string, parts ...string) (all []published) {
	for _, part := range parts {
		_, section, _ := strings.Cut(part, "# Throughput\n")
		section, _, _ = strings.Cut(section, "\n#")
		column := -1
		for row := range strings.Lines(strings.ReplaceAll(section, "\u00a0", " ")) {
			fields := lists.Map(strings.Split(row, "|"), strings.TrimSpace)
			if column < 0 {
				column = slices.Index(fields, "× "+side)
			}
			if column < 0 || column >= len(fields) {
				continue
			}
			match := ratioCell.FindStringSubmatch(fields[column])
			if match == nil {
				continue
			}
			numbers := lists.Map(match[1:], func(text string) float64 {
				number, _ := strconv.ParseFloat(text, 64) // A missing limit is 0.
				return number
			})
			all = append(all, published{lead{numbers[0], numbers[1], numbers[2]}, fields[1]})
		}
	}
	slices.SortStableFunc(all, func(a, b published) int { return cmp.Compare(a.times, b.times) })
	return all
}

// summary builds the top of the page from its parts, which are in the order of partNames.
func summary(parts []string) *doc.Document {
	groups := slices.Index(partNames, "groups")
	oneGroup := slices.Concat(parts[:groups], parts[groups+1:])
	table := &doc.Table{Columns: []doc.Column{
		{Name: "compared with", Words: true}, {Name: "raft's throughput"}, {Name: "lowest in", Words: true},
		{Name: "configurations"}, {Name: "significantly faster"}, {Name: "significantly slower"},
	}}
	addRow := func(name string, all []published) {
		if len(all) == 0 {
			return
		}
		faster := len(lists.Filter(all, published.ahead))
		slower := len(lists.Filter(all, published.behind))
		row := []string{name, span(all), all[0].configuration, fmt.Sprint(len(all)), fmt.Sprint(faster), fmt.Sprint(slower)}
		table.Rows = append(table.Rows, lists.Map(row, doc.Words))
	}
	for _, side := range libraries {
		addRow(side, publishedLeads(side, oneGroup...))
	}
	addRow("dragonboat, with many groups", publishedLeads("dragonboat", parts[groups]))

	finding := "There are too few runs to compare raft with etcd's Raft library."
	etcd := publishedLeads("etcd-node", oneGroup...)
	if slices.ContainsFunc(etcd, func(p published) bool { return p.low > 0 }) {
		finding = fmt.Sprintf("Our Raft has %s the throughput of etcd's Raft library (etcd-node), "+
			"and is significantly faster in %d of %s.",
			span(etcd), len(lists.Filter(etcd, published.ahead)), doc.Plural(len(etcd), "configuration"))
	}
	return &doc.Document{Title: "comparison with third-party libraries", Sections: []doc.Section{{Blocks: []doc.Block{
		doc.Finding(finding), table,
		doc.Text("A difference is significant if its 95% confidence interval excludes 1. " +
			"Each part below names its method, version and machine."),
	}}}}
}

// span formats the range of sorted leads.
func span(all []published) string {
	return fmt.Sprintf("%s to %s times", times(all[0].times), times(all[len(all)-1].times))
}
