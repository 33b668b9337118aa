package crosscheck

import (
	"cmp"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/smr"
)

// checkRelations checks what must hold between the figures of any run, whatever their exact
// definitions are.
func (c *checker) checkRelations() {
	c.saw(undecided, c.run.Verdict.Word() == "UNDECIDED")
	if word := c.run.Verdict.Word(); word != "CORRECT" && word != "UNDECIDED" {
		c.errorf("the verdict is %s: %+v", word, c.run.Verdict.Checks)
	}
	c.checkCountsAddUp()
	c.checkKindsAddUp()
	c.checkCapacity()
	c.checkResources()
	c.checkTotalOutage()
	c.checkDeletedResponse()
}

func (c *checker) checkCountsAddUp() {
	n := c.run.Commands
	c.saw(unansweredCommands, n.Acknowledged < n.Offered)
	c.saw(unsentCommands, n.TimedOut > 0)
	if n.Offered != n.Acknowledged+n.Refused+n.TimedOut+n.Unknown || n.Late > n.Acknowledged {
		c.errorf("the counts do not add up: %+v", n)
	}
	if got := c.run.Latency.Response.Count; got != n.Offered {
		c.errorf("the response times cover %d of %d offered commands", got, n.Offered)
	}
	if c.run.Goodput > c.run.Throughput {
		c.errorf("the goodput %g exceeds the throughput %g", c.run.Goodput, c.run.Throughput)
	}
	if commits := c.run.Totals.Commits; !c.hasReads && (commits < n.Acknowledged || commits > n.Offered) {
		c.errorf("%d commands were committed, but %d were offered and %d acknowledged", commits, n.Offered, n.Acknowledged)
	}
	if regions := c.run.Regions; len(regions) > 0 {
		c.saw(weightedRegions, c.cfg.ClientWeights() != nil)
		var offered, acknowledged uint64
		for _, r := range regions {
			offered, acknowledged = offered+r.Offered, acknowledged+r.Acknowledged
		}
		if offered != n.Offered || acknowledged != n.Acknowledged {
			c.errorf("the regions add up to %d offered and %d acknowledged commands, but the run has %+v", offered, acknowledged, n)
		}
	}
	for i, row := range c.run.Series {
		end := c.period
		if i+1 < len(c.run.Series) {
			end = c.run.Series[i+1].T
		}
		var want uint64
		for _, k := range c.commands {
			if !k.warmUp && row.T <= k.answered && k.answered < end {
				want++
			}
		}
		if row.Acknowledged != want {
			c.errorf("the time series has %d acknowledgements from %s, but the reference has %d", row.Acknowledged, ns(row.T), want)
		}
	}
}

// checkKindsAddUp checks that the figures of reads and writes fit those of the whole run.
func (c *checker) checkKindsAddUp() {
	if !c.hasReads {
		return
	}
	reads, writes := c.run.Reads, cmp.Or(c.run.Writes, new(result.Kind))
	c.saw(readsIn(c.cfg.ReadMode), reads.Acknowledged > 0)
	c.saw(unansweredReads, reads.Acknowledged < reads.Offered)
	if math.Abs(reads.Throughput+writes.Throughput-c.run.Throughput)+math.Abs(reads.Goodput+writes.Goodput-c.run.Goodput) > 1e-9*c.run.Throughput {
		c.errorf("%+v and %+v do not add up to a throughput of %g and a goodput of %g", reads, writes, c.run.Throughput, c.run.Goodput)
	}
	if commits := c.run.Totals.Commits; commits < writes.Acknowledged || c.bypass && commits > writes.Offered {
		c.errorf("%d commands were committed, but %d writes were offered and %d acknowledged", commits, writes.Offered, writes.Acknowledged)
	}
}

// checkCapacity checks that the throughput fits through the links. A replica must send the payload
// of each command that it commits to the rest of a quorum, and it has one link to each other replica.
// A short run may count a group of responses more than its share, but then it must warn of that.
func (c *checker) checkCapacity() {
	if c.cfg.Bandwidth == 0 || c.quorum() == 1 {
		return
	}
	throughput, writes := c.run.Throughput, c.only(false)
	if c.hasReads { // Gets have no payload
		throughput -= c.run.Reads.Throughput
	}
	proposers := map[smr.NodeID]bool{}
	for _, k := range writes.offered() {
		if k.answered != never {
			proposers[k.by] = true
		}
	}
	capacity := float64(len(proposers)) * float64(c.cfg.Bandwidth) / writes.countedSize()
	if !config.Find(protocols, c.cfg.Protocols[0]).LogMatching { // Paxos can choose each slot with another quorum
		capacity *= float64(c.cfg.Nodes-1) / float64(c.quorum()-1)
	}
	warned := slices.ContainsFunc(c.run.Warnings, func(w string) bool { return strings.Contains(w, "throughput") })
	if throughput > 1.02*capacity && !warned {
		c.errorf("the throughput is %g/s without a warning, but the links carry at most %g/s", throughput, capacity)
	}
	longestShift := int64(0)
	for _, shift := range writes.shifts() {
		longestShift = max(longestShift, shift)
	}
	if throughput*float64(c.period) > capacity*float64(c.period+longestShift) {
		c.errorf("the throughput of %g/s counts more commands than links that carry %g/s had delivered", throughput, capacity)
	}
}

// checkTotalOutage checks that a run without a response is unavailable for the whole time in which
// its clients waited.
func (c *checker) checkTotalOutage() {
	firstDue, firstResponse := never, never
	for _, k := range c.offered() {
		firstDue, firstResponse = min(firstDue, k.due), min(firstResponse, k.answered, k.abandoned)
	}
	if firstDue == never || firstResponse < c.period {
		return
	}
	c.saw(noResponse, true)
	if c.run.Unavailable < c.period-firstDue {
		c.errorf("clients waited from %s and had no response in the period of %s, but it was unavailable for %s", ns(firstDue), ns(c.period), ns(c.run.Unavailable))
	}
}

// checkDeletedResponse checks that no reported latency is worse than it would have been with one
// response fewer. It tries the slowest response and a random one. A lower bound may fall, because the commands that
// rank last count with at least the slowest response.
func (c *checker) checkDeletedResponse() {
	offered := c.offered()
	var answered []int
	for i, k := range offered {
		if k.answered != never {
			answered = append(answered, i)
		}
	}
	if len(answered) == 0 {
		return
	}
	slowest := slices.MaxFunc(answered, func(a, b int) int {
		return int(offered[a].answered - offered[a].due - (offered[b].answered - offered[b].due))
	})
	for _, i := range []int{slowest, answered[rand.New(rand.NewPCG(c.cfg.Seed, 0)).IntN(len(answered))]} {
		fewer := slices.Clone(offered)
		fewer[i].answered = never
		worse := c.latencies(fewer, c.endsInOutage(true, false))
		for _, name := range slices.Sorted(maps.Keys(worse)) {
			f := worse[name]
			mayFall := f.mustBeBound && !strings.HasSuffix(name, ".max")
			if got, known := values.OfRun(c.run, name); known && (!f.known || !mayFall && got > f.value*(1+f.tolerance)) {
				c.errorf("deleting the response at %s improves %s from %.10g to %.10g", ns(offered[i].answered), name, got, f.value)
			}
		}
	}
}
