package bench

import (
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
)

// Phase is a stage of a run.
type Phase string

// The phases of a run, in order.
const (
	Electing  Phase = "electing"
	WarmingUp Phase = "warm-up"
	Measuring Phase = "measuring"
	Draining  Phase = "draining"
	Proving   Phase = "final reads" // only programs and described servers have it
	Checking  Phase = "checking"
)

// Progress receives updates about a run, at most a few times per second of wall-clock time. It is
// called from one goroutine.
type Progress func(Update)

// Update is one progress report.
type Update struct {
	Protocol      string // name of the protocol that is running
	Name          string // what reports call it, which for a program is the name of its file
	Phase         Phase
	Elapsed, Of   time.Duration // time spent in this phase, and its length or limit, on the run's clock
	Acknowledged  uint64        // commands acknowledged so far in the measured period
	RatePerSecond float64       // commands acknowledged per second since the last update

	// P99 and Longest describe recent response times; see [Options.Events]. Each is 0 if there were too few responses.
	P99, Longest time.Duration
	// Leader is None if there is none or it is unknown, and with several groups.
	Leader smr.NodeID

	// Answered is the number of requests of the phase Proving that have succeeded. Elapsed restarts with each of them.
	Answered int
	// Awaited says what the phase Proving waits for, such as "n2". It may be empty.
	Awaited string

	// Start has a few lines of text about how far the nodes have come in the phase Electing. Only described servers have it.
	Start string
}

// updateEvery is the minimum time between two updates within a phase.
const updateEvery = 200 * time.Millisecond

// reporter passes on progress updates at a limited rate.
type reporter struct {
	progress Progress
	last     Update
	sent     time.Time // time of the last update
	answered int       // see [Update.Answered]

	// Each of these is nil unless the system implements it.
	starter cluster.Starter
	guesser cluster.Guesser
	proof   cluster.ProofWatcher
}

// due reports whether it is time for an update.
func (r *reporter) due(p Phase) bool { return p != r.last.Phase || time.Since(r.sent) >= updateEvery }

// phase reports a phase in which nothing is measured.
func (r *reporter) phase(p Phase, elapsed, of smr.Time) {
	if r.due(p) {
		r.send(Update{Phase: p, Elapsed: time.Duration(elapsed), Of: time.Duration(of), Acknowledged: r.last.Acknowledged})
	}
}

// measuring reports the number of commands acknowledged so far, their recent response times and the leader.
func (r *reporter) measuring(elapsed, of smr.Time, acknowledged uint64, leader smr.NodeID, series *measure.Series) {
	if !r.due(Measuring) {
		return
	}
	u := Update{Phase: Measuring, Elapsed: time.Duration(elapsed), Of: time.Duration(of), Acknowledged: acknowledged}
	u.Leader = r.knownLeader(leader)
	if tail := series.Recent(); acknowledged > r.last.Acknowledged { // In an outage, earlier responses would mislead.
		u.P99, u.Longest = time.Duration(tail.P99), time.Duration(tail.Max)
	}
	before := time.Duration(0)
	if r.last.Phase == Measuring {
		before = r.last.Elapsed
	}
	if d := u.Elapsed - before; d > 0 {
		u.RatePerSecond = float64(acknowledged-r.last.Acknowledged) / d.Seconds()
	}
	r.send(u)
}

// knownLeader returns None instead of a leader that the system only guesses.
func (r *reporter) knownLeader(leader smr.NodeID) smr.NodeID {
	if r.guesser != nil && r.guesser.GuessesLeader() {
		return smr.None
	}
	return leader
}

func (r *reporter) send(u Update) {
	u.Protocol, u.Name = r.last.Protocol, r.last.Name
	u.Answered = r.answered
	if u.Phase == Electing && r.starter != nil {
		u.Start = r.starter.StartProgress()
	}
	if u.Phase == Proving && r.proof != nil {
		u.Awaited = r.proof.AwaitedByProof()
	}
	r.last, r.sent = u, time.Now()
	r.progress(u)
}
