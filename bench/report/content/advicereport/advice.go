package advicereport

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/workload"
)

// Advice returns the report of "consbench advise". By default it has the recommendation, one row for each option, and
// the settings to paste. The verdicts, the measurements and the commands that reproduce them are verbose.
func Advice(a *result.Advice) *doc.Document {
	t := report{Advice: a, f: finding.Advise(a)}
	answer := doc.Section{Name: "Answer"}
	answer.Add(t.headline()...)
	answer.Add(t.overview()...)
	answer.Add(doc.Verbose.Of(wording.LabeledLines("Why", doc.Plain, t.reasons()), t.table(), doc.Note(t.legend())))
	answer.Add(slices.Concat(
		doc.Verbose.Facts(t.alsoBetter()), t.deployment(), t.leader(), t.estimates(), t.notes(), doc.Command("Rerun", a.Rerun),
	))
	return &doc.Document{Kind: "Advice", Title: "Replica placement and settings", Sections: append([]doc.Section{answer}, t.details()...)}
}

// report builds the report and collects the commands that it refers to by number.
type report struct {
	*result.Advice
	f        *finding.Advice
	commands doc.Facts
}

// aspectName names an aspect.
func aspectName(a finding.Aspect) string {
	switch {
	case a.Region != "":
		return a.Metric + " in " + a.Region
	case !a.Crash:
		return a.Metric
	case a.Metric == "downtime", a.Metric == "unavailable":
		return "crash outage"
	case a.Metric == "write.unavailable":
		return "write outage"
	}
	return "crash " + strings.TrimPrefix(a.Metric, "response.")
}

// table returns the table with a column for each option that is shown.
func (t *report) table() *doc.Table {
	name := func(r finding.Row) (heading, name string) { return "", aspectName(finding.AspectOf(r)) }
	table := wording.Layout{Name: name, Amend: shorten}.Table(t.f.Sides, t.f.Rows)
	heartbeats := make([]doc.Cell, len(table.Columns))
	heartbeats[0] = doc.Words("heartbeat")
	for i, o := range t.f.Options[:len(t.f.Sides)] {
		if o.Heartbeat > 0 {
			heartbeats[i+1] = doc.Time(&o.Heartbeat)
		}
	}
	table.Rows = append(table.Rows, heartbeats)
	return table
}

// shorten gives each time its own unit, because one unit for the whole row would need more digits.
func shorten(r finding.Row, side int, cell *doc.Cell) {
	if figure := r.Cells[side]; figure.Known {
		cell.Text = figure.Time()
	}
	if l := r.Cells[side].Line; l != nil && l.Lacks == result.LacksSamples {
		*cell = doc.Cell{Note: l.Lacks}
	} else if side == 0 && !r.Cells[side].Overloaded && !r.Cells[side].Stalled {
		cell.Note = ""
	}
}

// sample names the statistic of the figures, and the seeds behind them.
func (t *report) sample() string {
	first := &t.f.Options[0]
	seeds := first.Usual.Values["response.p50"].Count
	text := wording.Legend(t.f.Rows, wording.Runs{Most: seeds})
	if first.Crash != nil && t.f.Tested {
		if withCrash := first.Crash.Values[t.f.Outage].Count; withCrash > 0 && withCrash != seeds {
			text += fmt.Sprintf(", %d with a crash", withCrash)
		}
	}
	return text
}

// legend says what the figures of the table with the verdicts are.
func (t *report) legend() string {
	text := t.sample()
	if !t.f.Tested {
		return text + "; rerun this older result for regions and verdicts"
	}
	if t.f.HasDowntime() {
		text += "; crash outage: the downtime of the worst-served clients"
	}
	return text + "; verdicts are against the first column"
}

// alsoBetter names the losses of the recommended option that the table does not show.
func (t *report) alsoBetter() doc.Facts {
	var items []string
	for i := range t.f.Options {
		var aspects []string
		for _, l := range t.f.Losses {
			if l.Hidden && l.Option == i {
				aspects = append(aspects, aspectName(l.Aspect))
			}
		}
		if aspects != nil {
			items = append(items, t.f.Options[i].Name()+": "+strings.Join(aspects, ", "))
		}
	}
	return doc.Labeled("Also faster", items...)
}

