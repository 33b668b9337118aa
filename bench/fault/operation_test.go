package fault

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/smr"
)

func mustParse(t *testing.T, text string) []Fault {
	t.Helper()
	faults, err := Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	return faults
}

func TestOperationSpellings(t *testing.T) {
	for typed, want := range map[string]string{
		"remove node 2 Force at 1s; add n4 in eu force at 2s":             "remove node 2 at 1s force; add node 4 in eu at 2s force",
		"restart all in turn for 3s at 2s; restart any for 1s every 5s":   "restart all in turn at 2s for 3s; restart any every 5s for 1s",
		"Restart ALL In Turn every 9s; restart {2,1} in turn at 1s force": "restart all in turn every 9s; restart {1,2} in turn at 1s force",
		"Transfer To n2 every 1s":                                         "transfer to node 2 every 1s",
		"transfer to region West Europe at 1s":                            "transfer to region West-Europe at 1s",
		"add learner node 4 at 1s in region eu":                           "add learner 4 in eu at 1s",
		"replace leader in West Europe with n5 at 1s":                     "replace leader with node 5 in West-Europe at 1s",
		"add n4 in eu at 1s, and remove follower at 2s":                   "add node 4 in eu at 1s; remove follower at 2s",
		"add learner 4 at 1s and promote node 4 at 2s":                    "add learner 4 at 1s; promote node 4 at 2s",
		"remove leader jitter 1s at 2s; crash leader at 0s":               "remove leader at 2s jitter 1s; crash leader at 0s",
	} {
		if got := printed(mustParse(t, typed)); got != want || !MayOperate(typed) {
			t.Errorf("%s: got %s, want %s; MayOperate is %v", typed, got, want, MayOperate(typed))
		}
	}
}

func TestOperationSyntaxErrors(t *testing.T) {
	for text, want := range map[string]string{
		"prefer leader every 1s":              "node 2 or region eu-west-1",
		"prefer node 1":                       "the interval of the checks",
		"prefer node 1 every 2s for 1s":       "lasts for the whole run",
		"prefer node 1 every 1s force":        "only when that is safe",
		"restart all at 1s":                   `expected "in turn"`,
		"restart leader in turn at 1s":        "follows a target of several nodes",
		"restart leader at 1s until healed":   `use "for" and a time`,
		"upgrade all at 1s":                   "--upgrade-to",
		"add 4 at 1s":                         "did you mean add node 4?",
		"add lerner 4 at 1s":                  "did you mean learner?",
		"remove learner 4 at 1s":              "did you mean remove node 4?",
		"replace node 2 by node 4 at 1s":      "expected with, in, at, jitter or force",
		"crash node 2 at 1s force":            "applies only to operations",
		"remove node 2 force at 1s force":     `"force" is given twice`,
		"add follower at 1s":                  "node 4 or learner 4",
		"add {4,5} at 1s":                     "one operation for each replica",
		"transfer node 2 at 1s":               `expected "to"`,
		"transfer to 2 at 1s":                 "did you mean transfer to node 2?",
		"transfer to leader at 1s":            "node 2, follower or region",
		"transfer to node 2 at 1s for 1s":     "cannot have a duration",
		"demote node 2 at 1s":                 "add learner 2",
		"remove node 2 at 1s until healed":    "cannot have a duration",
		"remove follower every 1s":            "cannot repeat",
		"remove follower":                     "expected a start time",
		"remove node 2 in eu at 1s":           "only to add and replace",
		"add node 4 with node 5 at 1s":        "only to replace",
		"add node 4 in at 1s":                 "the name of a region",
		"add node 4 in a at 1s in b":          `"in" is given twice`,
		"replace node 2 with 4 at 1s":         "as in with node 4",
		"replace node 2 with node 2 at 1s":    "cannot replace itself",
		"crash node 2 with node 3 at 1s":      "expected at, every",
		"promote node 129 at 1s":              "from 1 to 128",
		"replace leader with n4 with n5 at 0": `"with" is given twice`,
	} {
		if _, err := Parse(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", text, err, want)
		}
	}
}

var threeRegions = []string{"a", "b", "c"}

func roundRobin(id smr.NodeID) string { return threeRegions[(id-1)%3] }

