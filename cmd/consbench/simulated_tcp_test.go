package main

import (
	"testing"
)

func TestSimulationRefusesOtherCongestionControls(t *testing.T) {
	for _, command := range []string{"run", "elections", "advise"} {
		expectOutput(t, 2, words(command+" --packets bbr"), "a simulation models only cubic", "--network tcp")
	}
}
