package advicereport

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/report/content"
	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
)

// details returns the sections of the verbose report that follow the answer.
func (t *report) details() []doc.Section {
	figures := doc.Section{Title: "Measurements", Level: doc.Verbose}
	figures.Add(slices.Concat(t.options(), t.timers(), t.failures())...)
	if l := t.Load; l != nil {
		figures.Add(doc.Note("The maximum load is the rate at which p99 is twice as high as under light load " + t.refer(l.More) + "."))
	}
	figures.Add(wording.MinorWarnings(t.RunWarnings))
	more := doc.Section{Title: "Commands that reproduce the measurements", Name: "Commands", Level: doc.Verbose}
	more.Add(t.commands)
	return []doc.Section{figures, more, content.MeasuredOn(&t.Environment, nil).At(doc.Verbose)}
}

// refer returns the reference to a command, such as "[1]". Equal commands share a number.
func (t *report) refer(command []string) string {
	if f := lists.Find(t.commands, func(f doc.Fact) bool { return slices.Equal(f.Items, command) }); f != nil {
		return f.Label
	}
	n := "[" + strconv.Itoa(len(t.commands)+1) + "]"
	t.commands = append(t.commands, doc.Fact{Label: n, Items: command, Command: true})
	return n
}

// overSeeds returns the average of a time metric over seeds, with its range if the seeds differ noticeably.
func overSeeds(r *result.AdvisedRun, metric string) doc.Cell {
	s, known := r.Values[metric]
	if !known {
		return doc.Cell{}
	}
	average := s.Average()
	c := doc.Cell{Value: average.Value, Unit: doc.Nanoseconds, AtLeast: average.AtLeast}
	if s.High-s.Low > result.RelevantChange/2*average.Value {
		c.Low, c.High, c.HighAtLeast = s.Low, s.High, s.HighAtLeast
	}
	return c
}

// options returns the tables of all options without faults and with a crash, and where they run.
func (t *report) options() []doc.Block {
	table := &doc.Table{Title: "Option", Columns: []doc.Column{{}, {Name: "p50"}, {Name: "p99"}, {Name: doc.Keep("fast path")}, {Name: "p50 without " + doc.Keep("leader's region")}, {Name: "rerun"}}}
	crash := &doc.Table{Title: "With a crash", Columns: []doc.Column{{}, {Name: "outage"}, {Name: "p50"}, {Name: "p99"}, {Name: "rerun"}}}
	var regions []doc.Block
	for _, o := range t.f.Options {
		var fast, lost doc.Cell
		if share, known := o.Usual.Values["fast_path"]; known {
			fast = doc.Words(wording.Share(share.Average().Value))
		}
		for i := range t.Places {
			if p := &t.Places[i]; o.Usual == &p.AdvisedRun && o.Leader() != "" {
				if lost = doc.Time(p.Lost); p.Lost == nil {
					lost = doc.Words("no quorum")
				}
			}
		}
		name := runName(o.Name(), o.Usual)
		table.Rows = append(table.Rows, []doc.Cell{name, overSeeds(o.Usual, "response.p50"), overSeeds(o.Usual, "response.p99"), fast, lost, doc.Words(t.refer(o.Usual.More))})
		if len(o.Regions) > 0 {
			regions = append(regions, doc.Note(o.Name()+": "+strings.Join(o.Regions, ", ")))
		}
		if o.Crash != nil {
			crash.Rows = append(crash.Rows, t.failureRow(o.Name(), o.Crash))
		}
	}
	seeds := t.f.Options[0].Usual.Values["response.p50"]
	note := "The times are " + wording.Legend(nil, wording.Runs{Most: seeds.Count, Means: seeds.Mean != nil}) + ", with the range if the seeds differ."
	if t.f.Options[t.f.Main].Leader() != "" {
		note += " The time without the leader's region is calculated for the worst-placed new leader."
	}
	table.Compact() // Columns that apply to no option are left out.
	blocks := []doc.Block{table, doc.Note(note)}
	blocks = append(blocks, regions...)
	for _, alt := range t.Alternatives {
		text := fmt.Sprintf("%s waits for %d of %d replicas, with an election timeout of %s", alt.Protocol, alt.WaitsFor, alt.Nodes, timeoutRange(alt.ElectionMin, alt.ElectionMax))
		if alt.AssumedConflicts > 0 {
			text += " and " + assumedConflicts(alt.AssumedConflicts)
		}
		if alt.ReadsInLog {
			text += ". Its reads go through the log"
		}
		blocks = append(blocks, doc.Note(text+"."))
	}
	outage := "the longest time in which no client gets a response; the clients of the crashed replica may wait longer"
	if t.f.HasDowntime() {
		outage = "the downtime of the worst-served clients"
	}
	note = "In every seed, the leader crashes, or else the first replica. The outage is " + outage + ". The percentiles cover the whole run."
	if len(crash.Rows) < len(table.Rows) {
		note += " The other options did not run with a crash."
	}
	return append(blocks, crash, doc.Note(note))
}

