package live

import (
	"net"
	"net/http"
	"sync"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/exposition"
	"github.com/consbench/consbench/bench/smr"
)

// Metrics is the handler of a page for Prometheus. Its counters cover all runs that it has followed.
type Metrics struct {
	mu        sync.Mutex
	runs      int
	name      string
	measuring bool
	responses *measure.Histogram
	failed    uint64
	measured  time.Duration
	faults    int
	outages   int           // that have ended
	earlier   time.Duration // the length of the outages of earlier runs
	latest    bench.Second  // of the current run
}

// NewMetrics returns the page before the first run.
func NewMetrics() *Metrics { return &Metrics{responses: measure.NewHistogram()} }

// Event implements [bench.Follower].
func (m *Metrics) Event(e bench.Event) {
	m.mu.Lock()
	defer m.mu.Unlock()
	switch e.Kind {
	case bench.PeriodStarts:
		m.runs++
		m.name, m.measuring = e.Name, true
		m.earlier += m.latest.Outages
		m.latest = bench.Second{}
	case bench.PeriodEnds:
		m.measuring = false
	case bench.FaultStarts:
		m.faults++
	case bench.OutageEnds:
		m.outages++
	default:
	}
}

// Second implements [bench.Follower].
func (m *Metrics) Second(s bench.Second) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.responses.Merge(s.Responses)
	m.failed += s.Failed
	m.measured += s.Length
	m.latest = s
}

// ServeHTTP implements [http.Handler]. It does not hold the lock while it writes to the reader.
func (m *Metrics) ServeHTTP(w http.ResponseWriter, _ *http.Request) {
	page := m.page()
	page.Send(w)
}

func (m *Metrics) page() (p exposition.Page) {
	m.mu.Lock()
	defer m.mu.Unlock()
	p.Family("run_measuring", "gauge", "1 during a measured period, and 0 otherwise.")
	if m.runs > 0 {
		p.Labelled("run_measuring", oneIf(m.measuring), "name", m.name)
	}
	p.Single("runs_total", "counter", "Runs whose measured period has begun.", float64(m.runs))
	p.Single("measured_seconds_total", "counter", "Time that the other counters cover.", m.measured.Seconds())
	p.Single("acknowledged_total", "counter", "Commands that were acknowledged.", float64(m.responses.Count()))
	p.Distribution("response_seconds", "Response time of those commands.", m.responses)
	p.Single("failed_total", "counter", "Commands that ended with an error or a timeout.", float64(m.failed))
	p.Single("faults_total", "counter", "Scheduled faults that have begun.", float64(m.faults))
	p.Single("outages_total", "counter", "Outages that have ended.", float64(m.outages))
	outageTime := m.earlier + m.latest.Outages
	p.Single("outage_seconds_total", "counter", "Time in outages, including one that has not ended.", outageTime.Seconds())
	if !m.measuring {
		return p
	}
	p.Single("gap_seconds", "gauge", "How long the clients have waited without an acknowledgement.", m.latest.Gap.Seconds())
	if m.latest.Leader != smr.None {
		p.Single("leader", "gauge", "Number of the node that leads.", float64(m.latest.Leader))
	}
	return p
}

func oneIf(condition bool) float64 {
	if condition {
		return 1
	}
	return 0
}

// Serve answers requests for /metrics in the background, until stop is called.
func (m *Metrics) Serve(listener net.Listener) (stop func()) {
	const limit = 10 * time.Second
	routes := http.NewServeMux()
	routes.Handle("GET /metrics", m)
	server := &http.Server{Handler: routes, ReadTimeout: limit, WriteTimeout: limit, MaxHeaderBytes: 8 << 10}
	go func() { _ = server.Serve(listener) }()
	return func() { _ = server.Close() }
}
