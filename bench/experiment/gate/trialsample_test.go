package gate

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/experiment/elections"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// fakeTrials returns elections that last for the shorter of two timeouts. One in ten needs a further round. alter
// changes the time of trial i.
func fakeTrials(stream uint64, trials int, alter func(i int, t smr.Time) smr.Time) *result.ElectionSetting {
	random := rand.New(rand.NewPCG(1, stream))
	timeout := func() smr.Time { return smr.Time(150e6 * (1 + min(random.Float64(), random.Float64()))) }
	samples := make([]elections.Sample, trials)
	for i := range samples {
		t := timeout()
		for random.IntN(10) == 0 {
			t += timeout()
		}
		t = alter(i, t)
		samples[i] = elections.Sample{Detected: t, Elected: t, Announced: t, FirstCommit: t, Rounds: 1}
	}
	return new(elections.Summarize(elections.Defaults(), samples, true))
}

func TestTrialsAreJudgedAsASample(t *testing.T) {
	const builds = 20
	same := func(_ int, t smr.Time) smr.Time { return t }
	scaled := func(factor float64, from smr.Time) func(int, smr.Time) smr.Time {
		return func(_ int, t smr.Time) smr.Time { return t + smr.Time((factor-1)*float64(max(t-from, 0))) }
	}
	unfinished := func(count int) func(int, smr.Time) smr.Time {
		return func(i int, t smr.Time) smr.Time {
			if i < count {
				return smr.Never
			}
			return t
		}
	}
	for name, c := range map[string]struct {
		trials int
		alter  func(int, smr.Time) smr.Time
		want   []string
	}{
		"other random numbers":   {1000, same, []string{result.GatePass}},
		"the same in few trials": {100, same, []string{result.GatePass, result.GateInconclusive}},
		"20% faster":             {1000, scaled(0.8, 0), []string{result.GatePass}},
		"15% slower":             {1000, scaled(1.15, 0), []string{result.GateFail}},
		"slower further rounds":  {1000, scaled(4, 300e6), []string{result.GateFail}},
		"8 unfinished trials":    {1000, unfinished(8), []string{result.GateFail, result.GateInconclusive}},
		"1 unfinished trial":     {1000, unfinished(1), []string{result.GateInconclusive}},
		"too few trials":         {10, same, []string{result.GateInconclusive}},
	} {
		var unexpected []string
		for i := range uint64(builds) {
			old, now := fakeTrials(i, c.trials, same), fakeTrials(builds+i, c.trials, c.alter)
			old.Samples = nil
			file := &Trials{File: &result.Elections{Environment: result.Environment{Definitions: measure.Definitions}}}
			checks, _ := file.compare(old, now, nil)
			ledger := &ledger{Gate: &result.Gate{}, checks: checks}
			(&exactLayer{Options: &Options{WarnOfChanges: true}, trialSettings: 1}).judgeTrials(ledger, checks, old, now)
			g := ledger.finish()
			if !slices.Contains(c.want, g.Verdict) {
				unexpected = append(unexpected, g.Verdict)
			}
		}
		if len(unexpected) > 0 {
			t.Errorf("%s: some of %d builds got %q, want %q", name, builds, unexpected, c.want)
		}
	}
}
