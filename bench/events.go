package bench

import (
	"fmt"
	"os"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/internal/run/launch"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
)

// Event is the start or the end of a fault or an operation, or the end of an outage.
type Event struct {
	Protocol string        // name of the protocol that is running
	Name     string        // what reports call it, which for a program is the name of its file
	At       time.Duration // since the start of the measured period
	Text     string        // for people; its words may change
}

// outageWatch decides which gaps are reported to [Options.Events].
type outageWatch struct {
	gaps     *cluster.GapWatch // nil if there is nobody to report to
	previous measure.Gap       // the latest gap since the latest fault or operation
}

// ordinaryWithin is the time within which a similar gap without a new fault shows that such gaps are ordinary, as they
// are with a slow disk or a distant server.
const ordinaryWithin = smr.Time(10 * time.Second)

// note records the start or the end of a fault or an operation.
func (r *runner) note(at smr.Time, format string, args ...any) {
	r.evidence.Note(at, format, args...)
	if r.options.Events != nil {
		r.reportOutages()
		r.outages.previous = measure.Gap{}
		r.emit(at-r.measured.From(), fmt.Sprintf(format, args...))
	}
}

func (r *runner) emit(at smr.Time, text string) {
	if launch.HasNetworks && r.cfg.Elsewhere() { // The error of a driver may repeat a secret.
		secrets := r.cfg.Secrets(os.Environ())
		text = secrets.Redact(text)
	}
	r.options.Events(Event{Protocol: r.protocol.Name, Name: r.report.last.Name, At: time.Duration(at), Text: text})
}

// watchOutages starts to look for gaps that are too long to be the wait for an ordinary response. Such a gap
// lasts three round trips with a sync, and 100 ms or half the minimum election timeout. The measured limit of an outage
// is known only after the run.
func (r *runner) watchOutages() {
	if r.options.Events == nil {
		return
	}
	const responseTrips = 3
	c := r.cfg
	response := responseTrips * smr.Time(c.Trip()+c.SlowSync()+c.ApplyLatency+c.ExtraWait())
	least := max(min(smr.Time(c.ElectionMin)/2, step), response)
	if c.OutageLimit > 0 {
		least = smr.Time(c.OutageLimit)
	}
	if r.clients.Remote != nil {
		least += 2 * step // Both the status of a load generator and the poll can be a step late.
	}
	openLoops := 0
	if c.Rate > 0 {
		openLoops = len(c.Generators)
	}
	r.outages.gaps = r.clients.WatchGaps(least, openLoops)
}

// reportOutages reports the outages that have ended since its previous call.
func (r *runner) reportOutages() {
	w := &r.outages
	if w.gaps == nil {
		return
	}
	for _, gap := range w.gaps.Poll(r.clients.Now() - r.measured.From()) {
		isOrdinary := gap.From-w.previous.To < ordinaryWithin && gap.Length() <= 2*w.previous.Length()
		w.previous = gap
		if isOrdinary && r.cfg.OutageLimit == 0 {
			continue
		}
		length := time.Duration(gap.Length()).Round(time.Millisecond).String()
		if r.clients.Remote != nil {
			length = "about " + time.Duration(gap.Length()).Round(time.Duration(step)).String()
		}
		r.emit(gap.To, "OUTAGE ends after "+length)
	}
}
