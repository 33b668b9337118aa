package bench

import (
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/internal/run/launch"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result/outage"
	"github.com/consbench/consbench/bench/smr"
)

// Event is the start or the end of a fault or an operation, or the end of an outage.
type Event struct {
	Protocol string        // name of the protocol that is running
	Name     string        // what reports call it, which for a program is the name of its file
	At       time.Duration // since the start of the measured period
	Text     string        // for people; its words may change

	Kind   EventKind
	Time   time.Time     // At by the machine's clock; zero in a simulation
	Length time.Duration // of the outage that has ended
}

// EventKind says what an [Event] is. Later versions may add kinds.
type EventKind string

// The kinds of events. Only a [Follower] receives the first two.
const (
	PeriodStarts    EventKind = "start"
	PeriodEnds      EventKind = "end"
	FaultStarts     EventKind = "fault"
	FaultEnds       EventKind = "fault-end"
	OperationStarts EventKind = "operation"
	OperationEnds   EventKind = "operation-end"
	OutageEnds      EventKind = "outage"
	OtherEvent      EventKind = "note"
)

// kindOfNote returns the kind of a note of the fault injector or the operator, which begins with its label.
func kindOfNote(text string) EventKind {
	switch label, _, _ := strings.Cut(text, ":"); {
	case label == "FAULT":
		return FaultStarts
	case label == "FAULT ends":
		return FaultEnds
	case label == "OPERATION":
		return OperationStarts
	case strings.HasPrefix(label, "OPERATION "): // Its status follows.
		return OperationEnds
	}
	return OtherEvent
}

// outageWatch decides which gaps are reported as outages while the run lasts.
type outageWatch struct {
	gaps     *cluster.GapWatch // nil if nothing needs the outages before the end
	least    smr.Time          // the length of the shortest outage
	previous measure.Gap       // the latest gap since the latest fault or operation
	ended    []measure.Gap     // the outages
	typical  smr.Time          // the lowest median response time of any second; 0 unless a [Follower] has got one

	scheduledUntil smr.Time // a gap that begins earlier may be due to the latest fault or operation
}

// ordinaryWithin is the time within which a similar gap without a new fault shows that such gaps are ordinary, as they
// are with a slow disk or a distant server.
const ordinaryWithin = smr.Time(10 * time.Second)

// note records the start or the end of a fault or an operation.
func (r *runner) note(at smr.Time, format string, args ...any) {
	r.evidence.Note(at, format, args...)
	if r.options.wantsEvents() || r.cfg.UntilRecovered {
		r.reportOutages()
		r.outages.previous = measure.Gap{}
		r.outages.scheduledUntil = at - r.measured.From() + smr.Time(outage.BusyPause)
		r.recovery.noteDisruption(at - r.measured.From())
		text := fmt.Sprintf(format, args...)
		r.emit(r.event(kindOfNote(text), at-r.measured.From(), text))
	}
}

// event returns an event of this run. at counts from the start of the measured period.
func (r *runner) event(kind EventKind, at smr.Time, text string) Event {
	if launch.HasNetworks && mayRepeatSecrets(r.cfg.Config, &r.protocol) {
		secrets := r.cfg.Secrets(os.Environ())
		text = secrets.Redact(text)
	}
	return Event{
		Protocol: r.protocol.Name, Name: r.report.last.Name, At: time.Duration(at), Text: text,
		Kind: kind, Time: r.timeOfDay(at),
	}
}

func (r *runner) emit(e Event) {
	if r.options.Events != nil {
		r.options.Events(e)
	}
	if r.options.Follower != nil {
		r.options.Follower.Event(e)
	}
}

// watchOutages starts to look for gaps that are too long to be the wait for an ordinary response. Such a gap
// lasts three round trips with a sync, and 100 ms or half the minimum election timeout. The measured limit of an outage
// is known only after the run.
func (r *runner) watchOutages() {
	if !r.options.wantsEvents() && !r.cfg.UntilRecovered {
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
	r.outages.gaps, r.outages.least = r.clients.WatchGaps(least, openLoops), least
}

// reportOutages reports the outages that have ended since its previous call.
func (r *runner) reportOutages() {
	if w := &r.outages; w.gaps != nil {
		r.reportGaps(w.gaps.Poll(r.clients.Now() - r.measured.From()))
		r.reportChanges()
	}
}

// isOutage judges a gap that follows all those that have been reported.
func (r *runner) isOutage(gap measure.Gap) bool {
	w := &r.outages
	if _, isRunning := r.system.(cluster.DisruptionWatcher); isRunning { // A second outage may follow the first at once.
		return gap.Length() >= w.least && !r.isStall(gap)
	}
	isOrdinary := gap.From-w.previous.To < ordinaryWithin && gap.Length() <= 2*w.previous.Length()
	if w.typical > 0 { // This is close to the rule of the report, which also counts outages that repeat.
		isOrdinary = gap.Length() <= outage.Responses*w.typical
	}
	return gap.Length() >= w.least && (!isOrdinary || r.cfg.OutageLimit > 0)
}

// noteResponses takes the response times of one second.
func (w *outageWatch) noteResponses(h *measure.Histogram) {
	if median, _ := h.Quantile(.5); median > 0 && (w.typical == 0 || median < w.typical) {
		w.typical = median
	}
}

// reportGaps reports the outages among gaps that have ended.
func (r *runner) reportGaps(gaps []measure.Gap) {
	w := &r.outages
	for _, gap := range gaps {
		isOutage := r.isOutage(gap)
		w.previous = gap
		if !isOutage {
			continue
		}
		w.ended = append(w.ended, gap)
		r.recovery.noteDisruption(gap.To)
		length := time.Duration(gap.Length()).Round(time.Millisecond).String()
		if r.clients.Remote != nil {
			length = "about " + time.Duration(gap.Length()).Round(time.Duration(step)).String()
		}
		e := r.event(OutageEnds, gap.To, "OUTAGE ends after "+length)
		e.Length = time.Duration(gap.Length())
		r.emit(e)
	}
}

// outagesAt returns how long the clients had waited at a recent time of the measured period, and the length of all
// outages until then.
func (r *runner) outagesAt(at smr.Time) (waited, total smr.Time) {
	w := &r.outages
	ended, waitingSince := w.gaps.Inspect(r.clients.Now() - r.measured.From())
	r.reportGaps(ended)
	if open := (measure.Gap{From: waitingSince, To: at}); open.From < at {
		waited = open.Length()
		if r.isOutage(open) {
			total = waited
		}
	}
	for _, gap := range w.ended {
		part := max(min(gap.To, at)-gap.From, 0)
		total += part
		if gap.To > at {
			waited = max(waited, part)
		}
	}
	return waited, total
}