// runName returns the first cell of a row, which marks runs that stalled or were overloaded.
func runName(name string, r *result.AdvisedRun) doc.Cell {
	if r.Stalled {
		return doc.Cell{Text: name, Tone: doc.Doubt, Note: "(stalled)"}
	}
	if r.Overloaded {
		return doc.Cell{Text: name, Tone: doc.Doubt, Note: "(overloaded)"}
	}
	return doc.Words(name)
}

func (t *report) failureRow(name string, r *result.AdvisedRun) []doc.Cell {
	return []doc.Cell{runName(name, r), overSeeds(r, t.f.Outage), overSeeds(r, "response.p50"), overSeeds(r, "response.p99"), doc.Words(t.refer(r.More))}
}

// timers returns the failover times and the needless elections with each timeout.
func (t *report) timers() (blocks []doc.Block) {
	if t.Outages == nil {
		return nil
	}
	table := &doc.Table{Title: "Election timeout", Columns: []doc.Column{{}, {Name: "failover p50"}, {Name: "p90"}, {Name: "p99"}, {Name: "needless elections"}, {Name: "rerun"}}}
	for i := range t.Outages.Settings {
		s, one := &t.Outages.Settings[i], &t.Timers[i%len(t.Timers)]
		var needless, more doc.Cell
		if i < len(t.Timers) && one.Hours > 0 {
			needless, more = doc.Words("none in "+doc.Short(int64(one.Hours*float64(time.Hour)))), doc.Words(t.refer(one.More))
			if n := one.Values["needless_elections"].High; n > 0 {
				needless = doc.Words("up to " + doc.Number(n) + "/h")
			}
		}
		failover := func(statistic string) doc.Cell {
			return wording.FigureCell(values.OfSetting(s, "election.first_commit"+statistic))
		}
		table.Rows = append(table.Rows, []doc.Cell{
			doc.Words(s.Config.Protocol + " " + timeoutRange(one.ElectionMin, one.ElectionMax)), failover(""), failover(".p90"), failover(".p99"), needless, more,
		})
	}
	first := &t.Outages.Settings[0]
	crashes := doc.Count(first.Trials) + " " + cmp.Or(first.Config.Crash, result.CrashLeader) + " crashes"
	blocks = []doc.Block{table, doc.Note("Each row summarizes " + crashes + " in an idle cluster, until the next commit " + t.refer(t.Outages.Rerun) +
		". Needless elections were counted only for the timeouts that the advice considered. A timeout shorter than ten heartbeat intervals leaves no margin for machine or network pauses.")}
	if main := &t.f.Options[t.f.Main]; t.f.Main != 0 && main.Protocol == "raft" {
		blocks = append(blocks, raftSettings(&t.Timers[t.Timer], first.Config.PreVote))
	}
	return blocks
}

// failures returns the effect of each failure on the main option.
func (t *report) failures() []doc.Block {
	table := &doc.Table{Title: "If", Columns: []doc.Column{{}, {Name: "outage"}, {Name: "p50"}, {Name: "p99"}, {Name: "rerun"}}}
	normalGap := t.Failures[0].Values[t.f.Outage].High // the normal gap between two commands
	for _, c := range lists.Pointers(t.Failures) {
		row := t.failureRow(c.Name, &c.AdvisedRun)
		if v := c.Values[t.f.Outage].Average(); v.Value <= 2*normalGap && !v.AtLeast {
			row[1] = doc.Cell{}
		}
		table.Rows = append(table.Rows, row)
	}
	if t.NoDisk != nil {
		name := "disk takes 0s"
		if t.Disk.Distribution == nil {
			name += ", not " + doc.Short(t.Disk.P50)
		}
		table.Rows = append(table.Rows, t.failureRow(name, t.NoDisk))
	}
	main := &t.f.Options[t.f.Main]
	note := "These runs are for " + main.Name() + "."
	if cfg := main.Usual.Config.Value(); !main.Leaderless && !cfg.BlockingSync {
		note = wording.Sentences(note, wording.HiddenDisk)
	}
	return []doc.Block{table, doc.Note(note)}
}
