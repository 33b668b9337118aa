package bench

import (
	"context"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/capability"
	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/internal/observe/activity"
	"github.com/consbench/consbench/bench/internal/run/lag"
	"github.com/consbench/consbench/bench/machine"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/watch"
)

// period is what the runner observed in the measured period. collect.Run describes the fields.
type period struct {
	from, to    smr.Time
	step        smr.Time // of the time series
	interrupted bool
	aborted     string

	// These are for [runner.followCount].
	lastEnd     smr.Time // of a command
	silentSince smr.Time // when the runner saw that, on its stopwatch

	leader               smr.NodeID
	leaders              []smr.NodeID
	ledAtStart, ledAtEnd []int
	operations           []result.Operation

	atStart, atEnd cluster.Stats
	wall           time.Duration
	processors     machine.Processors
	load           machine.Load
	activity       *activity.Log
	progress       *lag.Log
}

// nextStep returns the end of the first step of the time series whose leader has not been recorded.
func (p *period) nextStep() smr.Time { return p.from + smr.Time(len(p.leaders)+1)*p.step }

// latestLeader returns the leader that was recorded last.
func (p *period) latestLeader() smr.NodeID {
	if len(p.leaders) == 0 {
		return p.leader
	}
	return p.leaders[len(p.leaders)-1]
}

// leaderAt returns the leader that was recorded for the step that includes the moment before end.
func (p *period) leaderAt(end smr.Time) smr.NodeID {
	if i := int((end - 1) / p.step); i < len(p.leaders) {
		return p.leaders[i]
	}
	return p.latestLeader()
}

// stats returns the counters of the system, together with what the queues of its clients have dropped.
func (r *runner) stats() cluster.Stats {
	s := r.system.Stats()
	s.Overflowed += r.clients.Overflowed.Load()
	return s
}

// measure runs the measured period and injects its faults. An interruption ends it early.
func (r *runner) measure(ctx context.Context) (period, error) {
	r.sampler = r.newActivitySampler()
	r.lags = r.newLagSampler()
	r.heap.Exclude(func() int64 { return r.sampler.bytes() + r.lags.bytes() })
	r.watchOutages()
	load := machine.LoadNow() // This allocates, so it must precede the counters of the period.
	p := period{atStart: r.stats(), step: seriesStep(r.cfg.Config)}
	wall := time.Now()
	p.from = r.clients.Soonest()
	p.to = p.from + smr.Time(r.cfg.Duration)
	if abortOf(ctx) != nil {
		p.to = p.from
	}
	r.faults.Begin(p.from)
	r.operator.Begin(p.from)
	p.leader = r.reportedLeader()
	p.ledAtStart = r.groupsLed()
	if tell := r.evidence.Tell; tell != nil {
		const text = "the measured period begins; this is 0s in the report and in --fault"
		tell(&watch.Event{Kind: watch.Measured, At: p.from, Clock: p.from, Text: text})
	}
	r.evidence.Record(p.from, "the measured period begins")
	r.measured.Set(p.from, p.to)
	if r.cfg.Network != NetworkSim {
		r.watch = measure.WatchStandstill(r.clients.Now, r.measured)
		r.measuredFrom = time.Now().Add(time.Duration(p.from - r.clients.Now()))
	}

	r.clients.Load(p.from, p.to)
	r.beginFollowing()
	follow := r.followSchedule
	if r.options.Failovers != nil {
		follow = r.repeatFailovers
	}
	if err := follow(ctx, &p); err != nil {
		return p, err
	}
	r.reportOutages()
	p.activity = r.sampler.finish(max(r.clients.Now()-p.from, 0))
	p.progress = r.lags.finish(r.clients.Now(), p.from)
	if reason := abortOf(ctx); reason != nil && (p.interrupted || p.to == p.from) {
		p.interrupted = true
		p.aborted = reason.Error()
	}
	if !p.interrupted {
		r.heap.Sample(r.system, p.to-p.from, p.to-p.from)
	}
	p.ledAtEnd = r.groupsLed()
	p.leaders = append(p.leaders, r.reportedLeader())
	r.operator.End()
	p.operations = r.operator.Records()
	r.evidence.Note(p.to, "the measured period ends, and all faults are healed")
	r.clients.Unload()

	p.wall = time.Since(wall)
	p.atEnd = r.stats()
	beforeReading := measure.ReadUsage()
	p.processors = machine.Available()
	p.load = machine.LoadNow().Since(load)
	// Allocations count until the end of the drain, but those of reading /proc and of the samples are no cost of the run.
	p.atStart.Allocs += measure.ReadUsage().Sub(beforeReading).Allocs
	sampling := r.heap.Spent()
	p.atStart.Allocs += sampling.Allocs
	p.atStart.CPU += sampling.CPU
	if r.clients.Remote == nil {
		r.endFollowing(&p)
	}
	return p, nil
}

