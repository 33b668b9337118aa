package gate

import (
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

func TestPassNamesThePossibleHarm(t *testing.T) {
	check := func(now *fakeBuild, seeds int) *result.Gate {
		o := now.options()
		o.Seeds = seeds
		g := checkRevision(t, o, new(fakeBuild), now)
		if g.Verdict != result.GatePass {
			t.Fatalf("the gate did not pass: %s", plainReport(t, g))
		}
		return g
	}
	if h := check(new(fakeBuild), 0).PossibleHarm; h != nil {
		t.Errorf("identical figures have the possible harm %+v", h)
	}
	for stream := range uint64(20) {
		g := check(&fakeBuild{stream: stream + 1}, 0)
		h := g.PossibleHarm
		if h == nil {
			continue
		}
		if text := plainReport(t, g); h.Metric != "unavailable" || *h.High <= 0.15 || !strings.Contains(text, "--seeds 128 would narrow") {
			t.Errorf("stream %d: got the possible harm %+v: %s", stream+1, h, text)
		}
		if narrower := check(&fakeBuild{stream: stream + 1}, 128).PossibleHarm; narrower != nil {
			t.Errorf("stream %d: the advised flag leaves the possible harm %+v", stream+1, narrower)
		}
		return
	}
	t.Error("no build with other random numbers has a possible harm")
}

func TestPassOfTrialsNamesThePossibleHarm(t *testing.T) {
	same := func(_ int, t smr.Time) smr.Time { return t }
	old, now := fakeTrials(1, 1000, same), fakeTrials(2, 1000, same)
	file := &Trials{File: &result.Elections{Environment: result.Environment{Definitions: measure.Definitions}}}
	g := newLedger()
	g.checks, _ = file.compare(old, now, nil)
	(&exactLayer{Options: &Options{WarnOfChanges: true}, trialSettings: 1}).judgeTrials(g, g.checks, old, now)
	if h := g.finish().PossibleHarm; h == nil || !h.Elections || *h.High <= 0.15 {
		t.Errorf("the verdict is %s, with the possible harm %+v", g.Verdict, h)
	}
}

func TestBaselineKeepsDefaultsBesideThresholds(t *testing.T) {
	path := new(fakeBuild).baseline(t, crashRun)
	for keeps, want := range map[bool]string{false: result.GatePass, true: result.GateFail} {
		o := (&fakeBuild{messages: 0.5}).options()
		o.WarnOfChanges, o.KeepDefaults, o.Thresholds = false, keeps, mustParse("messages/commit<=+60%")
		if g := checkFile(t, o, path); g.Verdict != want {
			t.Errorf("with KeepDefaults %v: %s", keeps, plainReport(t, g))
		}
	}
}
