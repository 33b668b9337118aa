package recovery

import (
	"fmt"
	"time"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/internal/node/client"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/watch"
)

// Hold is how long a run must continue after the deadline, to show that the recovery lasts.
const Hold = smr.Time(time.Second)

// Monitor checks one simulated run with one transient against the bound.
type Monitor struct {
	cluster   Cluster
	transient Transient
	start     smr.Time // of the transient; Never until it is known

	open     map[uint64]smr.Time // when each command without a response was due
	slowTo   smr.Time            // the latest response that took longer than the steady-state latency
	campaign smr.Time            // the first campaign since start; 0 if there was none
	elected  smr.Time            // the first election won after that campaign; 0 if there was none
}

// NewMonitor returns a monitor for a run of c with the transient t.
func NewMonitor(c Cluster, t Transient) *Monitor {
	return &Monitor{cluster: c, transient: t, start: smr.Never, open: make(map[uint64]smr.Time)}
}

// StartAt sets the time at which the transient starts. Call it before that time.
func (m *Monitor) StartAt(t smr.Time) { m.start = t }

// Command is the [client.Trace] of the run.
func (m *Monitor) Command(e client.Event) {
	id := command.ID(e.Session, e.Seq)
	switch e.Kind {
	case client.Assigned:
		m.open[id] = e.At
	case client.Answered:
		if due, ok := m.open[id]; ok && e.At-due > m.cluster.SteadyLatency() {
			m.slowTo = e.At
		}
		delete(m.open, id)
	}
}

// Observe receives the events of the cores.
func (m *Monitor) Observe(e *watch.Event) {
	if e.Kind != watch.Output || e.At < m.start || m.elected != 0 {
		return
	}
	for _, step := range e.Ready.Events {
		switch {
		case step.Type == smr.Campaign && m.campaign == 0:
			m.campaign = e.At
		case step.Type == smr.Elected && m.campaign != 0:
			m.elected = e.At
		}
	}
}

func (m *Monitor) end() smr.Time { return m.start + m.transient.Length }

// election returns the time allowed for one election. Split votes are a matter of chance, so if the
// first election after a fault is still undecided when the fault ends, the rest of its voting is
// added. Further elections add nothing.
func (m *Monitor) election() smr.Time {
	if m.transient.Burst > 0 {
		return m.cluster.Election()
	}
	return m.cluster.Election() + max(0, m.elected-max(m.campaign, m.end()))
}

// Deadline returns the time by which the cluster must have recovered. It may move once, when the
// first election ends.
func (m *Monitor) Deadline() smr.Time { return m.end() + m.Limit() }

// Limit returns the time from the end of the transient to the deadline.
func (m *Monitor) Limit() smr.Time { return m.cluster.Limit(m.transient, m.election()) }

// Took returns how long after the end of the transient a command had last been waiting for longer
// than the steady-state latency.
func (m *Monitor) Took(now smr.Time) smr.Time {
	if m.Overdue(now) > 0 {
		return now - m.end()
	}
	return max(0, m.slowTo-m.end())
}

// Overdue returns how many commands have been waiting for longer than the steady-state latency.
func (m *Monitor) Overdue(now smr.Time) (n int) {
	steady := m.cluster.SteadyLatency()
	for _, due := range m.open {
		if now-due > steady {
			n++
		}
	}
	return n
}

// Steady reports whether no command has been overdue for the last [Hold].
func (m *Monitor) Steady(now smr.Time) bool { return now >= m.end()+m.Took(now)+Hold }

// Check returns an error if the cluster missed the deadline. Call it at least [Hold] after that.
func (m *Monitor) Check(now smr.Time) error {
	took := m.Took(now)
	c, election := m.cluster, m.election()
	limit, backlog := c.Limit(m.transient, election), c.Backlog(m.transient, election)
	if took <= limit {
		return nil
	}
	return fmt.Errorf("latency still exceeded the steady-state maximum of %v at %v after the fault or burst ended. The limit is %v: twice the %v that it takes to drain %.0f commands at %.0f%% link utilisation, plus %v for one election",
		rounded(c.SteadyLatency()), rounded(took), rounded(limit), rounded(c.Drain(backlog)), backlog, 100*c.Rate/c.Capacity, rounded(election))
}

func rounded(t smr.Time) time.Duration { return time.Duration(t).Round(time.Millisecond) }