// afterHealing is the time in which a replica that has returned gets requests; see [Options.EndWhenHealed].
const afterHealing = smr.Time(time.Second)

// followSchedule lets the period pass, and carries out what comes due in it. It records the leader at each
// step, and shortens p if the load ends early.
func (r *runner) followSchedule(ctx context.Context, p *period) error {
	if _, err := r.clients.Await(ctx, p.from, nil); err != nil && !isAbort(ctx, err) {
		return err
	}
	r.lags.sample(r.clients.Now(), p.from) // A fault at 0s must not hide what its target had applied.
	wait := r.waitAndSample(ctx, p.from)
	countEnded := r.countEnded()
	for now := p.from; now < p.to; now = r.clients.Now() {
		length := r.expectedLength(p, now)
		if countEnded != nil && r.followCount(p, now) {
			break
		}
		r.reportOutages()
		r.report.measuring(now-p.from, length, r.clients.Acknowledged(), p.latestLeader(), r.series)
		if r.cfg.RateTrace != nil {
			r.sampler.noteResponseTime(r.series.LatestMax())
		}
		r.heap.Sample(r.system, now-p.from, length)
		if err := r.connections.Err(r.cfg); err != nil {
			return err
		}
		r.faults.RestartStopped()
		for r.faults.Next() <= now && r.clients.Now() < p.to { // restarting a live replica takes time
			r.faults.Step()
			r.sampler.noteFault()
			r.lags.noteFault()
		}
		r.observeCatchUps()
		for r.nextProposal() <= now {
			r.propose()
		}
		for p.nextStep() <= now {
			p.leaders = append(p.leaders, r.reportedLeader())
		}
		r.followSeconds(p, now-p.from)
		if r.options.EndWhenHealed && r.faults.Next() == smr.Never && !r.faults.AwaitsHealing() {
			p.to = min(p.to, now+afterHealing)
			r.measured.Set(p.from, p.to)
		}
		if r.cfg.UntilRecovered {
			r.endIfRecovered(p, now)
		}
		next := min(p.to, r.faults.Next(), r.operator.Next(), r.nextProposal(), p.nextStep(), now+step)
		done := countEnded
		if done == nil {
			done = r.pollingCatchUps(r.poller())
		}
		if _, err := wait(next, done); err != nil {
			p.interrupted = r.clients.Frozen() == nil
			p.to = max(p.from, min(p.to, r.clients.Now()))
			r.measured.Set(p.from, p.to)
			break
		}
	}
	return nil
}

// reportedLeader returns the leader for the result and the timeline. It is None if every replica serves its own
// clients, or if there are several groups.
func (r *runner) reportedLeader() smr.NodeID {
	if r.protocol.Routing() == smr.ToNearest || r.cfg.Groups > 1 {
		return smr.None
	}
	leader := r.leader()
	r.evidence.SawLeader(leader)
	return leader
}

// groupsLed returns how many groups each node leads, or nil if there is only one group.
func (r *runner) groupsLed() (led []int) {
	if r.cfg.Groups > 1 {
		for node := range slices.Chunk(r.system.Replicas(), 1) {
			led = append(led, cluster.Led(node))
		}
	}
	return led
}

// observeCatchUps looks at the replicas if they can restart and report their progress.
func (r *runner) observeCatchUps() {
	if len(r.schedule) > 0 && r.backend.Has(capability.Commits) {
		r.catchUps.Observe(r.clients.Now(), r.system.Replicas())
	}
}

// pollingCatchUps extends poll, which may be nil, to follow the replicas that are catching up.
func (r *runner) pollingCatchUps(poll func() bool) func() bool {
	if _, behind := r.catchUps.Due(); !behind && !r.operator.Busy() { // An operation may restart a replica.
		return poll
	}
	return func() bool {
		if due, _ := r.catchUps.Due(); r.clients.Now() >= due {
			r.observeCatchUps()
		}
		return poll != nil && poll()
	}
}
