package gatereport

import (
	"cmp"
	"math"
	"path"
	"strings"

	"github.com/consbench/consbench/bench/internal/harm"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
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
	"node_cpu/op":         {"use{s} % CPU time per operation", "less"},
	"node_peak_rss":       {"need{s} % resident memory", "less"},
	"heap.live":           {"retain{s} % memory", "less"},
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
	"groups.frames":       {"send{s} % frames per second", "fewer"},
	"heartbeats/commit":   {"send{s} % heartbeats per commit", "fewer"},

	"cross_region_bytes/op": {"send{s} % bytes between regions per command", "fewer"},
}

// waits names the times for which no user is served. A sentence about one gives its values, because a
// percentage does not say how long users wait.
var waits = map[string]string{
	"unavailable":               "longest outage",
	"downtime":                  "total downtime",
	"read.unavailable":          "longest read outage",
	"write.unavailable":         "longest write outage",
	"election.first_commit":     "median failover time",
	"election.first_commit.p99": "p99 failover time",
	"quorum.recovery":           "recovery time after a lost quorum",
	"lag.max":                   "replication lag",
	"at_risk":                   "time at risk",
	"restart.catch_up":          "catch-up time after a restart",
	"groups.recovery.median":    "median group failover time",
	"groups.recovery.last":      "longest group failover time",
	"operation.pause":           "longest pause during an operation",
}

// waitName returns the name in waits for the metric of a row, or "". It calls a gap an outage only if it was one.
func waitName(r *result.GateRow) string {
	longest := max(*cmp.Or(r.Old, new(0.0)), *cmp.Or(r.New, new(0.0)))
	if harm.IsPause(measure.Lookup(r.Metric), longest, r.OrdinaryGap) {
		return strings.Replace(waits[r.Metric], "outage", "gap", 1)
	}
	return waits[r.Metric]
}

// lostCommands describes what each metric of failed commands or operations counts.
var lostCommands = map[string]string{"unknown": "commands with an unknown outcome", "refused": "refused commands", "timed_out": "commands that were never sent",
	"operation.not_done": "operations that did not complete"}

// events describes one occurrence of each count whose mean over seeds is often a small fraction.
var events = map[string]string{
	"operation.not_done": "an operation did not finish",
	"needless_elections": "there was a needless election",
	"unknown":            "a command had an unknown outcome",
	"refused":            "a command was refused",
	"timed_out":          "a command was never sent",
}

// Harm describes the greatest harm to users that a gate found or an update accepted, and says where it
// occurred. For an inconclusive gate, it says what is unknown. It returns "" if every run was correct, the gate has a
// verdict and no row failed or changed.
func Harm(g *result.Gate) string {
	if g.Verdict == result.GateInconclusive {
		return "The gate was inconclusive. " + newReport(g).harm()
	}
	return newReport(g).harm()
}

func (g *report) harm() string {
	switch c := g.found.Harm; {
	case g.Violation != nil:
		return violationSentence(g.Violation)
	case g.Verdict == result.GateIncorrect:
		return "A run was INCORRECT: it failed a correctness check."
	case g.Verdict == result.GateInconclusive:
		return g.inconclusive()
	case g.found.Redrawn:
		return "The order of events changed, but every metric stayed " + WithinSeeds + "."
	case g.found.NotWorse && g.PossibleHarm != nil:
		return g.withinMargins()
	case g.found.NotWorse && g.found.Gain == nil:
		return "No simulated workload is worse. Metrics changed, but over several seeds they are equal within their margins."
	case g.found.NotWorse:
		return "No simulated workload is worse." + g.gain()
	case c == nil:
		return ""
	case c.Row.Metric == result.Progress:
		return g.stuck(c.Row)
	case c.Row.IsGuarantee():
		return g.weakerGuarantees()
	case limitsValue(c.Row) && c.Row.NewAtLeast && c.Row.Note != "":
		return c.Row.Metric + " of " + RunName(c.Row) + " is only a lower bound, and misses the threshold " + c.Row.Limit + ": " + c.Row.Note + "."
	case c.Row.Judgement == result.JudgedMinor && g.Verdict == result.GatePass && g.comparesFiles():
		return "Clients are better off." + g.gain() + " In return, " + describeChange(c) + "."
	case c.Row.Judgement == result.JudgedMinor && g.Verdict == result.GatePass:
		return "A cost rose, but only by a minor amount. " + describeChange(c) + g.place(c.Row) + "."
	case c.Row.Redrawn:
		return describeChange(c) + g.place(c.Row) + ". Runs with other seeds vary as much, so this may be a side effect."
	case c.Row.Judgement == result.JudgedInconclusive && c.Row.Seeds > 0:
		return "Metrics changed. " + g.doubt(c.Row) + g.gain()
	default:
		return describeChange(c) + g.place(c.Row) + "." + g.qualification(c.Row) + g.gain()
	}
}

// stuck names the workloads in which the protocol of first no longer completes its runs, and says what happened in first.
func (g *report) stuck(first *result.GateRow) string {
	alike := lists.Filter(g.found.Decisive, func(r *result.GateRow) bool {
		return r.Metric == result.Progress && r.Protocol == first.Protocol && workloadOf(r) != ""
	})
	where := ""
	if len(alike) > 0 && !g.comparesFiles() {
		where = " in " + wording.FirstFew(lists.Distinct(alike, workloadOf))
	}
	return first.Protocol + " no longer settles or makes progress" + where + ". The run" + g.place(first) + " reports: " + first.Note + "."
}

// qualification returns a further sentence about a change that is not a confirmed regression, or "".
func (g *report) qualification(r *result.GateRow) string {
	switch {
	case r.Judgement == result.JudgedAccepted:
		return " The baselines of --accept record this change."
	case r.Judgement != result.JudgedInconclusive || g.Verdict == result.GateUpdated:
		return ""
	}
	return " One seed cannot show whether anything is worse."
}