func TestPlan(t *testing.T) {
	for _, tt := range []struct{ text, with, layout string }{
		{"crash leader at 1s; transfer to node 2 at 2s", "[]", "{3 [a b c] false 3 3}"},
		{"add node 4 at 1s; add learner 5 in c at 2s", "[]", "{5 [a b c a c] true 3 4}"},
		{"replace leader at 2s; replace node 3 at 1s", "[n5 n4]", "{5 [a b c c b] true 3 3}"},
		{"replace node 2 at 1s; add node 4 at 2s", "[n5]", "{5 [a b c a b] true 3 4}"},
		{"replace node 2 in c at 1s; replace node 4 at 2s; add node 4 at 3s", "[n4 n5]", "{5 [a b c c c] true 3 4}"},
		{"remove leader at 1s; remove follower at 2s; add node 4 at 3s", "[]", "{4 [a b c a] true 1 3}"},
		{"add learner 4 at 1s; replace node 4 at 2s; remove node 5 at 3s", "[n5]", "{5 [a b c a a] true 3 3}"},
	} {
		faults := mustParse(t, tt.text)
		layout := Plan(faults, 3, roundRobin)
		var with []smr.NodeID
		for _, f := range faults {
			if f.Verb == Replace {
				with = append(with, f.With)
			}
		}
		if fmt.Sprint(with) != tt.with || fmt.Sprint(layout) != tt.layout {
			t.Errorf("%s: got %v and %v, want %s and %s", tt.text, with, layout, tt.with, tt.layout)
		}
		if again := Plan(faults, 3, roundRobin); fmt.Sprint(again) != tt.layout {
			t.Errorf("%s: a second Plan gives %v", tt.text, again)
		}
		if got := InitialVoters(mustParse(t, tt.text), layout.Replicas); got != 3 {
			t.Errorf("%s: InitialVoters is %d for %d replicas, want 3", tt.text, got, layout.Replicas)
		}
	}
}

func TestValidateFollowsTheMembership(t *testing.T) {
	for text, want := range map[string]string{
		"add node 5 at 1s; add node 4 at 2s; crash node 5 at 0s":           "",
		"remove node 2 at 1s; add learner 2 at 2s; promote node 2 at 3s":   "",
		"remove leader at 1s; add node 1 at 2s; transfer to node 2 at 3s":  "",
		"replace follower at 1s; remove node 2 at 2s; remove node 4 at 3s": "",
		"add node 4 at 1s jitter 1s; remove node 4 at 2s":                  "",
		"transfer to node 2 every 1s jitter 500ms; remove node 3 at 2.2s":  "",
		"prefer node 4 every 1s; add node 4 at 5s; prefer node 4 at 5.5s":  "",
		"add node 4 at 1s; transfer to node 4 at 1s":                       "",

		"prefer node 1 every 1s; prefer region b every 1s": "already prefers node 1",
		"prefer node 4 every 1s; add learner 4 at 5s":      "node 4 never has a vote",
		"add node 3 at 1s":                                                "already a member: the cluster starts with nodes 1 to 3",
		"add node 4 at 1s; add learner 4 at 2s":                           "already a member at that time",
		"add learner 4 at 1s; add node 4 at 2s":                           "use promote node 4",
		"add node 5 at 1s":                                                "node 4 is never added",
		"add node 4 at 1s; crash node 5 at 2s":                            "there is no node 5",
		"promote node 2 at 1s":                                            "not a learner",
		"promote node 4 at 1s; add learner 4 at 2s":                       "has not been added",
		"remove node 4 at 1s":                                             "there is no node 4",
		"replace node 2 at 1s; remove node 2 at 2s":                       "has been removed",
		"replace node 2 with node 3 at 1s":                                "node 3 is already a member",
		"add learner 4 at 1s; replace node 2 with node 4 at 2s":           "already a learner",
		"remove leader at 1s; remove leader at 2s; remove node 1 at 3s":   "last voter",
		"remove node 1 at 1s; remove node 2 at 2s; remove follower at 3s": "no follower",
		"add learner 4 at 1s; transfer to node 4 at 2s":                   "is a learner",
		"transfer to node 4 at 1s; add node 4 at 1s":                      "has not been added",
		"transfer to node 2 every 2s; remove node 2 at 5s":                "it would run at 6s, but node 2 has been removed",
		"remove node 2 at 1s; transfer to region b at 2s":                 "no voter is in region b",
		"add node 4 in d at 1s":                                           "no region d, only a, b, c",
		"remove node 2 at 1s; add node 2 in a at 2s":                      "node 2 is in b",
		"add node 4 in b at 1s; remove n4 at 2s; add node 4 in c at 3s":   "node 4 is in b",
		"remove node 1 at 2s; add node 4 at 1s jitter 1s":                 "because of the jitter",
		"transfer to node 2 at 1s jitter 2s; remove node 2 at 2s":         "because of the jitter",
		"add node 4 at 10s":                                               "the measured period ends",
		strings.Repeat("replace leader at 1s;", smr.MaxNodes-3):           "",
		strings.Repeat("replace leader at 1s;", smr.MaxNodes-2):           "more than 128 replicas",
	} {
		faults := mustParse(t, text)
		err := Validate(faults, Limits{
			Nodes: 3, Period: 10 * s, Verbs: slices.Concat(Basic, Operations),
			Regions: Plan(slices.Clone(faults), 3, roundRobin).Regions, Topology: threeRegions,
		})
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%.100s: got %v, want %q", text, err, want)
		}
	}
	err := Validate(mustParse(t, "add node 4 in a at 1s"), Limits{Nodes: 3, Period: 10 * s, Verbs: Operations})
	if err == nil || !strings.Contains(err.Error(), "add --topology") {
		t.Errorf("a region without a topology: %v", err)
	}
}

