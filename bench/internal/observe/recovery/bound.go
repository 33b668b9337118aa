// Package recovery defines how soon a cluster on links of limited bandwidth must return to its
// normal latency after a fault or a burst, and checks a simulated run against that bound. The
// check command and the property tests of package bench share it.
//
// The bound is computed from the configuration of the run. It does not use the backlog or the
// latency that the cores actually had, so a core cannot extend its own limit by performing badly.
//
//	capacity          commands per second that fill one link: bandwidth / (command + headers)
//	spare capacity    capacity - arrival rate
//	backlog           commands that an ideal link has not yet carried when the transient ends
//	ideal drain time  backlog / spare capacity
//	deadline          end of the transient + 2 * ideal drain time + one election
//
// After the deadline, no command may wait for longer than the steady-state latency.
package recovery

import (
	"time"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
)

// MaxUtilisation is the highest arrival rate for which the bound holds, as a share of the capacity.
const MaxUtilisation = 0.8

// headers is the allowance for the message and entry headers of one command, in bytes.
const headers = 128

const second = float64(time.Second)

// Capacity returns how many commands with a payload of size bytes a link carries per second.
func Capacity(bandwidth int64, size int) float64 {
	return float64(bandwidth) / float64(command.Size(size)+headers)
}

// Cluster describes replicas whose links are all alike, under an open loop with constant arrivals.
// The steady-state latency is therefore the same for every leader.
type Cluster struct {
	Capacity    float64  // see [Capacity]
	Rate        float64  // arrivals per second
	Delay       smr.Time // the longest one-way delay
	Sync        smr.Time // the latency of a durable write
	ElectionMax smr.Time // the longest election timeout
	RoundTrips  int      // for one entry, as in [smr.Cost]; 0 counts as 1
	Owners      bool     // every replica proposes in its own instances, which the others recover if it fails
}

// SteadyLatency returns the longest response time in the steady state. Each phase of the protocol
// takes a round trip, a sync in progress and a sync of its own, and may wait for one other command
// on the link. The command itself is transmitted once.
//
// With owners there is one more phase, because a chosen entry may wait for a concurrent entry of
// another replica. With several phases, small messages queue behind entries and are answered in groups,
// even without a fault. A phase may then wait for the whole busy period that one command starts.
func (c Cluster) SteadyLatency() smr.Time {
	phases, transmit := smr.Time(max(1, c.RoundTrips)), smr.Time(second/c.Capacity)
	if c.Owners {
		phases++
	}
	wait := transmit
	if phases > 1 {
		wait = c.Drain(1)
	}
	return phases*(2*c.Delay+2*c.Sync+wait) + transmit
}

// Election returns the time of an election without split votes: the longest election timeout plus
// eight message delays and eight syncs.
//
// With owners, it is the time to get past the failure of any replica, which is twice as long. The
// others first suspect the replica and recover its instances. Its clients time out separately, and
// their retries may have to wait for a second recovery.
func (c Cluster) Election() smr.Time {
	once := c.ElectionMax + 8*(c.Delay+c.Sync)
	if c.Owners {
		return 2 * once
	}
	return once
}

// Transient is a period in which commands arrive faster than the cluster can commit them.
type Transient struct {
	Length smr.Time // for a fault that delays messages or syncs, this includes that delay
	Burst  float64  // the arrival rate during a burst; 0 for a fault
	Left   float64  // the capacity that a throttled link retains; 0 for all other faults
}

// Backlog returns the number of commands that wait for an ideal link at the end of t. Such a link
// runs at full capacity during a burst, at the remaining capacity while it is throttled, and not at
// all during any other fault. Any fault may depose the leader, so its backlog is at least the
// arrivals of one election.
func (c Cluster) Backlog(t Transient, election smr.Time) float64 {
	if t.Burst > 0 {
		return max(0, t.Burst-c.Capacity) * float64(t.Length) / second
	}
	return max((c.Rate-t.Left)*float64(t.Length), c.Rate*float64(election)) / second
}

// Drain returns the ideal time to drain a backlog.
func (c Cluster) Drain(backlog float64) smr.Time {
	return smr.Time(backlog / (c.Capacity - c.Rate) * second)
}

// Limit returns how long after the end of t the latency may exceed the steady-state latency.
func (c Cluster) Limit(t Transient, election smr.Time) smr.Time {
	return 2*c.Drain(c.Backlog(t, election)) + election
}