// gain returns a further sentence about the greatest confirmed gain, or "".
func (g *report) gain() string {
	c := g.found.Gain
	if c == nil {
		return ""
	}
	change := strings.NewReplacer("The ", "the ", "With ", "with ").Replace(describeChange(c))
	return " Largest gain: " + change + g.place(c.Row) + "."
}

// place names the workload or the baseline of a row in parentheses. It returns "" if the gate has only one.
func (g *report) place(r *result.GateRow) string {
	switch {
	case r.Workload != "":
		return " (workload " + r.Workload + ")"
	case lists.Count(g.sources, source.isExact) > 1 && workloadOf(r) != "":
		return " (baseline " + workloadOf(r) + ")"
	}
	return ""
}

// workloadOf returns the workload of a row, or else the name of its baseline file without the directory and
// the extension. It returns "" if the row has neither.
func workloadOf(r *result.GateRow) string {
	name, isFile := strings.CutSuffix(path.Base(r.Source), ".json")
	if r.Workload != "" || !isFile {
		return r.Workload
	}
	return name
}

// describeChange returns a sentence about a change, without its full stop.
func describeChange(c *finding.GateChange) string {
	first := c.Row
	who := doc.And(c.Protocols)
	metric := who + ": " + first.Metric
	before, now := Values(first)
	switch {
	case first.Metric == "run":
		return who + " is in the baseline but did not run"
	case first.Metric == result.CheckCompareAndSet:
		return who + " no longer supports compare-and-set"
	case first.Redefined:
		return metric + " has a new definition"
	case first.New != nil && first.Old != nil && (first.OldAtLeast || first.NewAtLeast):
		if wait := waitName(first); wait != "" {
			return "The " + wait + " of " + who + " went from " + before + " to " + now + onAverage(first)
		}
		return metric + " was " + before + " and is " + now
	case first.New == nil:
		return metric + " is no longer measured"
	case limitsValue(first):
		return metric + " is " + now + ", which misses the threshold " + first.Limit
	case first.Change != nil && first.LimitKind == result.LimitReversed: // It can fail although nothing got worse.
		return metric + " changed by " + changeText(first) + ", which misses the threshold " + first.Limit
	case showsShares(first):
		return "With " + first.Protocol + ", " + events[first.Metric] + " in " + percent(first.NewShare) +
			" of the seeds, instead of " + percent(first.OldShare)
	case lostCommands[first.Metric] != "" && first.Old != nil:
		number := ", the number of "
		if c.Largest.Seeds > 0 {
			number = ", the mean number of "
		}
		before, now := meanValues(c.Largest)
		return "With " + c.Largest.Protocol + number + lostCommands[first.Metric] +
			" went from " + before + " to " + now
	case first.Metric == result.FailedShare:
		return "With " + who + ", the share of commands that fail without a fault rose from " + before + " to " + now
	case first.Metric == result.FailedAfterFault:
		return "With " + who + ", the share of commands that fail in runs with a fault rose from " + before + " to " + now
	case first.Metric == "heap.growth" && first.Old != nil: // a percentage of almost zero is meaningless
		return "The heap of " + who + " grows by " + now + " per operation, instead of " + before
	case first.Change == nil || first.Old == nil:
		return metric + " is " + now + ", but was zero or missing before"
	}
	return describeRatio(c)
}

// describeRatio is like describeChange for rows whose relative change is known.
func describeRatio(c *finding.GateChange) string {
	metric := c.Row.Metric
	who := doc.And(c.Protocols)
	fell := *c.Row.Change < 0
	by := amount(c.Least)
	varies := by != amount(c.Largest)
	if varies {
		by = strings.TrimSuffix(by, "%") + " to " + amount(c.Largest)
	}
	verb := " rose by "
	if fell {
		verb = " fell by "
	}
	if wait := waitName(c.Largest); wait != "" {
		from := ", from "
		if varies {
			from = ", at most from "
		}
		before, now := Values(c.Largest)
		return "The " + wait + " of " + who + verb + by + from + before + " to " + now + onAverage(c.Largest)
	}
	phrase, known := phrases[metric]
	if !known {
		return who + ": " + metric + verb + by
	}
	size := by + " more"
	if fell {
		size = by + " " + phrase.less
	}
	ending := ""
	if len(c.Protocols) == 1 {
		ending = "s"
	}
	return who + " " + strings.NewReplacer("{s}", ending, "%", size).Replace(phrase.words)
}

// onAverage follows the values of a row if they are means over seeds.
func onAverage(r *result.GateRow) string {
	if r.Seeds == 0 || r.Elections {
		return ""
	}
	return " on average"
}

// amount returns the size of the change in a row, without a sign.
func amount(r *result.GateRow) string {
	change := math.Abs(*r.Change)
	switch {
	case measure.Lookup(r.Metric).Kind == measure.Allocations: // a percentage of almost zero is meaningless
		return doc.Number(math.Abs(*r.New - *r.Old))
	case change >= 1: // wording.Share stops at 999%
		return strings.TrimPrefix(doc.Change.Format(change), "+")
	}
	return wording.Share(change)
}

// changedDefaults names the defaults that differ between the sides.
func changedDefaults(g *result.Gate) doc.Facts {
	measured := ", and the gate measured the effect"
	if len(g.Rows) == 0 {
		measured = ""
	}
	facts := doc.Facts(lists.Map(g.Defaults, func(d result.GateDefault) doc.Fact {
		return wording.Warning("Default", d.Setting+" changed from "+d.Old+" to "+d.New+measured)
	}))
	return facts.Abbreviated(2, "changed default")
}
