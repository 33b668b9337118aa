package systemtest

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/internal/node/client"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/sample"
)

// regionCut is a run in which one fault separates some regions, which have a minority of the replicas, from the others.
type regionCut struct {
	flags    []string // names and values, without the fault
	regions  []string // all of them have clients
	homes    []string // the region of each replica
	minority []string

	form              string // of the fault, with a placeholder for each side
	outbound, inbound bool   // the directions that are cut, as seen from the minority
	length            time.Duration
}

// The timers of a regionCut.
const (
	cutStart   = time.Second
	cutTimeout = 400 * time.Millisecond // the maximum election timeout
)

func drawRegionCut(seed uint64) regionCut {
	rng := rand.New(rand.NewPCG(seed, 0))
	pick := func(from ...string) string { return from[rng.IntN(len(from))] }
	c := regionCut{regions: []string{"a", "b", "c", "d", "e", "f"}[:3+rng.IntN(4)]}
	set := func(name string, value any) { c.flags = append(c.flags, name, fmt.Sprint(value)) }

	var trips []string
	for i, from := range c.regions {
		for _, to := range c.regions[:i] {
			trips = append(trips, fmt.Sprintf("%s %s %dms", to, from, 10+rng.IntN(21)))
		}
	}
	withReplicas := c.regions[:3+rng.IntN(len(c.regions)-2)]
	for i := range 3 + 2*rng.IntN(3) {
		c.homes = append(c.homes, withReplicas[i%len(withReplicas)])
	}
	for _, i := range rng.Perm(len(c.regions))[:1+rng.IntN(len(c.regions)-1)] {
		if larger := append(slices.Clone(c.minority), c.regions[i]); 2*len(c.nodesIn(larger)) < len(c.homes) {
			c.minority = larger
		}
	}
	set("seed", seed)
	set("topology", strings.Join(trips, "; "))
	set("replica-regions", strings.Join(withReplicas, ","))
	set("client-regions", "all")
	set("nodes", len(c.homes))
	set("election-timeout", fmt.Sprintf("%v-%v", cutTimeout/2, cutTimeout))
	set("heartbeat", cutTimeout/10)
	set("retain", "1MiB")
	set("window", "1MiB")
	set("size", "32B")

	p := protocols[seed%uint64(len(protocols))]
	set("protocol", p.Name)
	if p.Routing().HasLeader() && rng.IntN(4) == 0 {
		set("groups", 2+rng.IntN(5))
	} else if p.Routing() != smr.ToNearest {
		set("leader", 1+rng.IntN(len(c.homes)))
	}
	if rng.IntN(4) > 0 {
		modes := lists.Filter(smr.ReadModes(), p.ServesReads)
		set("read-mode", modes[rng.IntN(len(modes))])
		set("read-ratio", "50%")
		set("keys", pick("20", "1000"))
	}
	if rng.IntN(3) == 0 {
		set("clients", 2*len(c.regions))
		set("think-time", "0s-20ms")
	} else {
		set("rate", strconv.Itoa(50*len(c.regions))+"/s")
	}

	c.form = pick("isolate %[1]s", "partition %[1]s", "partition %[2]s | %[1]s", "cut %[1]s <-> %[2]s", "cut %[1]s -> %[2]s", "cut %[2]s -> %[1]s")
	c.outbound, c.inbound = c.form != "cut %[2]s -> %[1]s", c.form != "cut %[1]s -> %[2]s"
	c.length = []time.Duration{cutTimeout / 4, cutTimeout, 5 * cutTimeout, 12 * cutTimeout, 40 * cutTimeout}[rng.IntN(5)]
	set("duration", cutStart+c.length+6*cutTimeout)
	return c
}

// nodesIn returns the numbers of the replicas in some regions.
func (c *regionCut) nodesIn(regions []string) (nodes []string) {
	for i, home := range c.homes {
		if slices.Contains(regions, home) {
			nodes = append(nodes, strconv.Itoa(i+1))
		}
	}
	return nodes
}

func (c *regionCut) isMinority(region string) bool { return slices.Contains(c.minority, region) }

func (c *regionCut) majority() []string {
	return lists.Filter(c.regions, func(region string) bool { return !c.isMinority(region) })
}

