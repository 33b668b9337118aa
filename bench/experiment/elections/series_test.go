package elections

import (
	"testing"
	"time"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/smr"
)

func TestSeriesWithHiddenElections(t *testing.T) {
	crash := func(at int64, resumed *int64) result.Fault {
		return result.Fault{At: at, Resumed: resumed, HitLeader: new(true)}
	}
	run := &result.Run{Service: true, Verdict: result.Verdict{Correct: true}, Faults: []result.Fault{
		crash(100, new(int64(130))),
		{At: 200, Skipped: "no leader"},
		crash(300, new(int64(380))), // after the time limit
		crash(400, nil),             // interrupted
	}}
	cfg := Config{GiveUp: 50 * time.Nanosecond}
	var s series
	if err := s.add(run, 2, cfg.GiveUp); err != nil {
		t.Fatal(err)
	}
	summary := Summarize(cfg, s.samples, false)
	s.amend(&summary)
	mean, _ := values.OfSetting(&summary, "election.first_commit.mean")
	if summary.Trials != 2 || summary.Unfinished != 1 || mean != (values.Figure{Value: 40, AtLeast: true}) {
		t.Errorf("%d trials, %d unfinished, mean %+v", summary.Trials, summary.Unfinished, mean)
	}
	for _, metric := range []string{"election.detected.max", "election.elected.mean", "election.rounds", "election.split_votes"} {
		if f, known := values.OfSetting(&summary, metric); known {
			t.Errorf("%s is %+v, but it was not observed", metric, f)
		}
	}
}

func TestOwnTimersWarnOnlyIfOthersWereChosen(t *testing.T) {
	var s series
	run := &result.Run{Hidden: result.Aspects{result.AspectTimers}, Verdict: result.Verdict{Correct: true}}
	if err := s.add(run, 0, time.Second); err != nil {
		t.Fatal(err)
	}
	var summary result.ElectionSetting
	s.amend(&summary)
	for chosen, want := range map[bool]int{false: 0, true: 1} {
		o := Options{ChosenTimers: chosen}
		warnings := append(o.warningsOf(&summary, new(smr.Exec("./node"))), s.warnings...)
		if len(warnings) != want || !summary.OwnTimers() {
			t.Errorf("chosen timers %t: the label is %q, and the warnings are %v", chosen, summary.Timeouts(), warnings)
		}
	}
}
