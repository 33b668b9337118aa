package gate

import (
	"fmt"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// The numbers of runs that the gate asks for.
const (
	usualRepeat = 10 // The limits of live runs were measured with it.
	faultRepeat = 30 // Ten seeds mostly leave even a doubled outage undecided.
)

func (p *filePair) simulatesFaults() bool { return !p.New.isLive() && len(p.configs[0].Faults) > 0 }

// advisedRepeat returns the number of runs that the files should have. If they have it, it returns the number that
// halves their intervals.
func (p *filePair) advisedRepeat() int {
	advised := usualRepeat
	if p.simulatesFaults() {
		advised = faultRepeat
	}
	if p.pairs() < advised {
		return advised
	}
	return min(4*p.pairs(), config.MaxRepeat)
}

// judgeFewRuns judges runs that are too few for the default limits. Only the user's thresholds and the failed
// commands are checked. If the default limits apply, it leaves the main metrics undecided.
func (p *filePair) judgeFewRuns(g *ledger) {
	g.add(p.failureChecks()...)
	p.checkThresholds(g)
	undecided := lists.Map(p.shownMetrics(), func(name string) *check {
		c := p.newCheck(measure.Lookup(name))
		c.setUndecided("too few runs")
		if name == "unavailable" && p.hasFailoversByHand() {
			c.note = result.NoteFewFailovers
		}
		return c
	})
	if len(p.Thresholds) == 0 || p.KeepDefaults {
		g.add(undecided...)
		g.RepeatOld, g.Repeat = p.repeatCommand(0), p.repeatCommand(1)
		return
	}
	why := fmt.Sprintf("only --threshold and the failed commands were checked, because the default limits need "+
		"at least %d runs; use --repeat %d", stat.MinPairs, p.advisedRepeat())
	if p.hasFailoversByHand() {
		why += ", and cause a failover in each run"
	}
	g.Skipped = append(g.Skipped, result.GateSkip{Source: p.Old.Name, Run: p.id.title, Why: why, Reason: result.SkipFewRuns})
	for _, c := range undecided {
		if !p.hasThreshold(c.metric) {
			g.noteUnjudged(c)
		}
	}
}

// shownMetrics returns the metrics that describe undecided runs. The maximum stands in for a p99 that a file lacks.
func (p *filePair) shownMetrics() []string {
	tail := "response.p99"
	if !p.figures(measure.Lookup(tail)).bothKnown() {
		tail = "response.max"
	}
	names := []string{"throughput", "response.p50", tail}
	outage := mustParse(outageLimitOf(p.configs[0]))[0].Metric
	c := p.newCheck(outage)
	hasOutage := c.bothKnown() && max(c.old.Value, c.new.Value) > float64(c.ordinaryGap)
	if hasOutage || len(p.configs[0].Faults) > 0 {
		names = append(names, outage.Name)
	}
	return names
}

// repeatCommand returns the command that saves the file of a side with enough runs, or nil if it has enough.
func (p *filePair) repeatCommand(side int) []string {
	enough := stat.MinPairs
	if p.simulatesFaults() {
		enough = faultRepeat
	}
	if len(p.runs[side]) >= enough {
		return nil
	}
	s := p.sides()[side]
	repeated := s.Config
	repeated.Repeat = p.advisedRepeat()
	command := append(config.Command("run", config.RerunFlags(repeated)), s.accessFlags()...)
	return append(command, "-o "+config.Quote(s.Name))
}
