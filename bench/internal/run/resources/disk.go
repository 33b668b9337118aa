package resources

import (
	"fmt"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/internal/run/plan"
	"github.com/consbench/consbench/bench/smr"
)

// diskSpace returns a lower bound on the bytes that the files of a run of p take on this machine, and how
// to need fewer. p may be nil.
func diskSpace(c plan.Plan, p *smr.Protocol) (bytes int64, fix string) {
	if c.Storage != config.StorageDisk || c.Network == config.NetworkSim || len(c.Cluster) > 0 {
		return 0, ""
	}
	state := c.LocalState(p)
	var segments int64
	if runsCores(p) { // Other replicas have their own kind of log.
		segments = firstSegments(c)
	}
	if segments <= state.Disk() {
		fix = fmt.Sprintf("%v, and each of the %d replicas keeps two snapshots and a log of that size; "+
			"lower --keys, --size or --nodes", state, c.Replicas())
	} else {
		fix = fmt.Sprintf("%d logs preallocate their files; use %s", c.Replicas()*c.Logs(), fewerFiles(c))
	}
	return int64(c.Replicas()) * max(state.Disk(), segments), fix + ", or choose another --dir"
}

// runsCores reports whether the replicas of p are those of consbench. p may be nil.
func runsCores(p *smr.Protocol) bool {
	return p != nil && p.Service == nil && p.Library == nil && p.Command == ""
}

// firstSegments returns the bytes that the logs of one node allocate when they are opened.
func firstSegments(c plan.Plan) (bytes int64) {
	groups := c.GroupLayout()
	for loop := range groups.Hosts() {
		logs := 1
		if c.GroupLog == config.GroupLogSeparate {
			logs = groups.OnLoop(loop)
		}
		bytes += int64(logs) * cluster.SeparateSegment(logs) // A single log has segments of the full size.
	}
	return bytes
}
