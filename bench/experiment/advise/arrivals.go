package advise

import (
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/experiment/sweep"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// arrivalCheck holds the runs of a candidate with evenly spaced and with random arrivals. Even spacing can
// flatter out-of-order commit, because the suggestions for earlier slots then always arrive in time.
type arrivalCheck struct {
	protocol     string
	even, random *result.AdvisedRun
}

// checkArrivals starts to repeat the runs of p with random arrivals, if those can change its response times.
func (a *advisor) checkArrivals(p *smr.Protocol, even *result.AdvisedRun, settings []string) {
	if !a.commitsOutOfOrder(p) || a.base.Arrival != "constant" {
		return
	}
	c := arrivalCheck{p.Name, even, new(result.AdvisedRun)}
	a.arrivalChecks = append(a.arrivalChecks, c)
	a.respond(c.random, "simulating random arrivals with "+p.Name, append(slices.Clone(settings), "arrival", "poisson")...)
}

// notes returns the response times with random arrivals if they are relevantly higher, and otherwise nil.
func (c arrivalCheck) notes() []string {
	median, tail := c.random.Values["response.p50"], c.random.Values["response.p99"]
	if !lower(c.even.Values["response.p50"], median) && !lower(c.even.Values["response.p99"], tail) {
		return nil
	}
	text := func(s result.Seeds) string { return sweep.Duration.Round(s.Average().Value).Text }
	return []string{fmt.Sprintf("With --arrival poisson, %s is slower: p50 %s, p99 %s.", c.protocol, text(median), text(tail))}
}
