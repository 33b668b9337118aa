package finding

import (
	"math"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/smr"
)

// Advice is the answer of consbench advise.
type Advice struct {
	// Options holds all candidates, starting with the recommended one. The first Shown are the columns of Rows.
	Options []Option
	Shown   int
	Main    int // index of the option that the timers, the failover trials and the maximum load describe
	Rows    []AdviceRow

	// Tested is false for an older file, which has only medians over all clients, and no verdicts.
	Tested bool

	// Losses lists where another option is significantly better than the recommended one.
	Losses []AdviceLoss
	// Failovers lists the percentiles of the failover time in which the rival is significantly faster than
	// the main option.
	Failovers []FasterFailover

	Outage string // the metric that measures an outage
}

// Option is a protocol in a placement.
type Option struct {
	Protocol   string
	Nodes      int
	Regions    []string // of each node, starting with the leader; empty without a topology
	Leaderless bool
	Heartbeat  int64 // 0 if it is not known

	Usual, Crash *result.AdvisedRun         // Crash is nil if it was not simulated
	Alternative  *result.AdvisedAlternative // nil for the main protocol and its rival
}

// Leader returns the leader's region, or "" if there is none.
func (o *Option) Leader() string {
	if o.Leaderless || len(o.Regions) == 0 {
		return ""
	}
	return o.Regions[0]
}

// Aspect names a figure that each option has.
type Aspect struct {
	Metric string
	Region string // empty for a figure over all clients
	Crash  bool   // it is measured in the runs with a crash
}

// AdviceRow is one aspect of the options that are shown.
type AdviceRow struct {
	Aspect
	Cells []Cell
}

// AdviceLoss is an aspect in which an option is significantly better than the recommended one.
type AdviceLoss struct {
	Aspect
	Option int
	Hidden bool // no cell of the table marks a loss in this aspect, or for a region in its median
}

// FasterFailover is a percentile of the rival's failover time.
type FasterFailover struct {
	Percent int
	Rival   values.Figure
}

// mostOptions is the number of columns that fit a terminal.
const mostOptions = 5

// Advise returns the answer of a.
func Advise(a *result.Advice) *Advice {
	f := &Advice{Options: options(a), Outage: "unavailable", Failovers: fasterFailovers(a)}
	f.Shown, f.Tested = min(len(f.Options), mostOptions), f.Options[0].Usual.Versus != nil
	f.Main = slices.IndexFunc(f.Options, func(o Option) bool { return o.Usual == &a.Places[a.Place].AdvisedRun })
	kinds := []string{"response"}
	switch r := a.Reads; {
	case r == nil:
	case r.Share >= 1:
		kinds = []string{"read"}
	default:
		if kinds = []string{"read", "write"}; r.Mode == string(smr.ReadStale) { // reads succeed while writes wait
			f.Outage = "write.unavailable"
		}
	}
	for _, kind := range kinds {
		f.addRow(Aspect{Metric: kind + ".p50"})
		for _, l := range f.Options[0].Usual.Versus {
			if l.Metric == kind+".p50" && l.Region != "" {
				f.addRow(Aspect{Metric: l.Metric, Region: l.Region})
			}
		}
		f.addRow(Aspect{Metric: kind + ".p99"})
	}
	for _, metric := range []string{f.Outage, "response.p50", "response.p99"} {
		f.addRow(Aspect{Metric: metric, Crash: true})
	}
	for i := 1; i < len(f.Options); i++ {
		f.addLosses(i, f.Options[i].Usual, false)
		f.addLosses(i, f.Options[i].Crash, true)
	}
	return f
}

// options returns the candidates in order of interest: the recommended one, the best placement of each
// size, the alternatives, and the rest.
func options(a *result.Advice) []Option {
	name := a.Protocol
	if name == "" && a.Outages != nil {
		name = a.Outages.Settings[0].Config.Protocol
	}
	var main Option
	var sizes, alternatives, rest []Option
	for i := range a.Places {
		p := &a.Places[i]
		o := Option{Protocol: name, Nodes: p.Nodes, Regions: p.Regions, Leaderless: a.Leaderless, Heartbeat: p.Heartbeat, Usual: &p.AdvisedRun, Crash: p.Crash}
		switch sameSize := p.Nodes == a.Places[a.Place].Nodes; {
		case i == a.Place:
			if c := a.LeaderCrash(); o.Crash == nil && c != nil {
				o.Crash = &c.AdvisedRun
			}
			o.Heartbeat = a.Timers[a.Timer].Heartbeat
			main = o
		case sameSize || i == 0 || a.Places[i-1].Nodes != p.Nodes:
			sizes = append(sizes, o)
		default:
			rest = append(rest, o)
		}
	}
	for i := range a.Alternatives {
		alt := &a.Alternatives[i]
		alternatives = append(alternatives, Option{alt.Protocol, alt.Nodes, alt.Regions, true, alt.Heartbeat, &alt.AdvisedRun, &alt.Crash, alt})
	}
	if r := a.Rival; r != nil {
		rival := main
		rival.Protocol, rival.Usual, rival.Crash = r.Names[1], &r.Response[1], r.Crash
		alternatives = append(alternatives, rival)
	}
	all := slices.Concat([]Option{main}, sizes, alternatives, rest)
	if alt := a.Recommended(); alt != nil {
		i := slices.IndexFunc(all, func(o Option) bool { return o.Alternative == alt })
		all = slices.Concat(all[i:i+1], all[:i], all[i+1:])
	}
	return all
}