// simulate runs the case with the given targets for the two sides, and returns the events of the measured period with
// times since its start.
func (c *regionCut) simulate(t *testing.T, form, minority, majority string) (*result.Run, []client.Event) {
	t.Helper()
	fault := fmt.Sprintf(form+" at %[3]v for %[4]v", minority, majority, cutStart, c.length)
	cfg, err := config.NewInput(config.RunSettings).With(append(slices.Clone(c.flags), "fault", fault)...).Config(protocols)
	if err != nil {
		t.Fatal(err)
	}
	t.Log(strings.Join(config.Command("run", config.RerunFlags(cfg)), " "))
	var events []client.Event
	file, err := bench.Options{Trace: func(e client.Event) { events = append(events, e) }}.Run(context.Background(), cfg, protocols, nil)
	if err != nil {
		t.Fatal(err)
	}
	r := &file.Runs[0]
	if !r.Verdict.Correct || r.Commands.Acknowledged != r.Commands.Offered {
		t.Fatalf("%+v, %+v", r.Commands, r.Verdict)
	}
	events = events[slices.IndexFunc(events, func(e client.Event) bool { return e.Kind == client.Began }):]
	for i, began := 0, events[0].At; i < len(events); i++ {
		events[i].At -= began
	}
	return r, events
}

// checkEvents checks that nothing crossed the cut, and that all clients found the cluster again in time.
func (c *regionCut) checkEvents(t *testing.T, events []client.Event) {
	t.Helper()
	type request struct {
		session uint32
		seq     uint64
		get     bool
	}
	from, until := smr.Time(cutStart), smr.Time(cutStart+c.length)
	firstSent, answered := map[request]smr.Time{}, map[request]bool{}
	for _, e := range events {
		id, region := request{e.Session, e.Seq, e.Get}, c.regions[e.Worker]
		if _, known := firstSent[id]; !known && e.Kind == client.Sent {
			firstSent[id] = e.At
		}
		if e.Kind == client.Answered && !answered[id] {
			answered[id] = true
			if late := time.Duration(e.At - max(until, firstSent[id])); e.At > until && late > 2*cutTimeout {
				t.Fatalf("a client in %s still waited for %v after the healing: %+v", region, late, e)
			}
		}
		if e.Replica == smr.None || e.Kind == client.Sent || e.At <= from || e.At >= until {
			continue
		}
		inMinority := c.isMinority(region)
		isAcross := inMinority != c.isMinority(c.homes[e.Replica-1])
		responsesAreCut, commandsAreCut := c.outbound, c.inbound
		if inMinority {
			responsesAreCut, commandsAreCut = c.inbound, c.outbound
		}
		answersNewCommand := e.Kind == client.Answered && firstSent[id] > from
		if isAcross && (responsesAreCut || commandsAreCut && answersNewCommand) {
			t.Fatalf("a client in %s was answered across the cut: %+v", region, e)
		}
		if inMinority && answersNewCommand && !e.Get {
			t.Fatalf("a write from %s was acknowledged in the minority: %+v", region, e)
		}
	}
}

// longestInMajority returns the longest outage of the clients in a region of the majority.
func (c *regionCut) longestInMajority(r *result.Run) time.Duration {
	gaps := lists.Filter(r.Gaps, func(g result.Gap) bool { return g.Region != "" && !c.isMinority(g.Region) })
	return time.Duration(lists.MaxOf(gaps, result.Gap.Length))
}

// TestRegionCuts checks random cuts between regions.
func TestRegionCuts(t *testing.T) {
	skipIfShort(t, bench.Defaults())
	set := func(names []string) string { return "{" + strings.Join(names, ",") + "}" }
	for _, seed := range sample.Seeds(sample.Size(10, 100)) {
		t.Run(strconv.FormatUint(seed, 10), func(t *testing.T) {
			c := drawRegionCut(seed)
			for retry := seed; len(c.minority) == 0; c = drawRegionCut(retry) { // The drawn region had half of the replicas.
				retry += uint64(len(protocols)) << 32
			}
			t.Logf("to replay: go test ./bench/internal/test/systemtest -run TestRegionCuts -sample.first %d -sample.seeds 1", seed)
			r, events := c.simulate(t, c.form, "region "+set(c.minority), "region "+set(c.majority()))
			c.checkEvents(t, events)
			if got := r.Faults[0].CutOff; !slices.Equal(got, lists.Filter(c.regions, c.isMinority)) {
				t.Errorf("the result says that %v were cut off", got)
			}
			if r.State != result.StateSteady || r.Downtime.Outages == 0 {
				t.Errorf("the state is %s (%s), and the downtime %+v", r.State, r.StateEvidence, r.Downtime)
			}

			var allowed time.Duration // The majority is not disturbed if it loses no replica.
			if nodes := c.nodesIn(c.minority); nodes != nil {
				form := strings.Replace(c.form, "isolate", "partition", 1)
				ofNodes, _ := c.simulate(t, form, set(nodes), set(c.nodesIn(c.majority())))
				// Clients that are no longer refused by their replica must notice its silence instead.
				allowed = c.longestInMajority(ofNodes) + 2*cutTimeout
			}
			if longest := c.longestInMajority(r); longest > allowed {
				t.Errorf("clients of the majority waited for %v, and %v is allowed", longest, allowed)
			}
		})
	}
}
