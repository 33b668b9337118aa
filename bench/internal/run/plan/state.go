package plan

import (
	"time"

	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/smr"
)

// state returns the size of the key-value state of one replica, or 0 if consbench does not store it.
func (c Plan) state(p *smr.Protocol) replica.Footprint {
	if p == nil || p.Service != nil || p.Command != "" {
		return 0
	}
	return c.Footprint()
}

// Footprint is like state, for any protocol of the run.
func (c Plan) Footprint() replica.Footprint {
	if !c.KeyValue() || c.System != "" {
		return 0
	}
	return replica.FootprintOf(c.Keys, int(c.MeanSize()))
}

// LocalState is like state, but returns 0 if the replicas run on other machines. Those check their
// own limits.
func (c Plan) LocalState(p *smr.Protocol) replica.Footprint {
	if len(c.Cluster) > 0 {
		return 0
	}
	return c.state(p)
}

// GCPercent returns the GOGC value for this process during a run of p.
func (c Plan) GCPercent(p *smr.Protocol) int {
	if c.Processes {
		return c.GOGC
	}
	return c.LocalState(p).GCPercent(c.GOGC)
}

// CatchUpTime returns a generous bound on the time to send a snapshot to one replica.
func (c Plan) CatchUpTime(p *smr.Protocol) time.Duration {
	state := c.state(p)
	if state > 0 && c.Sizes != "" {
		state += replica.FootprintOf(min(c.Keys, 8), c.Size) // A few large values can take a small state far above its mean.
	}
	if capacity := c.LinkCapacity(); capacity > 0 {
		const sessionBytes = 600 // at most, for a client's session and the results of its last commands
		bytes := int64(state) + int64(c.Clients)*sessionBytes
		return state.LoadTime() + 2*time.Duration(float64(bytes)/float64(capacity)*float64(time.Second))
	}
	return state.LoadTime()
}
