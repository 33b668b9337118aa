package wording

import (
	"cmp"
	"regexp"
	"strings"

	"github.com/consbench/consbench/bench/measure"
)

// axisNames holds the names on charts of the metrics that neither [MetricInWords] nor their own words describe.
var axisNames = map[string]string{
	"election.detected":      "time until the failure is detected",
	"election.elected":       "time until a leader is elected",
	"election.announced":     "time until a leader is announced",
	"fast_path":              "share of commands on the fast path",
	"groups.recovery.first":  "recovery time of the first group",
	"groups.recovery.median": "recovery time of the median group",
	"groups.recovery.last":   "recovery time of the last group",
}

// wordSeparator matches what joins the words in the name of a metric, but not the point in p99.9.
var wordSeparator = regexp.MustCompile(`[._]([a-z])`)

// MetricOnChart returns the name of any metric for an axis or a title, such as "wire bytes per commit".
func MetricOnChart(metric string) string {
	if whole, scope := measure.SplitRegion(metric); scope != "" {
		return MetricOnChart(whole) + " (" + scope + ")"
	}
	words := wordSeparator.ReplaceAllString(cmp.Or(axisNames[metric], MetricInWords(metric)), " $1")
	return strings.NewReplacer("/op", " per operation", "/", " per ", "cpu", "CPU time").Replace(words)
}

// settingNames holds the plain names of the settings whose flags are too short for a title.
var settingNames = map[string]string{
	"nodes": "cluster size", "size": "command size", "rate": "offered rate", "delay": "network delay",
	"batch": "batch size", "clients": "number of clients", "groups": "number of groups",
	"inflight": "commands in flight per client", "heartbeat": "heartbeat interval",
	"pipeline": "pipeline depth", "pre-vote": "use of pre-vote", "check-quorum": "use of check-quorum",
}

// SettingOnChart returns the name of a setting for a title, such as "election timeout".
func SettingOnChart(setting string) string {
	return cmp.Or(settingNames[setting], strings.ReplaceAll(setting, "-", " "))
}

var firstWord = regexp.MustCompile(`^[a-z]{2}`)

// Title gives text a capital letter, unless it starts with a percentile such as p99.
func Title(text string) string {
	if !firstWord.MatchString(text) {
		return text
	}
	return strings.ToUpper(text[:1]) + text[1:]
}
