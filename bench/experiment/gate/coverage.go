package gate

import (
	"slices"
	"strings"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// cover derives from the rows of g what the gate did and did not check.
func (o *Options) cover(g *result.Gate) {
	c := g.Coverage
	var protocols, networks, timed, decided []string
	same, failed := false, false
	for i := range g.Rows {
		r := &g.Rows[i]
		protocol, _, _ := strings.Cut(r.Run, "/")
		switch {
		case r.Layer == result.LayerSource:
			same = true
		case r.Layer == result.LayerExact:
			protocols, networks = append(protocols, protocol), append(networks, bench.NetworkSim)
			if r.Metric == instructions {
				timed = append(timed, protocol)
			}
		case r.Outcome != stat.Inconclusive.String(): // live runs that decided nothing cover nothing
			protocols, decided = append(protocols, protocol), append(decided, protocol)
			failed = failed || r.Outcome == stat.Fail.String()
			limitedByCPU := o.Exec == "" || o.Config.LongestTrip() == 0
			if r.Metric == "node_cpu/op" || limitedByCPU && showsCPUTime(r.Metric) {
				timed = append(timed, protocol)
			}
		}
	}
	undecided := slices.ContainsFunc(o.Config.Protocols, func(p string) bool { return !slices.Contains(decided, p) })
	if failed || decided != nil && !undecided {
		networks = append(networks, o.Config.Network)
	}
	known := config.ProtocolNames(o.Protocols)
	split := func(all, seen []string) (covered, omitted []string) {
		covered, omitted = []string{}, []string{}
		for _, name := range all {
			if same || slices.Contains(seen, name) {
				covered = append(covered, name)
			} else {
				omitted = append(omitted, name)
			}
		}
		return covered, omitted
	}
	c.Protocols, c.OmittedProtocols = split(known, protocols)
	c.Networks, c.OmittedNetworks = split([]string{bench.NetworkSim, bench.NetworkInproc, bench.NetworkTCP}, networks)
	if o.Exec != "" { // the built-in protocols and TCP are no part of the program
		c.OmittedProtocols = slices.DeleteFunc(c.OmittedProtocols, func(p string) bool { return p != smr.ExecName })
		c.OmittedNetworks = slices.DeleteFunc(c.OmittedNetworks, func(n string) bool { return n == bench.NetworkTCP })
	}
	if !same {
		c.OmittedFeatures = o.omittedFeatures(c.Protocols)
	}
	c.CPUTimeProtocols, _ = split(known, timed)
	c.CPUTime = len(c.Protocols) > 0 && len(c.CPUTimeProtocols) == len(c.Protocols)
}

// showsCPUTime reports whether slower code changes a metric of a live run.
func showsCPUTime(metric string) bool {
	m := measure.Lookup(metric)
	isThroughput := m.Kind == measure.CommandRate && m.Better == measure.Higher
	return isThroughput || m.IsLatency() || m.Kind == measure.ProcessCPU
}
