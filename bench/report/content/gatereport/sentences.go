package gatereport

import (
	"math"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
)

// phrases describe the change in a metric. In words, {s} is the verb ending and % is the size of the
// change; less is the word for a decrease.
var phrases = map[string]struct{ words, less string }{
	"messages/commit":     {"send{s} % messages per commit", "fewer"},
	"fsyncs/commit":       {"perform{s} % syncs per commit", "fewer"},
	"allocs/commit":       {"allocate{s} % objects per command", "fewer"},
	"log_bytes/commit":    {"write{s} % log bytes per commit", "fewer"},
	"wire_bytes/commit":   {"send{s} % bytes per commit", "fewer"},
	"catch_up/commit":     {"send{s} % catch-up messages per commit", "fewer"},
	"instructions/commit": {"execute{s} % instructions per commit", "fewer"},
	"cpu/commit":          {"use{s} % CPU time per commit", "less"},
	"messages/op":         {"send{s} % messages per operation", "fewer"},
	"fsyncs/op":           {"perform{s} % syncs per operation", "fewer"},
	"allocs/op":           {"allocate{s} % objects per operation", "fewer"},
	"log_bytes/op":        {"write{s} % log bytes per operation", "fewer"},
	"wire_bytes/op":       {"send{s} % bytes per operation", "fewer"},
	"cpu/op":              {"use{s} % CPU time per operation", "less"},
	"fast_path":           {"commit{s} % commands on the fast path", "fewer"},
	"throughput":          {"acknowledge{s} % commands per second", "fewer"},
	"commit.p50":          {"take{s} % time to commit (median)", "less"},
	"execution.p50":       {"take{s} % time to execute (median)", "less"},
	"read.p50":            {"take{s} % time to read (median)", "less"},
	"read.p99":            {"take{s} % time to read (p99)", "less"},
	"write.p50":           {"take{s} % time to write (median)", "less"},
	"write.p99":           {"take{s} % time to write (p99)", "less"},
	"response.p50":        {"take{s} % time to respond (median)", "less"},
	"response.p90":        {"take{s} % time to respond (p90)", "less"},
	"response.p99":        {"take{s} % time to respond (p99)", "less"},
	"election.elected":    {"take{s} % time to elect a leader (median)", "less"},
	"heartbeats/commit":   {"send{s} % heartbeats per commit", "fewer"},
}

// waits names the times for which no user is served. A sentence about one gives its values, because a
// percentage does not say how long users wait.
var waits = map[string]string{
	"unavailable":               "longest outage",
	"read.unavailable":          "longest read outage",
	"write.unavailable":         "longest write outage",
	"election.first_commit":     "median failover time",
	"election.first_commit.p99": "p99 failover time",
	"operation.pause":           "longest pause during an operation",
}

// lostCommands describes what each metric of failed commands or operations counts.
var lostCommands = map[string]string{"unknown": "commands with an unknown outcome", "refused": "refused commands", "timed_out": "commands that were never sent",
	"operation.not_done": "operations that did not complete"}

// Harm returns one sentence about the greatest harm to users that a gate found or an update accepted.
// It returns "" if every run was correct and no row failed or changed.
func Harm(g *result.Gate) string {
	switch f := finding.ExplainGate(g); {
	case g.Verdict == result.GateIncorrect:
		return "A run was INCORRECT: it failed a correctness check."
	case f.Redrawn:
		return "The order of events changed, but every metric stayed within the variation between seeds."
	case f.Harm != nil:
		return describeChange(f.Harm)
	}
	return ""
}

