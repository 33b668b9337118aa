//go:build long && unix

package examples

import (
	"encoding/json"
	"testing"

	"github.com/consbench/consbench/bench/result"
)

// TCP repairs the losses, so a program loses no message.
func TestIntegrationSimulatedTCP(t *testing.T) {
	output := consbench(t, 0, "run", "--exec", python(t, pythonSource), "--network=sim", "--packets=cubic",
		"--loss=5%", "--rate=100/s", "--duration=2s", "--format=json")
	var f result.File
	if err := json.Unmarshal(output, &f); err != nil {
		t.Fatal(err)
	}
	if r := &f.Runs[0]; r.Totals.Dropped > 0 || r.Throughput < 50 {
		t.Errorf("%d messages were lost, and the throughput was %.0f/s", r.Totals.Dropped, r.Throughput)
	}
}
