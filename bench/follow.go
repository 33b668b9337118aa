package bench

import (
	"time"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
)

// A Follower receives the figures of a run while it lasts. Its methods are called from the goroutine that injects the
// faults, so they must not block.
type Follower interface {
	// Event receives what [Options.Events] does, and also the start and the end of each measured period.
	Event(Event)
	// Second receives each second of the measured period, shortly after its end.
	Second(Second)
}

// Second has the figures of one second of the measured period.
type Second struct {
	At     time.Duration // its start, since the start of the measured period
	Time   time.Time     // its start by the machine's clock; zero in a simulation
	Length time.Duration // only the last one of a run can be shorter than a second

	// Responses has the response times of the commands that were acknowledged in it. It is valid only during the call.
	Responses *measure.Histogram
	// Failed is the number of commands that ended in it with an error or a timeout, and without an acknowledgement.
	Failed uint64

	// The rest is the state at its end.
	Leader  smr.NodeID    // as in [Update]
	Gap     time.Duration // how long the clients had been waiting or failing without an acknowledgement
	Outages time.Duration // the length of all outages of the run so far, including one that had not ended
}

// following is the state of the reports to [Options.Follower].
type following struct {
	reported  smr.Time // the end of the latest second, since the start of the measured period
	outages   smr.Time // as in that second
	responses *measure.Histogram
}

// remoteDelay is how long a load generator in another process may take to report an interval.
const remoteDelay = 5 * step

// beginFollowing reports the start of the measured period.
func (r *runner) beginFollowing() {
	if r.options.Follower != nil {
		r.following.responses = measure.NewHistogram()
		r.options.Follower.Event(r.event(PeriodStarts, 0, "the measured period begins"))
	}
}

// followSeconds reports the seconds that have ended. now is the time since the start of the measured period.
func (r *runner) followSeconds(p *period, now smr.Time) {
	if r.options.Follower == nil {
		return
	}
	if r.clients.Remote != nil {
		now -= remoteDelay
	}
	const second = smr.Time(time.Second)
	for r.following.reported+second <= now {
		r.reportSecond(p, r.following.reported+second)
	}
}

// endFollowing reports the remaining seconds and the end of the measured period. Remote load generators must have ended.
func (r *runner) endFollowing(p *period) {
	if r.options.Follower == nil {
		return
	}
	length := p.to - p.from
	for r.following.reported < length {
		r.reportSecond(p, min(r.following.reported+smr.Time(time.Second), length))
	}
	r.options.Follower.Event(r.event(PeriodEnds, length, "the measured period ends"))
}

// reportSecond reports the time from the end of the previous second until end.
func (r *runner) reportSecond(p *period, end smr.Time) {
	f := &r.following
	endOfInterval := (end + p.step - 1) / p.step * p.step // An interruption can end the period within an interval.
	r.clients.AdvanceSeries(endOfInterval)
	f.responses.Reset()
	r.series.ReadUntil(end, f.responses)
	r.outages.noteResponses(f.responses)
	gap, outages := r.outagesAt(end)
	f.outages = max(f.outages, outages) // A counter must not fall if the first responses change the limit of an outage.
	r.options.Follower.Second(Second{
		At: time.Duration(f.reported), Time: r.timeOfDay(f.reported), Length: time.Duration(end - f.reported),
		Responses: f.responses, Failed: r.clients.FailedIn(int(f.reported / smr.Time(time.Second))),
		Leader: r.report.knownLeader(p.leaderAt(end)), Gap: time.Duration(gap), Outages: time.Duration(f.outages),
	})
	f.reported = end
}

// timeOfDay converts a time since the start of the measured period. It returns the zero time in a simulation.
func (r *runner) timeOfDay(at smr.Time) time.Time {
	if r.measuredFrom.IsZero() {
		return time.Time{}
	}
	return r.measuredFrom.Add(time.Duration(at))
}
