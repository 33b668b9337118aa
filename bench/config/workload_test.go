package config

import (
	"slices"
	"strings"
	"testing"
)

// variantOf returns the input for a list of settings such as nodes=3,topology=wan5.
func variantOf(settings string) *Input {
	in := NewInput(RunSettings)
	for _, s := range SplitSettings(settings) {
		name, value, _ := CutSetting(s)
		in.AssignFlag(name, value)
	}
	return in
}

func TestShareWorkload(t *testing.T) {
	for _, c := range []struct {
		a, b   string
		rate   float64
		differ []string // what the user's own settings leave different
	}{
		{"topology=wan5,nodes=3", "topology=wan5,nodes=5", 500, nil},
		{"topology=wan5,nodes=5", "topology=wan5,replica-regions=us-east-1,eu-west-1,us-west-2", 500, nil},
		{"topology=wan5", "topology=wan9", 500, nil},
		{"topology=wan9", "topology=wan5", 500, []string{"client-regions"}},
		{"topology=wan5", "nodes=5", 500, nil},
		{"topology=wan5,clients=64", "topology=wan5,nodes=3", 0, nil},
		{"topology=wan5,client-regions=us-east-1=3,eu-west-1=1", "topology=wan5", 500, []string{"client-regions"}},
		{"nodes=3", "read-mode=lease", 0, nil},
		{"mix=ycsb-b", "mix=ycsb-b,read-mode=lease", 0, nil},
		{"mix=ycsb-a", "mix=ycsb-b", 0, []string{"mix", "read-ratio"}},
		{"size=1KiB", "batch=1", 0, []string{"size"}},
		{"duration=1s", "duration=2s", 0, nil},
		{"duration=1s,fault=crash leader at 0s", "duration=2s,fault=crash leader at 0s", 1000, []string{"duration"}},
	} {
		variants := []*Input{variantOf(c.a), variantOf(c.b)}
		ShareWorkload(variants, nil)
		got := resolved(variants)
		if differ := WorkloadDifferences(&got[0], &got[1]); !slices.Equal(differ, c.differ) || got[1].Rate != c.rate {
			t.Errorf("%s against %s: the workloads differ in %v, and the rate is %v", c.a, c.b, differ, got[1].Rate)
		}
	}
}

func TestShareWorkloadOfSavedResult(t *testing.T) {
	saved, _ := variantOf("topology=wan5,nodes=3,mix=ycsb-a,clients=8,size=2KiB").Resolve()
	for settings, want := range map[string][]string{"topology=wan5": nil, "topology=wan5,mix=ycsb-a,clients=9,size=2KiB": {"clients"}} {
		in := variantOf(settings)
		ShareWorkload([]*Input{in}, &saved)
		if got, _ := in.Resolve(); !slices.Equal(WorkloadDifferences(&saved, &got), want) {
			t.Errorf("%s: the workloads differ in %v, want %v", settings, WorkloadDifferences(&saved, &got), want)
		}
	}
}

func TestLettersAfterAList(t *testing.T) {
	for text, want := range map[string]int{"replica-regions=a,b,c,n=3": 2, "client-regions=c=1,d=2": 1} {
		if got := SplitSettings(text); len(got) != want {
			t.Errorf("%s has the settings %q, want %d", text, got, want)
		}
	}
}

func TestSplitSettings(t *testing.T) {
	for text, want := range map[string]string{
		"batch=1,pre-vote":                         "batch=1|pre-vote",
		"batch=1,typo":                             "batch=1|typo",
		"replica-regions=a,b,c,batch=1":            "replica-regions=a,b,c|batch=1",
		"client-regions=a=3,b=1,cold-start,size=1": "client-regions=a=3,b=1|cold-start|size=1",
	} {
		if got := strings.Join(SplitSettings(text), "|"); got != want {
			t.Errorf("%s is split into %s, want %s", text, got, want)
		}
	}
	if got := RedactSide("etcd-server:endpoints=nats://u:first@a:1,nats://u:second@b:2"); strings.Contains(got, "first") || strings.Contains(got, "second") {
		t.Errorf("a list shows a secret: %s", got)
	}
}
