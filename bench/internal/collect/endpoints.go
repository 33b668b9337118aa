package collect

import (
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// endpoints adds the results that only an external cluster has.
func (r *Run) endpoints(run *result.Run, length smr.Time) {
	s := &r.Outcome.Service
	run.Nodes = len(r.Replicas)
	run.Sent = &result.Sent{Load: result.Operations(s.Load), Probe: result.Operations(s.Probes), Preload: result.Operations(s.Preload)}
	for _, e := range s.Endpoints {
		outages := measure.NewOutages(measure.Gap{To: length}, e.Available)
		last, open := outages.At(length)
		one := result.Endpoint{
			Address: e.Address, Node: uint32(e.Node), Member: e.Member,
			Attempts: e.Attempts, Errors: e.Errors, Probes: e.Probes, ProbeErrors: e.ProbeErrors,
			Unavailable: int64(outages.Longest()), UnavailableAtLeast: open && last.Length() == outages.Longest(),
		}
		if e.LastError != nil {
			one.LastError = e.LastError.Error()
		}
		run.Endpoints = append(run.Endpoints, one)
	}
}
