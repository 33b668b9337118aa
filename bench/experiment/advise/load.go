package advise

import (
	"slices"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/cost"
	"github.com/consbench/consbench/bench/experiment/sweep"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/workload"
)

const (
	leastLoad = 2_000   // commands a second from which on the search looks, or the load that was asked for
	mostLoad  = 100_000 // up to which, or ten times that load
	precision = .02

	longestProbe = 10 * time.Second // longer runs at the highest load would take minutes
)

// configAt returns the configuration of the search at a rate.
type configAt = func(rate sweep.Value) (bench.Config, error)

// load searches for the load at which the 99th percentile is twice that of the placement, or a voter falls behind. It
// skips the search if the placement is already overloaded, if its responses take no time, or if the disk needs runs
// longer than longestProbe.
func (a *advisor) load() error {
	place := a.recommended()
	p99 := place.Values["response.p99"].Average()
	if p99.AtLeast || place.Overloaded {
		a.note("The maximum load was not measured, because " + a.Main.Name + " does not keep up even with the requested --rate.")
		return nil
	}
	if p99.Value == 0 {
		a.note("The maximum load was not measured, because responses take no time under light load, so there is no p99 to double. Add --cost.")
		return nil
	}
	length := max(time.Second, a.base.DiskSpan())
	if length > longestProbe {
		a.note("The maximum load was not measured, because this disk needs runs of " +
			duration(length) + ". Use consbench sweep with that --duration.")
		return nil
	}
	limit, err := stat.ParseLimit("response.p99<=" + sweep.Duration.Round(2*p99.Value).Text)
	if err != nil {
		return err
	}
	own := append(slices.Clone(a.chosen), "duration", duration(length), "warmup", "200ms")
	if a.conflictsAffect(&a.Main) { // The limit was measured with these conflicts.
		own = append(own, a.assumed...)
	}
	costs := a.base.Cost
	if costs == "" {
		costs = cost.Recommended
		own = append(own, "cost", costs)
	}
	from := sweep.Rate.Round(max(a.base.Rate, leastLoad))
	to := sweep.Rate.Round(max(10*a.base.Rate, mostLoad))
	at := func(v sweep.Value) (bench.Config, error) {
		return a.Config(append(slices.Clone(own), "rate", v.Text)...)
	}

	a.Progress("measuring the maximum load")
	curve, long, err := a.search(at, from, to, limit)
	if asked := sweep.Rate.Round(max(a.base.Rate, 1)); err == nil && curve.Found.Value == "" && asked.Number < from.Number {
		from, to = asked, from // the capacity is below leastLoad
		curve, long, err = a.search(at, from, to, limit)
	}
	if err != nil {
		return err
	}
	found := curve.Found
	load := &result.AdvisedLoad{Cost: costs, Found: found.Above != "", Limit: int64(limit.Limit)}
	if found.Value != "" {
		v, err := sweep.Rate.Parse(found.Value)
		if err != nil {
			return err
		}
		load.Rate = v.Number
		load.Fresh, load.Uncertain = found.Fresh, found.Uncertain
		a.atMaxLoad = curve.PointAt(found.Value)
		ran := a.atMaxLoad.Config.Value()
		load.Duration = int64(ran.Duration)
		if found.Fresh != nil && !found.Fresh.Holds {
			a.note("Runs with fresh seeds did not confirm the maximum load.")
		}
		_, load.Bottleneck = curve.Bottleneck()
	}
	load.EndedBy = curve.PointAt(found.Above).Limit()
	cfg, err := at(to)
	if err != nil {
		return err
	}
	load.More = config.Command("run", config.RerunFlags(cfg))
	if load.Found {
		mayBeLengthened := cfg.Sizes != "" || cfg.DiskBandwidth > 0 || cfg.DatabaseSync > 0 // --duration would prevent that.
		flags := slices.DeleteFunc(config.RerunFlags(cfg), func(f config.Flag) bool {
			return f.Setting.Name == "rate" || f.Setting.Name == "duration" && mayBeLengthened
		})
		load.More = append(config.Command("sweep", flags), "--find-max "+config.Quote(limit.String()),
			"--over "+config.Quote("rate="+from.Text+".."+to.Text), "--precision "+workload.Probability(precision).String())
	}
	a.advice.Load = load
	if long.config.Rate != load.Rate || long.Run == nil { // There is no answer, or it is uncertain for lack of that run.
		return nil
	}
	return a.limitToVoters(at, load, long)
}

// limitToVoters lowers the load to one that every voter sustains.
func (a *advisor) limitToVoters(at configAt, load *result.AdvisedLoad, long longRun) error {
	sustained, voter, err := a.lowerToSustained(at, long)
	if err != nil || voter == nil {
		return err
	}
	// The other evidence of the search describes its higher rate.
	load.Fresh, load.Bottleneck, load.EndedBy = nil, nil, nil
	load.Rate, load.Found, load.Voter = sustained.config.Rate, true, voter
	a.atMaxLoad = nil
	if sustained.Run != nil {
		load.More = config.Command("run", config.RerunFlags(sustained.config))
	}
	return nil
}

// search finds the highest sustainable rate that meets limit, as consbench sweep --find-max does. It also returns the
// last long run that repeated an answer.
func (a *advisor) search(at configAt, from, to sweep.Value, limit stat.Threshold) (_ *result.SweepCurve, long longRun, _ error) {
	base, err := at(from)
	if err != nil {
		return nil, long, err
	}
	s, err := sweep.Run(a.ctx, sweep.Options{
		Base: base, Over: []sweep.Axis{{Setting: "rate", Kind: sweep.Rate, From: from, To: to}},
		Curves: []sweep.Curve{{Protocol: base.Protocols[0], Config: at}},
		Repeat: 1, Limiter: a.limiter, Objective: []stat.Threshold{limit}, Precision: precision, EndFirst: true,
		ChooseDuration: true, Run: a.Run,
		Repeated: func(run *result.Run, cfg *bench.Config) { long = longRun{run, *cfg} },
	})
	if err != nil {
		return nil, long, err
	}
	failed := s.FailedRuns(s.CurveName)
	a.advice.FailedRuns = append(a.advice.FailedRuns, failed...)
	return &s.Curves[0], long, nil
}
