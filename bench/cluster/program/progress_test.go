//go:build unix

package program

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/driver"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/netsim"
)

// progressNode lists the extension if it is offered and the node's name matches a pattern. It then reports a
// count, which may be $n for the node's number, in each step.
const progressNode = `
say() { echo "{\"src\":\"n$n\",\"dest\":\"$1\",\"body\":{$2}}"; }
read -r init
n=${init#*'"dest":"n'}; n=${n%%%%'"'*}
case n$n$init in %s*'"progress_interval":0,'*) listed=',"progress"';; esac
say c1 '"type":"init_ok","in_reply_to":1,"extensions":["simulation","data_dir"'$listed']'
while read -r tick; do
	[ -z "${listed}%s" ] || say consbench '"type":"progress","applied":'%s
	say consbench '"type":"idle"'
done`

// startProgressNodes runs the first step of two nodes.
func startProgressNodes(t *testing.T, wanted bool, pattern, insists, count string) *Cluster {
	o := Options{Simulated: true, WantsProgress: wanted, Dir: t.TempDir()}
	o.Nodes = 2
	o.Replica.Core.Peers = cluster.Members(o.Nodes)
	o.Replica.Protocol.Command = fmt.Sprintf(progressNode, pattern, insists, count)
	sim := netsim.NewSim()
	c, err := NewManual(o, driver.NewSimulated(sim, o.Nodes+1), netsim.NewVirtual(sim, 1, netsim.Link{}))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	for _, id := range o.Replica.Core.Peers {
		if err := c.OpenReplica(id); err != nil {
			t.Fatal(err)
		}
		c.StartReplica(id)
	}
	_, _ = c.Await(t.Context(), smr.Time(1e6), nil) // The callers look at c.Err.
	return c
}

func wantApplied(t *testing.T, c *Cluster, want ...uint64) {
	t.Helper()
	var got []uint64
	for _, r := range c.Replicas() {
		got = append(got, r.View.Applied)
	}
	if err := c.Err(); err != nil || !slices.Equal(got, want) {
		t.Errorf("the nodes have applied %v, want %v; error: %v", got, want, err)
	}
}

func TestProgressLastsUntilACrash(t *testing.T) {
	c := startProgressNodes(t, true, "n", "", "7$n")
	wantApplied(t, c, 71, 72)
	crash := cluster.Fault{Kind: cluster.ReplicaCrash, Node: 2}
	if err := c.Inject(crash); err != nil {
		t.Fatal(err)
	}
	wantApplied(t, c, 71, 0)
	if err := c.Heal(crash); err != nil {
		t.Fatal(err)
	}
	wantApplied(t, c, 71, 0)
	_, _ = c.Await(t.Context(), smr.Time(2e6), nil)
	wantApplied(t, c, 71, 72)
}

func TestProgressNeedsAllNodesAndAnOffer(t *testing.T) {
	wantApplied(t, startProgressNodes(t, true, "n1", "", "7"), 0, 0)
	wantApplied(t, startProgressNodes(t, false, "n", "", "7"), 0, 0)
}

func TestInvalidProgress(t *testing.T) {
	for want, c := range map[string]*Cluster{
		"applied is not a whole number":         startProgressNodes(t, true, "n", "", "-1"),
		`did not list the extension "progress"`: startProgressNodes(t, false, "n", "yes", "7"),
	} {
		if err := c.Err(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got the error %v, want %q", err, want)
		}
	}
}
