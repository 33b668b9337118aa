package overload

import (
	"testing"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/result"
)

func TestCommandsLostInASwitchoverAreNoOverload(t *testing.T) {
	cfg := config.Defaults()
	cfg.Network, cfg.Rate = config.NetworkInproc, 100
	for changes, want := range []result.State{result.StateOverloaded, result.StateSteady} {
		run := &result.Run{
			Measured: int64(10 * time.Second),
			Commands: result.Commands{Offered: 1000, Acknowledged: 998, Unknown: 2},
			Running:  &result.Running{LeaderChanges: make([]result.LeaderChange, changes)},
		}
		run.State, run.StateEvidence = Judge(run, &cfg)
		if run.State != want || OnlyLostCommands(run) != (changes == 0) {
			t.Errorf("with %d changes of the leader, the state is %s (%s), want %s", changes, run.State, run.StateEvidence, want)
		}
	}
}
