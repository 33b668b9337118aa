package values

import (
	"slices"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
)

// Scoped returns the metrics of each client region and each named period of r, with names such as
// response.p99@eu-west-1 and response.p99@after. As with the metrics of the whole run, r need not have a value for
// all of them.
func Scoped(r *result.Run) (all []measure.Metric) {
	add := func(scope string, has func(metric string) bool) {
		for _, m := range measure.Metrics() {
			if has(m.Name) {
				m.Name = measure.InRegion(m.Name, scope)
				all = append(all, m)
			}
		}
	}
	for i := range r.Regions {
		if region := r.Regions[i].Name; region != "" {
			add(region, measure.HasRegions)
		}
	}
	for _, period := range r.PeriodNames() {
		add(period, measure.HasPeriods)
	}
	return all
}

// Scope returns the part of r that a metric covers. That is r itself, unless the metric names a region or a period.
// It is then a run that holds only the results of that region or period, or nil if r has no such results.
func Scope(r *result.Run, metric string) *result.Run {
	metric, region := measure.SplitRegion(metric)
	if region == "" {
		return r
	}
	if p := r.NamedPeriod(region); p != nil {
		return periodScope(p, metric)
	}
	i := slices.IndexFunc(r.Regions, func(g result.Region) bool { return g.Name == region })
	if i < 0 || !measure.HasRegions(metric) {
		return nil
	}
	g := &r.Regions[i]
	part := &result.Run{
		Commands: result.Commands{Offered: g.Offered, Acknowledged: g.Acknowledged},
		Latency:  result.Latencies{Response: g.Response, Service: g.Service, Read: g.Read, Write: g.Write},
		Reads:    g.Reads, Writes: g.Writes,
		Downtime: g.Downtime, Availability: g.Availability, AvailabilityAtLeast: g.AvailabilityAtLeast,
	}
	if g.Unavailable != nil {
		part.Unavailable, part.UnavailableAtLeast = *g.Unavailable, g.UnavailableAtLeast
	} else if metric == "unavailable" {
		return nil
	}
	return part
}

// periodScope is [Scope] for a period.
func periodScope(p *result.Period, metric string) *result.Run {
	if !measure.HasPeriods(metric) {
		return nil
	}
	part := &result.Run{Commands: result.Commands{Offered: p.Offered, Acknowledged: p.Acknowledged}, Latency: p.Latencies()}
	if p.Lag != nil {
		part.Lag = &result.Lag{LagFigures: *p.Lag}
	}
	if p.Throughput != nil {
		part.Throughput = *p.Throughput
	} else if metric == "throughput" {
		return nil
	}
	return part
}
