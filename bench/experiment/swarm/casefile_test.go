package swarm

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
)

func TestFaultsAreSavedAsArguments(t *testing.T) {
	for text, want := range map[string]Fault{
		"crash leader at 1ms for 2ms":            {Kind: Crash},
		"disk slow 3ms {1,3} at 1ms for 2ms":     {Kind: DiskSlow, Side: 0b101, Extra: 3 * ms},
		"partition {1,2} at 1ms for 2ms":         {Kind: Partition, Side: 0b11},
		"cut node 1 <-> node 2 at 1ms for 2ms":   {Kind: Cut, Node: 1, Peer: 2},
		"cut {2,3} -> node 1 at 1ms for 2ms":     {Kind: Cut, Node: 1, Side: 0b110, OneWay: true, Inbound: true},
		"cut node 2 -> all at 1ms for 2ms":       {Kind: Isolate, Node: 2, OneWay: true},
		"delay 0s-3ms node 2 at 1ms for 2ms":     {Kind: Delay, Node: 2, Extra: 3 * ms},
		"loss 7% all at 1ms for 2ms":             {Kind: Loss, P: .07},
		"clock drift -50% node 1 at 1ms for 2ms": {Kind: Drift, Node: 1, P: -.5},
	} {
		want.At, want.For = ms, 2*ms
		c := lastingCase()
		c.Faults = []Fault{want}
		if read, err := Parse(c.JSON()); err != nil || read.Faults[0] != want || !strings.Contains(string(c.JSON()), `"`+text+`"`) {
			t.Errorf("%q is saved as %s, error %v", text, c.JSON(), err)
		}
	}
}

func TestUnsupportedFaultsAreRefused(t *testing.T) {
	for _, text := range []string{"", "crash follower at 1s", "crash node 1 every 1s for 1ms", "loss 5% node 1 at 1s", "add node 4 at 1s", "cpu slow 2x node 1 at 1s", "crash node 1 at 1s; pause node 2 at 1s"} {
		var f Fault
		if err := json.Unmarshal(fmt.Appendf(nil, "%q", text), &f); err == nil {
			t.Errorf("%q is read as %+v", text, f)
		}
	}
}

// TestEarlierVersions checks the names that version 3 has changed, of which "delay" has another meaning.
func TestEarlierVersions(t *testing.T) {
	for _, schema := range []string{schemaV1, schemaV2} {
		for old, want := range map[string]Kind{"delay": Hold, "slow": Delay, "lossy": Loss, "lost-log": DiskLose, "jump": Jump, "crash": Crash} {
			faults := fmt.Sprintf(`"faults": [{"at": "1ms", "kind": %q, "node": 1, "peer": 2, "extra": "1ms"}]`, old)
			c, err := Parse([]byte(strings.NewReplacer(Schema, schema, `"faults": null`, faults).Replace(string(lastingCase().JSON()))))
			if err != nil || c.Faults[0] != (Fault{At: ms, Kind: want, Node: 1, Peer: 2, Extra: ms}) {
				t.Errorf("%s, %s: got %+v, error %v", schema, old, c, err)
			}
		}
	}
}
