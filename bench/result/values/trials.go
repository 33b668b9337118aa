package values

import (
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
)

type ofSetting func(*result.ElectionSetting) (f Figure, known bool)

// ofTrials maps each metric to the function that reads it from the trials of a setting.
var ofTrials = func() map[string]ofSetting {
	m := map[string]ofSetting{
		"election.rounds":      meanRounds,
		"election.split_votes": splitVotes,
	}
	phase(m, "election.detected", func(p *result.ElectionPhases) *result.Phase { return &p.Detected })
	phase(m, "election.elected", func(p *result.ElectionPhases) *result.Phase { return &p.Elected })
	phase(m, "election.announced", func(p *result.ElectionPhases) *result.Phase { return &p.Announced })
	phase(m, "election.first_commit", func(p *result.ElectionPhases) *result.Phase { return &p.FirstCommit })
	return m
}()

// InTrials reports whether election trials measure a metric.
func InTrials(metric string) bool { return ofTrials[metric] != nil }

// meanRounds reads the rounds per trial. That is a lower bound if a trial was abandoned without a leader.
func meanRounds(s *result.ElectionSetting) (Figure, bool) {
	return Figure{Value: s.Rounds.Mean, AtLeast: abandoned(s, &s.Phases.Elected)}, s.Trials > 0
}

// splitVotes reads the share of split votes. That is a lower bound only if a trial was abandoned before
// its first round was decided.
func splitVotes(s *result.ElectionSetting) (Figure, bool) {
	mayGrow := abandoned(s, &s.Phases.Elected) && s.SplitVoteRate < 1 // an older file tells no more
	if s.SplitUnknown != nil {
		mayGrow = *s.SplitUnknown > 0
	}
	return Figure{Value: s.SplitVoteRate, AtLeast: mayGrow}, s.Trials > 0
}

// abandoned reports whether a trial was abandoned before it reached a phase.
func abandoned(s *result.ElectionSetting, p *result.Phase) bool {
	return s.Unfinished > 0 && p.Max == nil
}

// phase adds the metrics of the distribution of a phase.
func phase(m map[string]ofSetting, name string, of func(*result.ElectionPhases) *result.Phase) {
	// A statistic is null if it has too few trials, or if it falls on an abandoned trial. needs is the
	// quantile for which there must be enough trials, or 0.
	add := func(suffix string, needs float64, read func(*result.Phase) *int64) {
		m[name+suffix] = func(s *result.ElectionSetting) (Figure, bool) {
			p := of(&s.Phases)
			if v := read(p); v != nil || !abandoned(s, p) || needs > 0 && !measure.Enough(s.Trials, needs) {
				return exact(orUnknown(v))
			}
			if b := p.AtLeast; b != nil {
				v, known := orUnknown(read(&result.Phase{P50: b.P50, P90: b.P90, P99: b.P99, P999: b.P999, Max: b.Max, Quantiles: []*int64{b.Min}}))
				return Figure{Value: v, AtLeast: true}, known
			}
			return Figure{Value: float64(s.Config.GiveUp), AtLeast: true}, true // an older file
		}
	}
	add("", .5, func(p *result.Phase) *int64 { return p.P50 })
	add(".p90", .9, func(p *result.Phase) *int64 { return p.P90 })
	add(".p99", .99, func(p *result.Phase) *int64 { return p.P99 })
	add(".p99.9", .999, func(p *result.Phase) *int64 { return p.P999 })
	add(".max", 0, func(p *result.Phase) *int64 { return p.Max })
	add(".min", 0, func(p *result.Phase) *int64 {
		if len(p.Quantiles) == 0 {
			return nil
		}
		return p.Quantiles[0]
	})
	m[name+".mean"] = func(s *result.ElectionSetting) (Figure, bool) {
		p := of(&s.Phases)
		if p.AtLeast != nil && p.AtLeast.Mean != nil {
			return Figure{Value: *p.AtLeast.Mean, AtLeast: true}, true
		}
		if p.Mean != nil || !abandoned(s, p) || len(p.Quantiles) < 2 {
			return exact(orUnknown(p.Mean))
		}
		// The trials between two quantiles took at least as long as the lower one.
		lower, sum := p.Quantiles[:len(p.Quantiles)-1], 0.0
		for _, q := range lower {
			v, reached := orUnknown(q)
			if !reached {
				v = float64(s.Config.GiveUp)
			}
			sum += v
		}
		return Figure{Value: sum / float64(len(lower)), AtLeast: true}, true
	}
}