func (f *Advice) addRow(of Aspect) {
	row := AdviceRow{of, make([]Cell, f.Shown)}
	for i, o := range f.Options[:f.Shown] {
		run := o.Usual
		if of.Crash {
			run = o.Crash
		}
		if run == nil {
			continue
		}
		if at := slices.IndexFunc(run.Versus, func(l result.Line) bool { return l.Metric == of.Metric && l.Region == of.Region }); at >= 0 {
			row.Cells[i] = typical(run.Versus[at].B, run.Versus[at].MeanB)
			row.Cells[i].Line = &run.Versus[at]
		} else if s, known := run.Values[of.Metric]; known && of.Region == "" {
			row.Cells[i] = Cell{Value: s.Median, Known: true, AtLeast: s.AtLeast}
		}
	}
	f.Rows = append(f.Rows, row)
}

// addLosses records the lines in which the runs of an option are better than those of the recommended one.
func (f *Advice) addLosses(option int, run *result.AdvisedRun, crash bool) {
	if run == nil {
		return
	}
	better := func(c Cell) bool { return c.Line != nil && c.Line.Verdict == stat.Better.String() }
	for _, l := range run.Versus {
		kind, _, _ := strings.Cut(l.Metric, ".")
		isLatency := measure.Lookup(l.Metric).IsLatency()
		// With reads, the rows of each kind replace the response time over both kinds.
		replaced := kind == "response" && !crash && f.Rows[0].Metric != "response.p50"
		if !better(Cell{Line: &l}) || replaced || !isLatency && l.Metric != f.Outage {
			continue
		}
		of := Aspect{l.Metric, l.Region, crash}
		marked := slices.ContainsFunc(f.Rows, func(r AdviceRow) bool {
			return (r.Aspect == of || l.Region != "" && r.Aspect == Aspect{kind + ".p50", l.Region, crash}) && slices.ContainsFunc(r.Cells, better)
		})
		f.Losses = append(f.Losses, AdviceLoss{of, option, !marked})
	}
}

// fasterFailovers compares the failover trials of the main protocol and its rival.
func fasterFailovers(a *result.Advice) (faster []FasterFailover) {
	if a.Rival == nil {
		return nil
	}
	main, rival := &a.Outages.Settings[a.Timer], &a.Outages.Settings[len(a.Timers)+a.Timer]
	for _, percent := range []int{50, 90, 99} {
		metric := "election.first_commit" + map[int]string{90: ".p90", 99: ".p99"}[percent]
		x, inMain := values.OfSetting(main, metric)
		y, inRival := values.OfSetting(rival, metric)
		low, _ := failoverInterval(main, percent)
		_, high := failoverInterval(rival, percent)
		if inMain && inRival && !y.AtLeast && high < low && x.Value > (1+stat.DefaultTolerance)*y.Value {
			faster = append(faster, FasterFailover{percent, y})
		}
	}
	return faster
}

// failoverInterval returns the 95% confidence interval of a percentile of the failover time. Its ends are
// the percentiles two standard errors of rank away.
func failoverInterval(s *result.ElectionSetting, percent int) (low, high float64) {
	quantiles := s.Phases.FirstCommit.Quantiles
	at := func(percent int) float64 {
		if percent = min(max(percent, 0), 100); percent < len(quantiles) && quantiles[percent] != nil {
			return float64(*quantiles[percent])
		}
		return math.Inf(1) // an abandoned trial
	}
	margin := int(math.Ceil(2 * math.Sqrt(float64(percent*(100-percent))/float64(max(s.Trials, 1)))))
	return at(percent - margin), at(percent + margin)
}