// changing is a cluster of seven replicas. Replicas 1, 2, 4 and 5 are voters, and 5 is down.
type changing struct{ leader smr.NodeID }

func (changing) Members() []smr.NodeID       { return []smr.NodeID{1, 2, 3, 4, 5, 6, 7} }
func (changing) Voters() []smr.NodeID        { return []smr.NodeID{1, 2, 4, 5} }
func (changing) Live(id smr.NodeID) bool     { return id != 5 }
func (c changing) Leader() smr.NodeID        { return c.leader }
func (changing) Region(id smr.NodeID) string { return roundRobin(id) }

func TestTransferToTheRegionOfTheLeader(t *testing.T) {
	a := Expand(mustParse(t, "transfer to region b at 1s"), 2*s, 1)[0]
	_, err := a.Resolve(changing{leader: 2})
	if !errors.Is(err, ErrNobody) || !strings.Contains(err.Error(), "n2 already leads") {
		t.Errorf("got %v, want an error that names the leader", err)
	}
}

func TestRolesChooseAmongVoters(t *testing.T) {
	for text, want := range map[string]string{
		"crash any":                 "n1, n2, n4",
		"crash minority":            "n1, n2, n4",
		"crash majority":            "{n1 n2 n4}",
		"crash all":                 "{n1 n2 n3 n4 n5 n6 n7}",
		"partition leader":          "n1 | {n2 n3 n4 n5 n6 n7}",
		"remove follower":           "n2, n4",
		"replace node 5":            "n5",
		"add node 6":                "n6",
		"transfer to region a":      "n4",
		"transfer to region b":      "n2",
		"transfer to region c":      "no voter is running in region c",
		"partition {1,2,4} | {3,5}": "{n1 n2 n4} | {n3 n5}",
	} {
		var got []string
		for seed := range uint64(50) {
			a := Expand(mustParse(t, text+" at 1s"), 2*s, seed)[0]
			e, err := a.Resolve(changing{leader: 1})
			if err != nil {
				e.Text = err.Error()
			}
			got = append(got, e.Text)
		}
		slices.Sort(got)
		if got := strings.Join(slices.Compact(got), ", "); got != want {
			t.Errorf("%s: got %s, want %s", text, got, want)
		}
	}
	a := Expand(mustParse(t, "remove follower at 1s"), 2*s, 1)[0]
	if _, err := a.Resolve(changing{}); !errors.Is(err, ErrNoLeader) {
		t.Errorf("without a leader: got %v", err)
	}
}

func TestOutCountsOnlyVoters(t *testing.T) {
	view := changing{leader: 1}
	a := Expand(mustParse(t, "partition {1,3,6,7} at 1s"), 2*s, 1)[0]
	e, err := a.Resolve(view)
	if got := fmt.Sprint(e.Out(&Fault{Verb: Partition}, view.Members())); err != nil || got != "[n1 n3 n6 n7]" {
		t.Errorf("got %s and %v, want the four replicas that reach only one voter", got, err)
	}
}

func TestDrainLeavesANode(t *testing.T) {
	limits := Limits{Nodes: 3, Period: 5e9, Verbs: Verbs(), Regions: []string{"east", "east", "east"}}
	for target, valid := range map[string]bool{"{1,2}": true, "{1,2,3}": false, "region east": false, "{1,4}": false} {
		faults, err := Parse("drain " + target + " at 1s")
		if err != nil {
			t.Fatal(err)
		}
		if err := Validate(faults, limits); (err == nil) != valid {
			t.Errorf("drain %s: %v", target, err)
		}
	}
}

func TestRestartsMustFitIntoThePeriod(t *testing.T) {
	for schedule, want := range map[string]string{
		"restart all in turn at 2s for 10s":         "3 nodes are each down for 10s and must then catch up, but the measured period ends at 20s; use --duration 62s or more",
		"restart all in turn at 2s for 6s":          "use --duration 38s",
		"restart all in turn at 2s for 5.9s":        "",
		"restart {1,2} in turn at 2s for 6s":        "",
		"restart leader at 15s for 5s":              "the node is down for 5s",
		"restart leader at 2s every 8s for 5s":      "",
		"restart all in turn at 19.999s":            "",
		"restart all in turn at 2s for 600000h0m0s": "use --duration",
	} {
		faults, err := Parse(schedule)
		if err != nil {
			t.Fatal(err)
		}
		err = Validate(faults, Limits{Nodes: 3, Period: 20e9, Verbs: Verbs()})
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got the error %v, want %q", schedule, err, want)
		}
	}
}
