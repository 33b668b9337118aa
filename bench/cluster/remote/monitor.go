package remote

import (
	"sync"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/remote/control"
	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/measure"
)

// Monitor tracks a replica through the reports that an agent relays from its process to a run.
type Monitor struct {
	// Refused receives the handshakes that the replica or its peers rejected. It may be nil.
	Refused func(why string)

	mu     sync.Mutex
	up     bool
	report report
	known  Reported
}

// Reported is what a replica process has reported so far. Usage and Totals cover only the latest
// incarnation.
type Reported struct {
	Groups  int // 0 for a single group
	View    replica.View
	Totals  cluster.Totals
	Usage   measure.Usage
	Refused uint64 // rejected handshakes

	Recorded *measure.Set // in measured periods, over all incarnations; nil before the first report
}

// Hear handles a message from the process.
func (m *Monitor) Hear(kind control.Kind, body []byte) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if kind != msgReported || m.report.read(body) != nil { // the run itself reports a damaged message
		return
	}
	k, r := &m.known, &m.report
	if k.Recorded == nil {
		k.Recorded = measure.NewSet(measure.NewPagedHistogram)
	}
	if !m.up { // The first report of a process lists all its groups.
		m.up, k.Groups = true, len(r.groups.progress)
	}
	k.View, k.Totals, k.Usage, k.Refused = r.view(), r.Totals, r.Usage, r.Refused
	for _, why := range r.refusals {
		if m.Refused != nil {
			m.Refused(why)
		}
	}
	_ = r.merge(k.Recorded)
}

// Down records that the process has exited.
func (m *Monitor) Down() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.up = false
}

// Look calls f with the current state, which does not change during the call. up reports whether a
// process is running.
func (m *Monitor) Look(f func(up bool, known *Reported)) {
	m.mu.Lock()
	defer m.mu.Unlock()
	f(m.up, &m.known)
}
