package advise

import (
	"slices"
	"time"

	"github.com/consbench/consbench/bench/capability"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// checkInterval is the time until the leader returns in the command of [result.AdvisedLeader]. The run then lasts as long again.
const checkInterval = 10 * time.Second

// otherLeaders starts to simulate the chosen place with its leader in each of its other regions.
func (a *advisor) otherLeaders() {
	regions := distinct(a.recommended().Regions)
	if a.advice.Leaderless || len(regions) < 2 {
		return
	}
	elsewhere := lists.Map(regions[1:], func(region string) result.AdvisedRegion { return result.AdvisedRegion{Region: region} })
	a.advice.Leader = &result.AdvisedLeader{Region: regions[0], Elsewhere: elsewhere}
	for _, e := range lists.Pointers(elsewhere) {
		a.respond(&e.AdvisedRun, "simulating a leader in "+e.Region, append(slices.Clone(a.chosen), "leader", e.Region)...)
	}
}

// addReturn adds the command that brings the leader back from the slowest region, if the protocol can transfer the
// leadership. The runs of [advisor.otherLeaders] must have ended.
func (a *advisor) addReturn() error {
	l := a.advice.Leader
	if l == nil || !capability.Simulated(&a.Main).Has(capability.Transfers) {
		return nil
	}
	slowest := l.Elsewhere[0]
	for _, e := range l.Elsewhere {
		if e.Values[median].Average().Value > slowest.Values[median].Average().Value {
			slowest = e
		}
	}
	cfg, err := a.Config(slices.Concat(a.assumed, a.chosen, []string{
		"leader", slowest.Region,
		"duration", duration(2 * checkInterval),
		"fault", "prefer region " + l.Region + " every " + duration(checkInterval),
	})...)
	if err != nil {
		return err
	}
	l.Return = config.Command("run", config.RerunFlags(cfg))
	return nil
}
