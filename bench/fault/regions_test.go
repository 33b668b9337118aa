package fault

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// world has the replicas 1 and 4 in region a, 2 in b and 3 in c, and clients in a, b and x. Replica 2 leads.
type world struct{}

var worldRegions = []string{"a", "b", "c", "a"}

func (world) Members() []smr.NodeID       { return []smr.NodeID{1, 2, 3, 4} }
func (world) Live(smr.NodeID) bool        { return true }
func (world) Leader() smr.NodeID          { return 2 }
func (world) Region(id smr.NodeID) string { return worldRegions[id-1] }
func (world) ClientRegions() []string     { return []string{"a", "b", "x"} }

func parseOne(t *testing.T, text string) Fault {
	t.Helper()
	faults, err := Parse(text + " at 1s")
	if err != nil {
		t.Fatal(err)
	}
	return faults[0]
}

func TestLinksOfRegionCuts(t *testing.T) {
	for text, want := range map[string]string{
		"isolate region a":                "1>2 1>3 4>2 4>3 2>1 2>4 3>1 3>4 a>2 a>3 1>b 4>b 1>x 4>x b>1 b>4 x>1 x>4 2>a 3>a",
		"isolate region x":                "x>1 x>2 x>3 x>4 1>x 2>x 3>x 4>x",
		"partition region {b,x} | node 3": "2>3 3>2 b>3 x>3 3>b 3>x",
		"partition region b | region c":   "2>3 3>2 b>3 3>b",
		"cut region b -> region a":        "2>1 2>4 b>1 b>4 2>a",
		"cut all -> region b":             "1>2 3>2 4>2 a>2 x>2 1>b 3>b 4>b",
		"cut region x <-> leader":         "x>2 2>x",
		"isolate leader":                  "1>2 2>1 2>3 2>4 3>2 4>2",
		"delay 1s region b -> region c":   "2>3",
	} {
		e, err := (&Action{Fault: new(parseOne(t, text))}).Resolve(world{})
		got := lists.Map(e.Links, func(l Link) string { return fmt.Sprintf("%d>%d", l.From, l.To) })
		for _, l := range e.ClientLinks {
			if l.Responses {
				got = append(got, fmt.Sprintf("%d>%s", l.Node, l.Region))
			} else {
				got = append(got, fmt.Sprintf("%s>%d", l.Region, l.Node))
			}
		}
		if err != nil || strings.Join(got, " ") != want {
			t.Errorf("%s: got %v (%v), want %s", text, got, err, want)
		}
	}
}

func TestListsOfRegions(t *testing.T) {
	for _, text := range []string{"isolate region {a,b}", "isolate region a, b", "isolate regions a,b"} {
		if got := parseOne(t, text).Where(); got != "region {a,b}" {
			t.Errorf("%s: got %s", text, got)
		}
	}
}

func TestInvalidRegionCuts(t *testing.T) {
	limits := Limits{Nodes: 4, Period: smr.Time(time.Minute), Regions: worldRegions, ClientRegions: []string{"a", "x", "y"}}
	for text, want := range map[string]string{
		"isolate region z":                  "no replica and no client is in region z",
		"crash region x":                    "no replica is in region x",
		"partition region {a,b} | region a": "region a is named twice",
		"isolate region {a,b,c,x,y}":        "no replica and no client is on the other side",
		"cut region x -> region y":          "there is no link between them",
	} {
		if err := Validate([]Fault{parseOne(t, text)}, limits); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", text, err, want)
		}
	}
}

func TestOnNodes(t *testing.T) {
	for text, want := range map[string]string{
		"isolate region b":                 "{2}",
		"partition region a | {1,2} | any": "{1,4} | {2} | any",
		"cut region {b,c} -> node 1":       "{2,3} -> node 1",
		"isolate region x":                 "",
	} {
		f, ok := parseOne(t, text).OnNodes(worldRegions)
		if ok != (want != "") || ok && f.Where() != want {
			t.Errorf("%s: got %s, %v", text, f, ok)
		}
	}
}
