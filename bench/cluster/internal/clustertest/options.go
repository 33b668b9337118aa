// Package clustertest has the settings that the tests of several backends share.
package clustertest

import (
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/internal/node/client"
	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/workload"
)

// Options returns the options of three replicas with short timers and small buffers. The measured period never ends.
func Options(p smr.Protocol) cluster.Options {
	const ms = smr.Time(time.Millisecond)
	o := cluster.Options{
		Nodes: 3, Measured: measure.NewPeriod(), Series: measure.NewSeries(1000*ms, 100*ms),
		Replica: replica.Options{
			Protocol: p, Sessions: 16, Batch: 8, BatchBytes: 4 << 10,
			Core: smr.Config{
				Peers: []smr.NodeID{1, 2, 3}, Seed: 5, ElectionMin: 50 * ms, ElectionMax: 100 * ms, Heartbeat: 10 * ms,
				MaxFrame: 8 << 10, Inflight: 64 << 10, Retain: 16 << 10, PreVote: true, CheckQuorum: true,
			},
		},
		Clients: client.Options{
			Workers: 1, Sessions: 16, Inflight: 2, Size: 64, Timeout: 1000 * ms,
			RetryAfter: 100 * ms, Routing: p.Routing(),
		},
		Client: client.Parts{Payloads: workload.NewPayloads(64, 1), Control: new(client.Control)},
	}
	o.Measured.Set(0, 1<<60)
	return o
}