func timeoutRange(low, high int64) string {
	return workload.FormatRange(time.Duration(low), time.Duration(high))
}

// maxMultiplier is the largest raft_multiplier that Consul accepts. Its election timeout is the
// multiplier times one second.
const maxMultiplier = 10

// deployment returns the regions of the recommended option, and its timers in the syntax of each program.
func (t *report) deployment() (out doc.Facts) {
	best, timers := &t.f.Options[0], t.Timers[t.Timer]
	out.Add("Replicas", replicaRegions(best))
	if alt := best.Alternative; alt != nil {
		timers = result.AdvisedTimers{Heartbeat: alt.Heartbeat, ElectionMin: alt.ElectionMin, ElectionMax: alt.ElectionMax}
	}
	out.Add("Timers",
		"--heartbeat "+workload.FormatDuration(time.Duration(timers.Heartbeat))+" --election-timeout "+timeoutRange(timers.ElectionMin, timers.ElectionMax),
	)
	if best.Protocol == "raft" {
		out = append(out, raftSettings(&timers, usedPreVote(best.Usual))...)
		out = append(out, doc.Verbose.Facts(t.confirmation(best, &timers))...)
	}
	return out
}

// replicaRegions lists the regions of an option. If replicas share regions, it gives the number in each.
func replicaRegions(o *finding.Option) string {
	if o.Layout == "" {
		return strings.Join(o.Regions, ", ")
	}
	groups := lists.GroupBy(o.Regions, func(region string) string { return region })
	counts := lists.Map(groups, func(g lists.Group[string, string]) string { return fmt.Sprintf("%d in %s", len(g.Values), g.Key) })
	return strings.Join(counts, ", ")
}

// raftSettings returns timers in the syntax of etcd and Consul. It states pre-vote, which etcd leaves off before 3.5.
func raftSettings(timers *result.AdvisedTimers, preVote bool) doc.Facts {
	etcd := fmt.Sprintf("--heartbeat-interval=%d --election-timeout=%d --pre-vote=%t",
		timers.Heartbeat/1e6, timers.ElectionMin/1e6, preVote)
	multiplier := (timers.ElectionMin + 1e9 - 1) / 1e9
	consul := fmt.Sprintf("performance { raft_multiplier = %d }", multiplier)
	if multiplier > maxMultiplier {
		consul = fmt.Sprintf("does not support timeouts this long: the maximum raft_multiplier is %d", maxMultiplier)
	}
	return doc.Facts{
		{Label: "etcd", Items: []string{etcd}},
		{Label: "Consul", Level: doc.Verbose, Items: []string{consul}},
	}
}

