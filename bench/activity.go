package bench

import (
	"context"
	"time"

	"github.com/consbench/consbench/bench/internal/observe/activity"
	"github.com/consbench/consbench/bench/machine"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
)

// Limits of an [activitySampler]. The counts bound its memory in runs that are long or have many faults.
const (
	finestSampling  = smr.Time(10 * time.Millisecond) // well below the shortest period that is diagnosed
	regularSamples  = 1024
	boundarySamples = 2048
)

// activitySampler records the activity of the system at regular intervals, and where a phase or a fault begins a period.
// Its zero value records nothing.
type activitySampler struct {
	log     *activity.Log
	reading activity.Reading
	source  activity.Source // nil if the system has no counts
	live    bool

	interval   smr.Time
	next       smr.Time   // when a sample is due; like all its times, relative to the start of the measured period
	phaseEnds  []smr.Time // those that have not passed
	boundaries int        // the samples that faults have asked for

	responseTime smr.Time // the longest of the interval that last asked for a sample
	changes      int      // the samples that response times have asked for
}

// newActivitySampler returns a sampler that records nothing unless the run will have periods.
func (r *runner) newActivitySampler() *activitySampler {
	length := r.cfg.Divided()
	if length == 0 || r.options.Failovers != nil {
		return new(activitySampler)
	}
	s := &activitySampler{live: r.cfg.Network != NetworkSim, interval: max(finestSampling, length/regularSamples)}
	s.source, _ = r.system.(activity.Source)
	var end smr.Time
	for _, phase := range r.cfg.Load() {
		end += smr.Time(phase.For)
		s.phaseEnds = append(s.phaseEnds, end)
	}
	s.read()
	const ends = 2 // of the measured period, and of each fault
	s.log = activity.NewLog(&s.reading, int(length/s.interval)+len(s.phaseEnds)+ends*(1+len(r.schedule)))
	return s
}

// read updates s.reading. Reading the load of the machine allocates, which would count as a cost of replicas in this
// process. It is therefore read only for systems that offer no better evidence.
func (s *activitySampler) read() {
	if s.live {
		s.reading.Runner[activity.ProcessTime] = float64(measure.ProcessorTime())
	}
	if s.source != nil {
		s.source.ReadActivity(&s.reading)
	} else if s.live {
		s.reading.Runner[activity.MachineTime] = float64(machine.Busy())
	}
}

// sample takes a sample if one is due.
func (s *activitySampler) sample(now smr.Time) {
	if s.log == nil || now < s.next {
		return
	}
	s.read()
	s.log.Add(now)
	s.next = now + s.interval
	for len(s.phaseEnds) > 0 && s.phaseEnds[0] <= now {
		s.phaseEnds = s.phaseEnds[1:]
	}
	if len(s.phaseEnds) > 0 {
		s.next = min(s.next, s.phaseEnds[0])
	}
}

// noteFault makes a sample due, because a fault has begun or ended.
func (s *activitySampler) noteFault() {
	if s.boundaries < boundarySamples {
		s.boundaries++
		s.next = 0
	}
}

// noteResponseTime makes a sample due if the longest response time has doubled or halved. An overload may then have
// begun or ended, and in a long trace it can be much shorter than the regular interval.
func (s *activitySampler) noteResponseTime(longest smr.Time) {
	const harmless = smr.Time(25 * time.Millisecond) // half of the shortest wait that counts as a queue
	longest = max(longest, harmless)
	changed := longest > 2*s.responseTime || 2*longest < s.responseTime
	if changed && s.changes < boundarySamples {
		s.changes++
		s.responseTime, s.next = longest, 0
	}
}

// finish takes the last sample and returns the log, which may be nil.
func (s *activitySampler) finish(now smr.Time) *activity.Log {
	s.next = 0
	s.sample(now)
	return s.log
}

// bytes returns the memory of the samples.
func (s *activitySampler) bytes() int64 {
	if s.log == nil {
		return 0
	}
	return s.log.Bytes()
}

// waitAndSample returns the function with which the runner waits in the measured period. A simulation takes samples
// during the wait. That would disturb a live run, which takes them only when the runner is awake anyway.
func (r *runner) waitAndSample(ctx context.Context, from smr.Time) func(until smr.Time, done func() bool) (bool, error) {
	sample := func() {
		now := r.clients.Now()
		r.sampler.sample(now - from)
		r.lags.sample(now, from)
	}
	var condition func() bool
	poll := func() bool { // One function serves all waits, because allocations count as costs of the run.
		sample()
		return condition != nil && condition()
	}
	return func(until smr.Time, done func() bool) (bool, error) {
		sample()
		if r.cfg.Network != NetworkSim {
			return r.clients.Await(ctx, until, done)
		}
		condition = done
		return r.clients.Await(ctx, until, poll)
	}
}
