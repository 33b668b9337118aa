package finding

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// Advice is the answer of consbench advise.
type Advice struct {
	Comparison // the table, whose sides are the first options

	// Options holds all candidates, starting with the recommended one.
	Options []Option
	Main    int // index of the option that the timers, the failover trials and the maximum load describe

	Reasons []Reason // for the other options in the table, and for all alternatives

	// Tested is false for an older file, which has only medians over all clients, and no verdicts.
	Tested bool

	// Losses lists where another option is significantly better than the recommended one.
	Losses      []AdviceLoss
	LargestLoss *AdviceLoss // nil if there is none
	// Failovers lists the percentiles of the failover time in which the rival is significantly faster than
	// the main option.
	Failovers []FasterFailover

	NotThrifty bool // [ThriftyMatters] holds for an option

	Etcd *EtcdDisk // nil unless the main option is Raft with a disk

	// Outage is the metric that measures an outage. It is the downtime of the worst-served clients or, in an older file,
	// the longest gap of the whole cluster.
	Outage string
}

// HasDowntime reports whether the outages are those of the worst-served clients.
func (f *Advice) HasDowntime() bool { return f.Outage == "downtime" }

// Option is a protocol in a placement.
type Option struct {
	Protocol   string
	Nodes      int
	Regions    []string // of each node, starting with the leader; empty without a topology
	Layout     string   // the nodes in each region, such as 2+2+1; empty unless several regions have nodes, and some share one
	Leaderless bool
	OutOfOrder bool       // it ran with out-of-order commit
	Heartbeat  int64      // 0 if it is not known
	Guarantees Guarantees // unknown in an older file

	Usual, Crash *result.AdvisedRun         // Crash is nil if it was not simulated
	Alternative  *result.AdvisedAlternative // nil for the main protocol and its rival
}

// Name returns a name such as "raft ×3, us-west-1", with the number of replicas and the leader's region.
// If replicas share regions, their layout takes the place of that number, as in "raft 2+2+1, us-west-1".
func (o *Option) Name() string {
	size := cmp.Or(o.Layout, "×"+strconv.Itoa(o.Nodes))
	return strings.TrimSuffix(fmt.Sprintf("%s %s, %s", o.Protocol, size, o.Leader()), ", ")
}

// layoutOf returns [Option.Layout] for the regions of the nodes.
func layoutOf(regions []string) string {
	groups := lists.GroupBy(regions, func(region string) string { return region })
	if len(groups) <= 1 || len(groups) == len(regions) {
		return ""
	}
	sizes := lists.Map(groups, func(g lists.Group[string, string]) string { return strconv.Itoa(len(g.Values)) })
	return strings.Join(sizes, "+")
}

// Leader returns the leader's region, or "" if there is none.
func (o *Option) Leader() string {
	if o.Leaderless || len(o.Regions) == 0 {
		return ""
	}
	return o.Regions[0]
}

// thriftyMatters is [ThriftyMatters] for the runs of o. An older file lacks their configuration, but
// advise has given EPaxos conflicts by default.
func (o *Option) thriftyMatters(cfg *config.Config) bool {
	if o.Usual.Config.IsZero() {
		return o.Protocol == "epaxos" && o.Nodes == 3
	}
	return ThriftyMatters(cfg, o.Protocol)
}

// Aspect names a figure that each option has.
type Aspect struct {
	Metric string
	Region string // empty for a figure over all clients
	Crash  bool   // it is measured in the runs with a crash
}

// withCrash is the [Row.Setting] of the runs with a crash.
const withCrash = "crash"

// AspectOf returns the aspect that a row of the advice shows.
func AspectOf(r Row) Aspect { return Aspect{r.Metric.Name, r.Region, r.Setting == withCrash} }