// describeChange returns a sentence about a change.
func describeChange(c *finding.GateChange) string {
	first, least, largest := c.Row, c.Least, c.Largest
	who := doc.And(c.Protocols)
	before, now := Values(first)
	switch {
	case first.Metric == "run":
		return who + " is in the baseline but did not run."
	case first.Redefined:
		return who + ": " + first.Metric + " has a new definition."
	case first.New != nil && first.Old != nil && (first.OldAtLeast || first.NewAtLeast):
		return who + ": " + first.Metric + " was " + before + " and is " + now + "."
	case first.New == nil:
		return who + ": " + first.Metric + " is no longer measured."
	case strings.IndexAny(first.Limit, "<>") == 0 && !strings.HasSuffix(first.Limit, "%"): // a limit on the value, not on its change
		return who + ": " + first.Metric + " is " + now + ", which misses the limit " + first.Limit + "."
	case lostCommands[first.Metric] != "" && first.Old != nil:
		before, now := Values(largest)
		return "With " + finding.ProtocolOf(largest) + ", the number of " + lostCommands[first.Metric] + " went from " + before + " to " + now + "."
	case first.Change == nil || first.Old == nil:
		return who + ": " + first.Metric + " is " + now + ", but was zero or missing before."
	}
	fell := *first.Change < 0
	amount := func(r *result.GateRow) string { return wording.Share(math.Abs(*r.Change)) }
	if strings.HasPrefix(first.Metric, "allocs/") { // a percentage of almost zero is meaningless
		amount = func(r *result.GateRow) string { return doc.Number(math.Abs(*r.New - *r.Old)) }
	}
	by := amount(least)
	if most := amount(largest); most != by {
		by = strings.TrimSuffix(by, "%") + " to " + most
	}
	verb := " rose by "
	if fell {
		verb = " fell by "
	}
	if wait := waits[first.Metric]; wait != "" {
		from := ", from "
		if amount(least) != amount(largest) {
			from = ", at most from "
		}
		before, now := Values(largest)
		return "The " + wait + " of " + who + verb + by + from + before + " to " + now + "."
	}
	if n, ok := phrases[first.Metric]; ok {
		more := "more"
		if fell {
			more = n.less
		}
		s := ""
		if len(c.Protocols) == 1 {
			s = "s"
		}
		return who + " " + strings.NewReplacer("{s}", s, "%", by+" "+more).Replace(n.words) + "."
	}
	return who + ": " + first.Metric + verb + by + "."
}

// gateCoverage returns the part of a gate's last line that says what was and was not covered. It is
// empty for a result that does not record this.
func gateCoverage(c *result.GateCoverage) string {
	if c == nil {
		return ""
	}
	covered, omitted := slices.Concat(c.Protocols, c.Networks), slices.Concat(c.OmittedProtocols, c.OmittedNetworks)
	if len(c.Protocols) > 0 && len(c.Networks) > 0 {
		covered = []string{doc.And(c.Protocols) + " on " + doc.And(c.Networks)}
	}
	switch {
	case c.CPUTime:
		covered = append(covered, "CPU time")
	case len(c.CPUTimeProtocols) == 0:
		omitted = append(omitted, "CPU time")
	default:
		rest := slices.DeleteFunc(slices.Clone(c.Protocols), func(p string) bool { return slices.Contains(c.CPUTimeProtocols, p) })
		covered, omitted = append(covered, "CPU time of "+doc.And(c.CPUTimeProtocols)), append(omitted, "CPU time of "+doc.And(rest))
	}
	if len(c.OmittedDefaults) > 0 {
		omitted = append(omitted, "defaults")
	}
	text := ""
	if len(covered) > 0 {
		text += "; covered " + strings.Join(covered, ", and ")
	}
	if len(omitted) > 0 {
		text += "; did not cover " + strings.Join(omitted, ", ")
	}
	return text
}

// gateDefaults returns the section that names the changed defaults, if there are any.
func gateDefaults(g *result.Gate) []doc.Section {
	var facts doc.Facts
	measured := ", and the gate measured the effect"
	if len(g.Rows) == 0 {
		measured = ""
	}
	for _, d := range g.Defaults {
		facts = append(facts, wording.Warning("Default", d.Setting+" changed from "+d.Old+" to "+d.New+measured))
	}
	if facts == nil {
		return nil
	}
	return []doc.Section{{Name: "Changed defaults", Blocks: []doc.Block{facts}}}
}

// gateAdvice says what to do about an inconclusive verdict.
func gateAdvice(g *result.Gate) doc.Block {
	if g.Verdict != result.GateInconclusive || g.Exit == 0 {
		return nil
	}
	if len(g.Unmeasured) > 0 {
		return doc.Note("no live runs were compared for " + doc.And(g.Unmeasured) + ", which " + doc.Keep("--inconclusive warn") + " does not excuse; use a larger --budget")
	}
	return doc.Note("a larger --budget or a quieter machine may give a verdict; " + doc.Keep("--inconclusive warn") + " makes an inconclusive gate exit with status 0")
}
