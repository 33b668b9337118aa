package falsepass

import (
	"fmt"
	"math"
	"strconv"
	"testing"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
)

// otherSeeds is the number of further seeds among the references.
const otherSeeds = 3

// reference is a figure with which a user could check a limit.
type reference struct {
	value  float64
	origin string
}

// evidence holds the run of a command without limits, and the runs that serve as its references.
type evidence struct {
	own      *result.Run
	variants []variant
}

// variant is the same command with further flags.
type variant struct {
	flags       command
	run         *result.Run
	onlyLatency bool
}

func gatherEvidence(t *testing.T, c command) *evidence {
	e := &evidence{own: c.run(t)}
	add := func(onlyLatency bool, flags ...string) {
		e.variants = append(e.variants, variant{flags, c.with(flags...).run(t), onlyLatency})
	}
	for i := range uint64(otherSeeds) {
		add(false, "--seed", strconv.FormatUint(e.own.Seed+1000*(i+1), 10)) // consbench may try the next seeds itself.
	}
	add(false, "--packets", "cubic")
	isClosedLoop := e.own.Availability == nil
	if isClosedLoop && !c.has("--clients") {
		add(true, "--rate", fmt.Sprintf("%.0f/s", math.Ceil(e.own.Throughput)))
	}
	return e
}

// worst returns the worst figure of m among the run and its references.
func (e *evidence) worst(m measure.Metric) reference {
	value, _ := values.OfRun(e.own, m.Name)
	worst := reference{value, "the run itself"}
	consider := func(value float64, origin string) {
		if badness(m, value) > badness(m, worst.value) {
			worst = reference{value, origin}
		}
	}
	for _, v := range e.variants {
		if value, known := values.OfRun(v.run, m.Name); known && (m.IsLatency() || !v.onlyLatency) {
			consider(value, fmt.Sprint("the run with ", []string(v.flags)))
		}
	}
	if m.Name != "unavailable" && m.Name != "downtime" {
		return worst
	}
	for _, name := range gapsOfClientSets(e.own) {
		gap, known := values.OfRun(e.own, name)
		isOutage := gap > float64(e.own.OrdinaryGap)
		if known && (isOutage || m.Name == "unavailable") {
			consider(gap, name)
		}
	}
	return worst
}

// gapsOfClientSets names the longest gap of all clients, the readers and the writers, and of those in each region.
func gapsOfClientSets(r *result.Run) (names []string) {
	for _, name := range []string{"unavailable", "read.unavailable", "write.unavailable"} {
		names = append(names, name)
		for _, region := range r.Regions {
			names = append(names, measure.InRegion(name, region.Name))
		}
	}
	return names
}

// badness converts a figure to a scale on which 0 is ideal, and twice as much is twice as bad. It is its own inverse.
func badness(m measure.Metric, value float64) float64 {
	switch {
	case m.Name == "availability":
		return 1 - value
	case m.Better == measure.Higher:
		return 1 / value
	}
	return value
}