// Cell returns a figure of the option, with its comparison with the recommended option if there is one.
func (o *Option) Cell(of Aspect) Cell {
	run := o.Usual
	if of.Crash {
		run = o.Crash
	}
	if run == nil {
		return Cell{}
	}
	if l := lists.Find(run.Versus, func(l result.Line) bool { return l.Metric == of.Metric && l.Region == of.Region }); l != nil {
		cell := typical(l.B, l.MeanB)
		cell.Line = l
		return cell
	}
	seeds, known := run.Values[measure.InRegion(of.Metric, of.Region)]
	return CellOf(seeds.Average(), known)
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
	f := &Advice{Options: options(a), Outage: "unavailable", Failovers: fasterFailovers(a), Etcd: etcdDisk(a)}
	f.Tested = f.Options[0].Usual.Versus != nil
	for i, o := range lists.Pointers(f.Options) {
		o.Guarantees = sideAlone(result.Side{Config: o.Usual.Config}).Guarantees
		o.Layout = layoutOf(o.Regions)
		cfg := configOf(&result.Side{Config: o.Usual.Config})
		o.OutOfOrder = cfg.OutOfOrder
		f.NotThrifty = f.NotThrifty || o.thriftyMatters(&cfg)
		if i < mostOptions {
			f.Sides = append(f.Sides, Side{Name: o.Name()})
		}
	}
	f.Main = slices.IndexFunc(f.Options, func(o Option) bool { return o.Usual == &a.Places[a.Place].AdvisedRun })
	kinds := []string{"response"}
	switch r := a.Reads; {
	case r == nil:
	case r.Share >= 1:
		kinds = []string{"read"}
	default:
		kinds = []string{"read", "write"}
		if r.Mode == string(smr.ReadStale) { // reads succeed while writes wait
			f.Outage = "write.unavailable"
		}
	}
	if crash := f.Options[0].Crash; crash != nil && crash.Values["downtime"].Count > 0 {
		f.Outage = "downtime"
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
		if i < len(f.Sides) || f.Options[i].Alternative != nil {
			f.Reasons = append(f.Reasons, f.reason(i))
		}
	}
	f.Caveats = modelLimits([]config.Config{configOf(&result.Side{Config: f.Options[0].Usual.Config})}, nil)
	f.Warnings = a.RunWarnings
	f.LargestLoss = f.largestLoss(f.Losses)
	return f
}

// ShownOptions returns the options that the table has a column for, without their layouts and guarantees.
func ShownOptions(a *result.Advice) []Option {
	all := options(a)
	return all[:min(len(all), mostOptions)]
}

// options returns the candidates in order of interest: the recommended one, the best placement of each
// size and layout, the alternatives, and the rest.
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
		isLike := func(other *result.AdvisedPlace) bool {
			return other.Nodes == p.Nodes && layoutOf(other.Regions) == layoutOf(p.Regions)
		}
		switch {
		case i == a.Place:
			if c := a.LeaderCrash(); o.Crash == nil && c != nil {
				o.Crash = &c.AdvisedRun
			}
			o.Heartbeat = a.Timers[a.Timer].Heartbeat
			main = o
		case isLike(&a.Places[a.Place]) || i == 0 || !isLike(&a.Places[i-1]):
			sizes = append(sizes, o)
		default:
			rest = append(rest, o)
		}
	}
	for _, alt := range lists.Pointers(a.Alternatives) {
		alternatives = append(alternatives, Option{
			Protocol: alt.Protocol, Nodes: alt.Nodes, Regions: alt.Regions, Leaderless: true, Heartbeat: alt.Heartbeat,
			Usual: &alt.AdvisedRun, Crash: &alt.Crash, Alternative: alt,
		})
	}
	if r := a.Rival; r != nil && !r.RepeatsFirst() {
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
	row := Row{Metric: measure.Lookup(of.Metric), Region: of.Region}
	if of.Crash {
		row.Setting = withCrash
	}
	for side := range f.Sides {
		row.Cells = append(row.Cells, f.Options[side].Cell(of))
	}
	f.Rows = append(f.Rows, row)
}

// addLosses records the lines in which the runs of an option are better than those of the recommended one.
func (f *Advice) addLosses(option int, run *result.AdvisedRun, crash bool) {
	if run == nil {
		return
	}
	better := func(c Cell) bool { return c.Line != nil && c.Line.Is(stat.Better) }
	for _, l := range run.Versus {
		kind, _, _ := strings.Cut(l.Metric, ".")
		isLatency := measure.Lookup(l.Metric).IsLatency()
		// With reads, the rows of each kind replace the response time over both kinds.
		replaced := kind == "response" && !crash && f.Rows[0].Metric.Name != "response.p50"
		relevant := isLatency || l.Metric == f.Outage
		if !better(Cell{Line: &l}) || replaced || !relevant {
			continue
		}
		of := Aspect{l.Metric, l.Region, crash}
		marked := slices.ContainsFunc(f.Rows, func(r Row) bool {
			isRegionMedian := l.Region != "" && AspectOf(r) == Aspect{kind + ".p50", l.Region, crash}
			return (AspectOf(r) == of || isRegionMedian) && slices.ContainsFunc(r.Cells, better)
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
		metric := "election.first_commit"
		if percent != 50 {
			metric += ".p" + strconv.Itoa(percent)
		}
		x, inMain := values.OfSetting(main, metric)
		y, inRival := values.OfSetting(rival, metric)
		low, _ := failoverInterval(main, percent)
		_, high := failoverInterval(rival, percent)
		measured := inMain && inRival && !y.AtLeast
		significant := high < low && x.Value > (1+stat.DefaultTolerance)*y.Value
		if measured && significant {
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
		percent = min(max(percent, 0), 100)
		if percent < len(quantiles) && quantiles[percent] != nil {
			return float64(*quantiles[percent])
		}
		return math.Inf(1) // an abandoned trial
	}
	margin := int(math.Ceil(2 * math.Sqrt(float64(percent*(100-percent))/float64(max(s.Trials, 1)))))
	return at(percent - margin), at(percent + margin)
}
