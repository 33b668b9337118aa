package crosscheck

import (
	"fmt"
	"math"
	"slices"
	"strings"

	faults "github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/overload"
	"github.com/consbench/consbench/bench/smr"
)

// schedule reads the phases and the repeating faults from the configuration.
func (c *checker) schedule() schedule {
	s := schedule{repeats: map[int]bool{}, names: map[int]string{}}
	if c.cfg.RateTrace != nil {
		s.unqueued = max(50e6, 3*c.shortestResponse(), int64(overload.Unqueued(c.run, &c.cfg)))
		s.varies = !overload.ConstantRate(&c.cfg)
	}
	var at int64
	for _, phase := range c.cfg.Load() {
		s.phases = append(s.phases, span{at, at + int64(phase.For)})
		at += int64(phase.For)
	}
	rules, _ := c.cfg.Schedule()
	actions := faults.Expand(rules, smr.Time(c.period), c.cfg.Seed)
	starts := slices.DeleteFunc(actions, func(a faults.Action) bool { return a.Undo })
	for _, f := range c.faults {
		record := c.run.Faults[f.index]
		target := record.Target
		if starts[f.index].Fault.Every > 0 {
			s.repeats[f.number], target = true, record.Role
		}
		s.names[f.number] = fmt.Sprint(record.Action, record.Amount, target)
	}
	return s
}

// checkPeriods checks the rows of the periods, the periods with names, and that the rows add up to the run.
func (c *checker) checkPeriods() {
	s := c.schedule()
	rows := c.periods(s)
	const format = "{%s to %s, %s in %d pieces, outage: %v, overload: %v}"
	var got, want []string
	for _, p := range c.run.Periods {
		got = append(got, fmt.Sprintf(format, ns(p.From), ns(p.Until), ns(p.Length), p.Occurrences, p.Outage, p.Overload))
	}
	for _, row := range rows {
		var length int64
		for _, p := range row {
			length += p.length()
		}
		want = append(want, fmt.Sprintf(format, ns(row[0].from), ns(row[len(row)-1].to), ns(length), len(row),
			row[0].outage, row[0].overload))
		c.saw(overloadPeriod, row[0].overload)
		c.saw(pooledPeriod, len(row) > 1)
		c.saw(outagePeriod, row[0].outage)
	}
	if !slices.Equal(got, want) {
		c.errorf("the periods differ:\n    reported:  %s\n    reference: %s", got, want)
		return
	}
	belongs := c.membership(s)
	for i, row := range rows {
		c.comparePeriod(fmt.Sprint("period ", i), c.run.Periods[i], row, belongs)
	}
	named := c.namedPeriods(s, rows)
	if names := c.run.PeriodNames(); len(names) != len(named) {
		c.errorf("the periods have the names %v, but the reference has %v", names, named)
	}
	for name, times := range named {
		if p := c.run.NamedPeriod(name); p == nil {
			c.errorf("no period is named %s", name)
		} else {
			c.comparePeriod(name, *p, times, belongs)
		}
	}
	c.saw(combinedPeriod, len(c.run.CombinedPeriods) > 0)
	if len(rows) > 0 {
		c.checkPeriodSums()
	}
}

// comparePeriod checks the metrics of one period. It gives the period a name, because most rows have none.
func (c *checker) comparePeriod(title string, p result.Period, pieces []piece, belongs membership) {
	reference := c.periodFigures(pieces, belongs)
	if c.cfg.Groups > 1 {
		delete(reference, "throughput") // The reference does not give each node's responses their own shift.
	} else if c.knowsCommitStarts() {
		proposals := slices.DeleteFunc(c.log.proposedIn(c.start, c.start+c.period), func(p *proposal) bool {
			return !belongs(span{p.proposed - c.start, min(p.decided, p.applied) - c.start}, pieces)
		})
		ofReplicas, _, _ := proposalFigures(proposals)
		for name, f := range ofReplicas {
			if strings.HasPrefix(name, "commit.") {
				reference[name] = f
			}
		}
	}
	run, recording := *c.run, *c.recording
	p.Names = []string{"after"}
	run.Periods, run.CombinedPeriods = []result.Period{p}, nil
	recording.run = &run
	only := checker{recording: &recording}
	for name, f := range reference {
		only.compare(figures{name + "@after": f})
	}
	for _, problem := range only.problems {
		c.errorf("%s: %s", title, strings.Replace(problem, "@after", "", 1))
	}
}

// checkPeriodSums checks that the rows add up to the figures of the run.
func (c *checker) checkPeriodSums() {
	type sums struct {
		length                                               int64
		offered, acknowledged, completed, responses, commits uint64
	}
	var got sums
	for _, p := range c.run.Periods {
		got.length += p.Length
		got.offered += p.Offered
		got.acknowledged += p.Acknowledged
		got.completed += p.Completed
		got.responses += p.Latencies().Response.Count
		got.commits += p.Latencies().Commit.Count
	}
	r := c.run
	want := sums{
		length: r.Measured, offered: r.Commands.Offered, acknowledged: r.Commands.Acknowledged,
		completed: uint64(math.Round(r.Throughput * float64(r.Measured) / 1e9)),
		responses: r.Latency.Response.Count, commits: r.Latency.Commit.Count,
	}
	if got != want {
		c.errorf("the periods add up to %+v, but the run has %+v", got, want)
	}
}