// estimates returns the failover time and the maximum load of the main option, and the workload.
func (t *report) estimates() (out doc.Facts) {
	whose := ""
	if t.f.Main != 0 {
		whose = t.f.Options[t.f.Main].Protocol + ": "
	}
	if t.Outages != nil {
		s := &t.Outages.Settings[t.Timer]
		p50, _ := values.OfSetting(s, "election.first_commit")
		if p99, known := values.OfSetting(s, "election.first_commit.p99"); known {
			items := []string{fmt.Sprintf("%sp50 %s, p99 %s in %s trials", whose, wording.Time(p50), wording.Time(p99), doc.Count(s.Trials))}
			if s.Config.Crash == result.CrashRegion {
				items[0] += " that lose the leader's region"
			}
			var faster []string
			for _, f := range t.f.Failovers {
				faster = append(faster, fmt.Sprintf("p%d %s", f.Percent, wording.Time(f.Rival)))
			}
			if faster != nil {
				items = append(items, t.Rival.Names[1]+" is faster: "+strings.Join(faster, ", "))
			}
			out.Add("Failover", items...)
		}
	}
	if l := t.Load; l != nil {
		rate := doc.PerSecond.Format(l.Rate)
		if !l.Found {
			rate = "at least " + rate
		} else if l.Rate == 0 {
			rate = "no rate"
		}
		seeds := "one seed"
		if l.Fresh != nil {
			seeds = fmt.Sprintf("%d of %d seeds", l.Fresh.Met, l.Fresh.Runs)
		}
		items := []string{fmt.Sprintf("%s%s with p99 under %s (--cost %s, %s)", whose, rate, doc.Duration(l.Limit), l.Cost, seeds)}
		cfg := t.f.Options[0].Usual.Config.Value()
		if isEven := cfg.Arrival == workload.ArrivalConstant; isEven && l.Found && l.Rate > 0 {
			items = append(items, "arrivals were evenly spaced; "+doc.Keep("--arrival poisson")+" can give less")
		}
		if need := l.Uncertain; need != nil {
			items = append(items, "this is uncertain, because "+wording.WhyUncertain(*need)+" with sweep --find-max")
		}
		var busiest doc.Facts
		if l.Voter != nil {
			items = append(items, "bottleneck: "+slowVoter(l.Voter))
		} else if l.EndedBy != nil {
			items = append(items, "bottleneck: "+wording.WhatEndedSearch(l.EndedBy))
		} else if b := l.Bottleneck; b != nil && l.Found {
			items = append(items, wording.Limit(b))
		} else if b != nil {
			busiest = doc.Facts{{Level: doc.Verbose, Items: []string{wording.Limit(b)}}}
		}
		out = slices.Concat(out, doc.Labeled("Max load", items...), busiest)
	}
	var load []string
	if t.Rate > 0 {
		load = append(load, "open loop "+doc.PerSecond.Format(t.Rate))
	} else if t.f.Tested {
		load = append(load, "closed loop")
	}
	if t.Clients > 0 {
		load = append(load, doc.Plural(t.Clients, "region"))
	}
	if r := t.Reads; r != nil {
		load = append(load, wording.Share(r.Share)+" reads in "+r.Mode+" mode")
	}
	if stale, known := t.f.Options[0].Usual.Values["stale_reads"]; known {
		load = append(load, wording.Share(stale.Average().Value)+" of them stale")
	}
	if t.Conflicts > 0 {
		load = append(load, assumedConflicts(t.Conflicts))
	}
	out.Add("Load", strings.Join(load, ", "))
	cfg := t.f.Options[0].Usual.Config.Value()
	if cfg.Loss > 0 && cfg.Packets != "" {
		out.Add("Network", fmt.Sprintf("%.6g%% packet loss with TCP %s", 100*cfg.Loss, cfg.Packets))
	}
	if cfg.Like != "" {
		cfg.Heartbeat, cfg.ElectionMin = 0, 0 // The advice has its own timers.
		out = append(out, wording.Like(&cfg)...)
	}
	return out
}

func assumedConflicts(rate float64) string {
	return strconv.FormatFloat(100*rate, 'g', 3, 64) + "% conflicts assumed"
}

// notes returns what else can change the reader's conclusion, followed by remarks on the protocols.
func (t *report) notes() doc.Facts {
	var notes, minor []string
	if alt := t.Recommended(); alt != nil {
		if alt.WaitsFor == alt.Nodes {
			notes = append(notes, "With "+alt.Protocol+", a crash of any replica stops all clients.")
		}
		if alt.ReadsInLog {
			notes = append(notes, "The reads of "+alt.Protocol+" go through the log.")
		}
	}
	if o := lists.Find(t.f.Options, func(o finding.Option) bool { return o.OutOfOrder }); o != nil {
		minor = append(minor, "The results of "+o.Protocol+" are with --out-of-order.")
	}
	if r := t.Rival; r != nil && r.RepeatsFirst() {
		notes = append(notes, "This older result has no valid response times for "+r.Names[1]+"; run advise again.")
	}
	if t.f.NotThrifty {
		minor = append(minor, wording.NotThrifty)
	}
	notes = append(notes, wording.NotesBesides(t.Notes, t.RunWarnings)...)
	return wording.Remarks(append(notes, minor...)).VerboseFrom(len(notes))
}

// slowVoter says which voter limits the load.
func slowVoter(v *result.AdvisedVoter) string {
	text := fmt.Sprintf("replica n%d falls behind at a higher rate", v.Node)
	if v.Region != "" {
		text = "the replica in " + v.Region + " falls behind at a higher rate"
	}
	if v.Limit != nil {
		text += ", limited by " + finding.LimitOfReplica(v.Limit)
	}
	return text
}
