//go:build !js

package cmd

import (
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/raft"
)

// alteredOutput is a core whose outputs are changed.
type alteredOutput struct {
	smr.Wrapper
	alter func(smr.Time, *smr.Ready)
}

func (c alteredOutput) Ready(now smr.Time, rd *smr.Ready) {
	c.Core.Ready(now, rd)
	c.alter(now, rd)
}

// checkAltered runs check on a Raft with altered outputs, and expects a status and phrases in stdout.
func checkAltered(t *testing.T, alter func(smr.Time, *smr.Ready), flags string, want int, phrases ...string) {
	t.Helper()
	p := raft.Protocol
	p.New = func(cfg smr.Config) (smr.Core, error) {
		core, err := raft.Protocol.New(cfg)
		return alteredOutput{smr.Wrapper{Core: core}, alter}, err
	}
	var stdout, stderr strings.Builder
	got := Main([]smr.Protocol{p}, strings.Fields("check "+flags), &stdout, &stderr)
	t.Logf("check %s:\n%s%s", flags, &stdout, &stderr)
	if got != want {
		t.Errorf("got status %d, want %d", got, want)
	}
	for _, phrase := range phrases {
		if !strings.Contains(stdout.String(), phrase) {
			t.Errorf("the output lacks %q", phrase)
		}
	}
}

func TestCheckWarnsOfSlowRecovery(t *testing.T) {
	sendTwice := func(now smr.Time, rd *smr.Ready) {
		if now < smr.Time(12*time.Second) {
			rd.Frames = append(rd.Frames, rd.Frames...)
		}
	}
	for _, flags := range []string{"--seed 29", "--first 29 --seeds 1"} {
		checkAltered(t, sendTwice, flags, exitGood, "WARNING", "slow recovery", "no violation")
	}
}

func TestCheckSavesFailureAfterTimeLimit(t *testing.T) {
	t.Chdir(t.TempDir())
	sendNothing := func(_ smr.Time, rd *smr.Ready) { rd.Frames = rd.Frames[:0] }
	checkAltered(t, sendNothing, "--first 29 --time 1ns", exitIncorrect, "--time ended the shrinking", "SAVED       raft-29.json")
	checkAltered(t, sendNothing, "--replay raft-29.json", exitIncorrect, "no leader was elected")
}
