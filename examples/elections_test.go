//go:build long && unix

package examples

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
)

// The Python node supports simulated time, so it needs --network. HashiCorp's library does not.
func TestIntegrationElectionsInRealTime(t *testing.T) {
	for name, flags := range map[string][]string{
		"python":    {"--exec", python(t, pythonSource), "--network=inproc", "--rate=40/s"},
		"hashicorp": {"--exec", hashicorp(t)},
	} {
		args := []string{"elections", "--nodes=3", "--trials=2", "--election-timeout=400ms-800ms", "--heartbeat=40ms", "--format=json"}
		var e result.Elections
		if err := json.Unmarshal(consbench(t, 0, append(args, flags...)...), &e); err != nil {
			t.Fatal(err)
		}
		s := &e.Settings[0]
		if s.OwnTimers() != (name == "hashicorp") {
			t.Errorf("%s is labelled %q", name, s.Timeouts())
		}
		if name == "python" && (s.Series == nil || s.Series.Rate != 40) {
			t.Errorf("--rate did not reach the series: %+v", s.Series)
		}
		slowest, _ := values.OfSetting(s, "election.first_commit.max")
		if s.Series == nil || s.Trials != 2 || s.Unfinished > 0 || time.Duration(slowest.Value) < 200*time.Millisecond {
			t.Errorf("%s: the slowest failover took %v: %+v", name, time.Duration(slowest.Value), s)
		}
	}
}
