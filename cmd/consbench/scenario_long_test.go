//go:build long

package main

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/config/scenario"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/nightly"
	"github.com/consbench/consbench/cmd"
)

// supports reports whether p declares the read mode and the operations that s needs.
func supports(p smr.Protocol, s *scenario.Scenario) bool {
	return !slices.ContainsFunc(s.Settings, func(setting scenario.Setting) bool {
		if setting.Option == "read-mode" {
			return !p.ServesReads(smr.ReadMode(setting.Value))
		}
		switch verb, _, _ := strings.Cut(setting.Value, " "); setting.Option + " " + verb {
		case "fault transfer":
			return !p.Transfers
		case "fault add", "fault promote", "fault replace", "fault remove":
			return p.Changes == smr.NoChanges
		}
		return false
	})
}

// TestLongBuiltinScenarios runs every built-in scenario in virtual time: its
// expectations are met, and each of its faults finds its victims.
func TestLongBuiltinScenarios(t *testing.T) {
	for _, name := range scenario.Names() {
		t.Run(name, func(t *testing.T) {
			nightly.Cases(t, "partition-majority", "rolling-upgrade", "region-cut-off", "overload", "upgrade-in-turn",
				"asymmetric-link", "rolling-restarts", "clock-drift", "flapping-link", "ring", "clock-jumps")
			t.Parallel()
			var stdout, stderr bytes.Buffer
			names := strings.Join(builtin.Names(builtin.Where(func(p smr.Protocol) bool { return supports(p, scenario.Builtin(name)) })), ",")
			args := []string{"run", name, "--quiet", "--format", "json", "-p", names}
			status := cmd.Main(protocols(), args, &stdout, &stderr)
			var file result.File
			if err := json.Unmarshal(stdout.Bytes(), &file); err != nil {
				t.Fatalf("consbench run %s: exit %d: %v\n%s", name, status, err, &stderr)
			}
			for _, e := range file.Expectations {
				if !e.Met {
					t.Errorf("%s: %s is not met", e.Protocol, e.Threshold)
				}
			}
			if status != 0 {
				t.Fatalf("consbench run %s: exit %d\n%s", name, status, &stderr)
			}
			if file.Scenario != name || len(file.Expectations) == 0 {
				t.Errorf("scenario %q with %d expectations", file.Scenario, len(file.Expectations))
			}
			for _, r := range file.Runs {
				for _, f := range r.Faults {
					if f.Skipped != "" {
						t.Errorf("%s: %s %s: %s", r.Protocol, f.Action, f.Role, f.Skipped)
					}
				}
				// A livelock is what the scenario is about, or there is none.
				if about := name == "constrained" && config.Find(protocols(), r.Protocol).LogMatching; about != (len(r.Livelocks) == 1) {
					t.Errorf("%s: %d livelocks", r.Protocol, len(r.Livelocks))
				}
			}
		})
	}
}
