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
	"github.com/consbench/consbench/bench/support/lists"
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
		c.OmittedFeatures = slices.Concat(o.omittedFeatures(c.Protocols), o.omittedFiles(c.Protocols, decided), o.unrun)
	}
	c.CPUTimeProtocols, _ = split(known, timed)
	c.CPUTime = len(c.Protocols) > 0 && len(c.CPUTimeProtocols) == len(c.Protocols)
}

// omittedFiles returns "real files" for the protocols that had no conclusive live run on disk. A simulation only
// models the disk.
func (o *Options) omittedFiles(protocols, live []string) []result.GateFeature {
	disk := lists.Find(Suite, func(w Workload) bool { return w.Name == "disk" })
	missing := lists.Filter(protocols, func(p string) bool {
		covered := o.Config.Storage == config.StorageDisk && slices.Contains(live, p)
		return !covered && p != smr.ExecName && o.accepts(p, disk)
	})
	if missing == nil {
		return nil
	}
	return []result.GateFeature{{Name: "real files", Protocols: missing}}
}

// noteUnrun records that the protocols have no usable run of a workload on the old side.
func (o *Options) noteUnrun(workload string, protocols ...string) {
	name := "workload " + workload
	if noted := lists.Find(o.unrun, func(f result.GateFeature) bool { return f.Name == name }); noted != nil {
		noted.Protocols = lists.Unique(slices.Concat(noted.Protocols, protocols))
	} else if len(protocols) > 0 {
		o.unrun = append(o.unrun, result.GateFeature{Name: name, Protocols: protocols})
	}
}

// showsCPUTime reports whether slower code changes a metric of a live run.
func showsCPUTime(metric string) bool {
	m := measure.Lookup(metric)
	isThroughput := m.Kind == measure.CommandRate && m.Better == measure.Higher
	return isThroughput || m.IsLatency() || m.Kind == measure.ProcessCPU
}
