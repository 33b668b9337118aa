package config

import (
	"cmp"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/suggest"
	"github.com/consbench/consbench/bench/synctime"
	"github.com/consbench/consbench/bench/workload"
)

// noFaults is the value of --fault that removes the faults of a scenario or a result.
const noFaults = "none"

// linearizable is the value of --read-mode that stands for index, or for log if a protocol has no such reads.
const linearizable = "linearizable"

// synonyms maps the choices of settings to other words that mean exactly the same, in the form that [fold] gives.
var synonyms = map[string][]string{
	"sim":          {"simulated", "simulation", "simulator"},
	"inproc":       {"inprocess"},
	"memory":       {"mem", "ram", "inmemory"},
	"off":          {"none", "never", "no", "false"},
	"index":        {"readindex", linearizable},
	"lease":        {"leaseread", "leasebased"},
	"stale":        {"serializable"},
	"zipfian":      {"zipf"},
	"poisson":      {"exponential"},
	"constant":     {"fixed"},
	"linearizable": {"linearizability"},
	"table":        {"text"},
	"markdown":     {"md"},
	"jsonl":        {"ndjson"},
	"gobench":      {"benchstat"},
	"true":         {"on", "yes"},
	"false":        {"off", "no"},
}

// equivalents explains the words of other tools that have no exact counterpart, by setting and word.
var equivalents = map[[2]string]string{
	{"read-mode", "serializable"}: "etcd's serializable reads are stale",
	{"arrival", "uniform"}:        "for evenly spaced commands, use constant",
	{"fsync", "true"}:             "batch and always both make the log durable",
	{"fsync", "on"}:               "batch and always both make the log durable",
	{"network", "local"}:          "tcp uses loopback sockets on this machine",
}

// highestRates are the words with which users ask --rate for as much load as possible.
var highestRates = []string{"max", "maximum", "unlimited", "inf", "infinite", "peak"}

// otherFlagHint returns advice to append to an error about a value that belongs to another flag, or "".
func (s *Setting) otherFlagHint(value string) string {
	_, notLatency := synctime.Parse(value)
	switch {
	case s.Name == "rate" && slices.Contains(highestRates, fold(value)):
		return "; to find the highest throughput, use --clients max"
	case s.Name == "fsync" && notLatency == nil && value != "0":
		return "; to set how long a sync takes, use --sync-latency " + Quote(value)
	}
	return ""
}

var separators = strings.NewReplacer("-", "", "_", "", " ", "")

// fold removes the differences of case and separators.
func fold(word string) string { return separators.Replace(strings.ToLower(word)) }

var (
	// printable lists the settings for a file to write in which - stands for standard output.
	printable = []string{"output", "html", "transcript"}
	// stdoutPaths are the paths under which Unix systems offer standard output.
	stdoutPaths = []string{"/dev/stdout", "/dev/fd/1", "/proc/self/fd/1"}
)

// Spelling returns the standard form of a value, or the value itself if it has no other. It completes a rate or a size
// without a unit, and finds the choice or the name that a word stands for. A path of standard output stands for -, so
// that nothing else is printed there.
func (s *Setting) Spelling(value string) string {
	switch {
	case s.Writes && slices.Contains(printable, s.Name) && slices.Contains(stdoutPaths, value):
		return "-"
	case s.Name == "output" && strings.HasPrefix(value, "json="): // as in k6
		return s.Spelling(strings.TrimPrefix(value, "json="))
	case s.Name == "rate":
		return perSecond(value)
	case s.Name == "size":
		return inBytes(value)
	case s.Name == "over" && strings.HasPrefix(value, "size="):
		return "size=" + inBytes(strings.TrimPrefix(value, "size="))
	case len(s.Names) > 0:
		return strings.Join(lists.Map(strings.Split(value, ","), s.standardName), ",")
	}
	choices := s.Choices
	if s.IsSwitch() {
		choices = []string{"true", "false"}
	}
	if len(choices) == 0 {
		return value
	}
	word := fold(value)
	if s.Name == "mix" {
		// YCSB keeps its stock workloads in workloads/workloada and so on. A file elsewhere may have other contents.
		if dir, file := path.Split(word); dir == "workloads/" {
			word = file
		}
		letter := strings.TrimPrefix(strings.TrimPrefix(word, "ycsb"), "workload")
		if len(letter) == 1 && strings.Contains("abcdef", letter) {
			return "ycsb-" + letter
		}
	}
	for _, choice := range choices {
		if word == fold(choice) || slices.Contains(synonyms[choice], word) {
			return choice
		}
	}
	return value
}

// standardName returns the one of [Setting.Names] that word stands for, or word itself if there is none.
func (s *Setting) standardName(word string) string {
	alike := lists.Filter(s.Names, func(name string) bool { return fold(name) == fold(word) })
	if len(alike) != 1 {
		return word
	}
	return alike[0]
}

// perSecond adds the unit of time to a rate that is valid except that it has none.
func perSecond(rate string) string {
	if _, err := workload.ParseRate(rate + "/s"); err != nil {
		return rate
	}
	return rate + "/s"
}

// bareSize matches a whole number or a range of two, and its weight if it has one.
const bareSize = `(0|[1-9]\d*)((-|\.\.)[1-9]\d*)?(=[\d.]+%?)?`

var (
	bareSizes  = regexp.MustCompile(`^` + bareSize + `(, ?` + bareSize + `)*(:(lin|log)\d+)?$`)
	sizeNumber = regexp.MustCompile(`(^|, ?|-|\.\.)\d+`)
)

// inBytes adds the unit to each size of a value or an axis, if none has one. In 1-4KiB, the 1 may not mean one byte.
func inBytes(sizes string) string {
	if !bareSizes.MatchString(sizes) {
		return sizes
	}
	return sizeNumber.ReplaceAllString(sizes, "${0}B")
}

// lowerCaseBytes matches a bandwidth whose unit has a b that is read as bytes, such as 8mb/s. Its groups are the number
// and the prefix.
var lowerCaseBytes = regexp.MustCompile(`([\d.]+) ?((?i:[kmg]i?)?)b/s`)

// AmbiguousBandwidths returns a warning for each bandwidth of a link or an interface that is read as bytes per second,
// although the user may have meant bits.
func (in *Input) AmbiguousBandwidths() (warnings []string) {
	for _, a := range in.assigned {
		name := a.Name
		if name == "over" {
			name, _, _ = strings.Cut(a.Value, "=")
		}
		if name != "bandwidth" && name != "interface" && a.Name != "fault" {
			continue
		}
		for _, match := range lowerCaseBytes.FindAllStringSubmatch(a.Value, -1) {
			typed, number, prefix := match[0], match[1], match[2]
			bandwidth, _, err := workload.ParseBandwidth(typed)
			if err != nil || bandwidth == 0 {
				continue
			}
			prefix = strings.ReplaceAll(strings.ToUpper(prefix), "I", "i")
			warnings = append(warnings, fmt.Sprintf("%s: %s is read as bytes per second, which is %v; for bits, write %s%sbit/s",
				a.Origin.describe(), typed, bandwidth, number, prefix))
		}
	}
	return warnings
}

// ChoiceHint returns advice to append to an error about a value that is not one of the choices, or "".
func (s *Setting) ChoiceHint(value string) string {
	if advice := equivalents[[2]string{s.Name, fold(value)}]; advice != "" {
		return "; " + advice
	}
	return cmp.Or(s.otherFlagHint(value), suggest.Hint(s.Spelling(value), s.Choices))
}
