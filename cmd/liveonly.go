//go:build !js

package cmd

import (
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/config"
)

// liveOnlySettings cost time only in live runs, so all their values get the same simulated figures.
var liveOnlySettings = []string{"gogc", "verify-all"}

// refuseLiveOnly returns an error if an experiment on base varies one of the [liveOnlySettings], and is simulated only by
// default.
func (in *invocation) refuseLiveOnly(base *config.Config, varies func(setting string) bool) error {
	i := slices.IndexFunc(liveOnlySettings, varies)
	if i < 0 || base.Network != config.NetworkSim || in.IsSet("network") {
		return nil
	}
	return fmt.Errorf("--%s has no effect on simulated time; to measure its cost, add --network tcp, "+
		"or add --network sim to simulate anyway", liveOnlySettings[i])
}
