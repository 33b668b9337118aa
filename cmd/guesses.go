//go:build !js

package cmd

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/suggest"
)

// guesses maps flags that users know from other tools, or from other commands, to what they may mean here. They are
// refused, because they need a conversion or have several meanings. See [aliases] for those that are accepted.
var guesses = []struct {
	names []string
	meant []string // a flag and any text that follows it; the first flag that the command has is suggested
}{
	{[]string{"connections", "conns", "threads"}, []string{"clients"}},
	{[]string{"runs", "seeds", "trials", "pairs", "repeat"}, countFlags},
	{[]string{"rtt"}, []string{"delay, which is half the round-trip time"}},
	{[]string{"disk"}, []string{"sync-latency, which sets how long the disk takes to sync"}},
	{[]string{"stage", "stages"}, []string{"phase, as in --phase 'ramp 1k/s to 20k/s for 5s'"}},
	{[]string{"consistency"}, []string{"read-mode, whose modes are linearizable except for stale"}},
	{[]string{"expect", "slo", "threshold"}, []string{"threshold", "find-max, which searches for the highest value that meets a threshold"}},
	{[]string{"workload"}, []string{"mix"}},
	{[]string{"record-size", "fieldlength"}, []string{"size"}},
	{[]string{"time", "runtime", "time-limit", "maxexecutiontime"}, []string{"duration"}},
	{[]string{"total", "requests", "operationcount", "iterations"}, []string{"duration, which limits a run by time", "trials"}},
	{
		[]string{"max-inflight", "max-in-flight", "max-inflight-msgs", "max-rpcs-in-flight"},
		[]string{"pipeline, which limits the append requests in flight to each follower, or --inflight for the commands of a client"},
	},
	{[]string{"linger", "linger-ms", "batch-delay", "batch-timeout", "flush-delay"}, []string{"batch-wait"}},
	{[]string{"nemesis"}, []string{"fault"}},
	{[]string{"bin"}, []string{"exec"}},
	{[]string{"live", "real", "real-time"}, []string{"network tcp"}},
	{[]string{"transport"}, []string{"network, as in --network tcp"}},
	{[]string{"out"}, []string{"output, which saves the result as JSON"}},
	{[]string{"export-csv"}, []string{"format csv, which prints to standard output"}},
	{[]string{"export-markdown"}, []string{"format markdown, which prints to standard output"}},
}

// percentilesHint is the end of the error about --percentiles, which has no counterpart.
const percentilesHint = "; remove it, because reports show p50, p90, p99 and higher percentiles if they have enough samples; " +
	"run --format csv has p50, p90, p95, p99, p99.9 and p99.99; " +
	"for any other, save the result with -o and use consbench export --to csv --histograms"

// offValues holds the values that turn off the settings that are not switches.
var offValues = map[string]string{
	"fsync": "off", "color": "never", "plot": "none", "fault": "none", "warmup": "0s", "jitter": "0s", "batch": "1",
}

// otherMeanings has the hints for flags that need a value, but that users take for a switch with another meaning.
var otherMeanings = map[string]string{"live": "; for a run in real time, did you mean --network tcp?"}

// guessHint returns the end of an error about an unknown flag, or "" if its name is not a common guess.
func guessHint(c *cobra.Command, name string) string {
	for _, prefix := range []string{"no-", "disable-"} {
		rest, negates := strings.CutPrefix(name, prefix)
		flag := c.Flags().Lookup(suggest.Of(rest, flagNames(c)))
		if !negates || flag == nil || suggest.Distance(rest, flag.Name) > 1 { // --no-verify is not about --verify-all.
			continue
		}
		if flag.Value.Type() == "bool" {
			return "; did you mean --" + flag.Name + "=false?"
		}
		if value := offValues[flag.Name]; value != "" {
			return "; did you mean --" + flag.Name + " " + value + "?"
		}
	}
	if slices.Contains([]string{"scenario", "config", "file", "from", "f"}, name) && strings.Contains(c.Use, "[SCENARIO") {
		return "; give the scenario or result as an argument, without a flag"
	}
	if slices.Contains([]string{"percentiles", "percentile", "summary-trend-stats"}, name) {
		return percentilesHint
	}
	if name == "latency" && slices.Contains(flagNames(c), "delay") { // Without a value, it is a switch of wrk2.
		return "; remove it, because every report has the latency distribution; to slow the network, use --delay"
	}
	if slices.Contains([]string{"L", "parameter-list", "parameter-scan"}, name) {
		return "; to vary a setting, use consbench sweep, as in sweep --over nodes=3,5,7"
	}
	for _, g := range guesses {
		if !slices.Contains(g.names, name) {
			continue
		}
		for _, meant := range g.meant {
			flag := strings.TrimSuffix(strings.Fields(meant)[0], ",")
			if slices.Contains(flagNames(c), flag) {
				return "; did you mean --" + meant + "?"
			}
		}
	}
	return ""
}

// formatHint returns a message for a result that was saved as JSON under the extension of another format, and
// otherwise "". It names the command for that format, if the result has one.
func formatHint(path string, file any) string {
	var hasPage, hasRows bool
	switch file.(type) {
	case *result.File, *result.Comparison, *result.Elections, *result.Sweep:
		hasPage, hasRows = true, true
	case *result.Gate, *result.Advice:
		hasPage = true
	}
	saved := config.Quote(path)
	hint := func(format string, available bool, command string) string {
		text := fmt.Sprintf("wrote JSON to %s, because --output always does", saved)
		if available {
			text += fmt.Sprintf("; for %s, run: %s", format, withProgramName(command))
		}
		return text
	}
	switch strings.ToLower(filepath.Ext(path)) {
	case ".csv":
		return hint("CSV", hasRows, "consbench export --to csv "+saved)
	case ".svg", ".png", ".pdf", ".jpg", ".jpeg", ".eps":
		chart := strings.TrimSuffix(path, filepath.Ext(path)) + "-chart.svg"
		return hint("a chart", hasRows, "consbench report "+saved+" --svg "+config.Quote(chart))
	case ".md":
		return hint("Markdown", hasPage, "consbench export --to markdown "+saved)
	case ".html", ".htm":
		page := strings.TrimSuffix(path, filepath.Ext(path)) + "-page.html"
		return hint("HTML", hasPage, "consbench report "+saved+" --html "+config.Quote(page))
	}
	return ""
}
