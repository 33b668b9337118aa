package gate

import (
	"slices"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// cover derives from the checks what the gate did and did not check.
func (g *ledger) cover(o *Options) {
	c := g.Coverage
	var protocols, networks, timed, decided []string
	same, failed := false, false
	for _, k := range g.checks {
		protocol := k.run.protocol
		switch {
		case k.metric == missingRun:
		case k.run.layer == result.LayerSource:
			same = true
		case k.run.layer == result.LayerExact:
			protocols, networks = append(protocols, protocol), append(networks, bench.NetworkSim)
			if k.metric.Name == instructions {
				timed = append(timed, protocol)
			}
		case k.outcome != outcomeInconclusive: // live runs that decided nothing cover nothing
			protocols, decided = append(protocols, protocol), append(decided, protocol)
			failed = failed || k.failed()
			limitedByCPU := o.Exec == "" || o.Config.LongestTrip() == 0
			if k.metric.Name == "node_cpu/op" || limitedByCPU && showsCPUTime(k.metric) {
				timed = append(timed, protocol)
			}
		}
	}
	undecided := slices.ContainsFunc(o.Config.Protocols, func(p string) bool {
		return !slices.Contains(decided, p) && !slices.Contains(g.lacking, p)
	})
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
		c.OmittedFeatures = slices.Concat(
			suite{o}.omittedFeatures(c.Protocols, g.used), suite{o}.omittedFiles(c.Protocols, decided), g.unrun,
			g.withoutCases(o))
	}
	c.CPUTimeProtocols, _ = split(known, timed)
	c.CPUTime = len(c.Protocols) > 0 && len(c.CPUTimeProtocols) == len(c.Protocols)
}

// omittedFiles returns "real files" for the protocols that had no conclusive live run on disk. A simulation only
// models the disk.
func (s suite) omittedFiles(protocols, live []string) []result.GateFeature {
	disk := lists.Find(Suite, func(w Workload) bool { return w.Name == "disk" })
	missing := lists.Filter(protocols, func(p string) bool {
		covered := s.Config.Storage == config.StorageDisk && slices.Contains(live, p)
		return !covered && p != smr.ExecName && s.accepts(p, disk)
	})
	if missing == nil {
		return nil
	}
	return []result.GateFeature{{Name: "real files", Protocols: missing}}
}

// noteUnrun records that the protocols have no usable run of a workload on the old side.
func (g *ledger) noteUnrun(workload string, protocols ...string) {
	name := unrunName(workload)
	if noted := lists.Find(g.unrun, func(f result.GateFeature) bool { return f.Name == name }); noted != nil {
		noted.Protocols = lists.Unique(slices.Concat(noted.Protocols, protocols))
	} else if len(protocols) > 0 {
		g.unrun = append(g.unrun, result.GateFeature{Name: name, Protocols: protocols})
	}
}

// unrunName returns the name under which a workload is listed as not covered.
func unrunName(workload string) string { return "workload " + workload }

// showsCPUTime reports whether slower code changes a metric of a live run.
func showsCPUTime(m measure.Metric) bool {
	isThroughput := m.Kind == measure.CommandRate && m.Better == measure.Higher
	return isThroughput || m.IsLatency() || m.Kind == measure.ProcessCPU
}
