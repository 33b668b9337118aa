package config

import (
	"cmp"
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/smr"
)

func TestEverySettingAndFaultDeclaresItsNeeds(t *testing.T) {
	for _, s := range RunSettings {
		if s.Needs == nil {
			t.Errorf("--%s has no Needs; name a row of package capability, or use needsNothing", s.Name)
		}
	}
	for _, verb := range fault.Verbs() {
		if verb.Needs() == nil {
			t.Errorf("the fault %q names no row of package capability", verb)
		}
	}
}

func TestSkippedSettingsAreReset(t *testing.T) {
	plain := []smr.Protocol{{Name: "raft"}, smr.Exec("./node"), {Name: "store-server", Service: new(smr.ServiceType)}}
	skipped := 0
	for i := range RunSettings {
		s := &RunSettings[i]
		for _, need := range s.Needs {
			c, _ := NewInput(RunSettings).With("groups", "2").With(s.Name, cmp.Or(need.Value, s.Example)).Resolve()
			for _, p := range plain {
				names := c.SkippedBy(&p)
				if !slices.Contains(names, s.Name) {
					continue
				}
				skipped++
				own := c.Without(names)
				if got := s.Value(&own).String(); got != s.usualValue() {
					t.Errorf("%s skips --%s, but runs with %q", p.Name, s.Name, got)
				}
			}
		}
	}
	if skipped == 0 {
		t.Error("no setting was skipped")
	}
}

// The gate passes each named setting to the other build, which refuses --q1=0.
func TestArgumentsOmitASkippedQuorum(t *testing.T) {
	known := []smr.Protocol{{Name: "raft"}, {Name: "multi", Flexible: true}}
	c, err := NewInput(RunSettings).With("protocol", "raft,multi", "q1", "3").Config(known)
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range known {
		args := strings.Join(ExplicitArguments(c.Only(known, p.Name), []string{"q1"}), " ")
		if strings.Contains(args, "--q1") != p.Flexible {
			t.Errorf("%s gets the arguments %s", p.Name, args)
		}
	}
}
