package lag

import (
	"slices"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/intervals"
)

// Options describe the run whose samples are analyzed.
type Options struct {
	Length smr.Time // of the measured period
	// Allowance is how far a healthy replica can trail a quorum. [Analyze] adds the resolution of the samples.
	Allowance smr.Time
	// Quorums returns the sizes of the election and the replication quorum for a number of voters.
	Quorums func(voters int) (q1, q2 int)
	// Witnesses are the nodes without data. Their samples show the most that any replica has applied.
	Witnesses smr.Set
	// WitnessQuorum is the number of voting witnesses that a new leader needs in addition to Quorums. It may be 0.
	WitnessQuorum int
	// Faults returns the effect of the faults that are in force at a time. The times do not decrease between calls.
	Faults func(at smr.Time) Faults
	// Changes lists the starts and the ends of faults, in the order of their times.
	Changes []Change
	// Restarts lists when replicas began to restart. A live run takes its next sample only after that.
	Restarts []Change
}

// Faults is the effect of the faults at one time. Its sets, like all in this package, hold IDs less one.
type Faults struct {
	Blocked smr.Set  // the replicas that cannot reach a quorum, or cannot write
	Slow    smr.Set  // the replicas that sync much later than a quorum, which their applied entries need not show
	Delay   smr.Time // what faults add to a round trip
}

// Change is an event that affects some replicas.
type Change struct {
	At    smr.Time
	Nodes smr.Set
	Heals bool // it is the end of a fault
}

// state is the condition of one replica in one sample.
type state struct {
	lag      smr.Time
	atLeast  bool   // the replica was already behind in the first sample
	furthest uint64 // the most that it has applied in any incarnation

	running   bool // it is a live member
	inService bool // it is running, has its log, and no fault blocks it
	current   bool

	unobserved  bool // it is running, but its lag is unknown, so it counts neither as current nor as behind
	unexplained bool // that is because it is silent without a known reason
}

// Analysis holds the condition of the replicas over time.
type Analysis struct {
	log        *Log
	options    Options
	resolution smr.Time
	allowance  smr.Time
	restarts   intervals.Index[Change, smr.Time]

	frontier curve // the most that any replica had applied
	quorum   curve // the most that a replication quorum had applied

	comparable int         // see [Analysis.comparableSamples]
	hindrances []hindrance // by replica, as of the last sample that was assessed

	states []state      // in the order of log.statuses
	atRisk []bool       // by sample
	waits  []smr.NodeID // by sample: the replica for whose catch-up commits had to wait, or None
}

// Analyze computes the condition of the replicas in each sample of l, which must have at least one.
func Analyze(l *Log, o Options) *Analysis {
	a := &Analysis{log: l, options: o, states: make([]state, len(l.statuses))}
	a.restarts = intervals.New(o.Restarts, func(c Change) (from, to smr.Time) { return c.At, c.At + 1 })
	a.drawCurves()
	a.comparable = a.comparableSamples()
	a.hindrances = slices.Repeat([]hindrance{{-smr.Never, -smr.Never}}, l.nodes)
	a.resolution = a.typicalInterval()
	a.allowance = o.Allowance + a.resolution
	for k := range l.times {
		a.assess(k)
	}
	return a
}

// statesOf returns the states of sample k.
func (a *Analysis) statesOf(k int) []state { return a.states[k*a.log.nodes:][:a.log.nodes] }

// drawCurves sets both curves, and the furthest progress of each replica.
func (a *Analysis) drawCurves() {
	furthest := make([]uint64, a.log.nodes)
	var ofVoters []uint64
	for k, now := range a.log.times {
		reported := -smr.Never
		ofVoters = ofVoters[:0]
		for i, s := range a.log.sample(k) {
			furthest[i] = max(furthest[i], s.applied)
			a.statesOf(k)[i].furthest = furthest[i]
			if s.voter {
				ofVoters = append(ofVoters, furthest[i])
			}
			if s.live {
				reported = max(reported, s.at)
			}
		}
		if reported == -smr.Never {
			reported = now
		}
		a.frontier.extend(reported, slices.Max(furthest))

		var ofQuorum uint64
		if _, size := a.options.Quorums(len(ofVoters)); 0 < size && size <= len(ofVoters) {
			slices.Sort(ofVoters)
			ofQuorum = ofVoters[len(ofVoters)-size]
		}
		a.quorum.extend(reported, ofQuorum)
	}
}

// typicalInterval returns the time between two observations. Servers may be asked less often than samples are taken.
func (a *Analysis) typicalInterval() smr.Time {
	intervals := []smr.Time{a.log.interval}
	for k := 1; k < len(a.frontier); k++ {
		if interval := a.frontier[k].at - a.frontier[k-1].at; interval > 0 {
			intervals = append(intervals, interval)
		}
	}
	slices.Sort(intervals)
	return max(a.log.interval, intervals[(len(intervals)-1)/2])
}

// assess completes the states of sample k, and decides whether the cluster was at risk.
func (a *Analysis) assess(k int) {
	faults := a.options.Faults(a.log.times[k])
	allowance := a.allowance + faults.Delay
	frontier, quorum := a.frontier[:k+1], a.quorum[:k+1]
	states := a.statesOf(k)

	var voters, current, unobserved, upToDate, lagging int
	var copies int    // the voters with data that may be current
	var witnesses int // the other voters that may be current
	nearest := -1     // the lagging voter that has applied most
	hasLeader, electing := false, a.isElecting(k, faults)
	for i, s := range a.log.sample(k) {
		own := &states[i]
		own.running = s.live && s.member
		own.inService = own.running && !s.lostLog && !faults.Blocked.Has(i)
		at := a.observe(k, i, faults, electing)
		// A restarted replica applies its log again. That is not lag, but the replica is not current until it is done.
		own.lag, own.atLeast = frontier.ahead(at, own.furthest)
		replaying, _ := quorum.ahead(at, s.applied)
		trailing, _ := quorum.ahead(at, own.furthest)
		isSeen := !s.silent && !own.unobserved
		own.current = isSeen && own.inService && replaying <= allowance && !faults.Slow.Has(i)
		if !s.voter {
			continue
		}
		voters++
		hasLeader = hasLeader || s.leads && own.inService
		if own.current {
			current++
		}
		mayBeCurrent := own.current || own.inService && own.unobserved
		if mayBeCurrent && a.options.Witnesses.Has(i) {
			witnesses++
		} else if mayBeCurrent {
			copies++
		}
		switch {
		case !own.inService:
		case own.unobserved:
			unobserved++
		case trailing <= allowance:
			upToDate++
		default:
			lagging++
			if nearest < 0 || own.furthest > states[nearest].furthest {
				nearest = i
			}
		}
	}
	q1, q2 := a.options.Quorums(voters)
	hasNoSpareWitness := a.options.WitnessQuorum > 0 && witnesses <= a.options.WitnessQuorum
	a.atRisk = append(a.atRisk, current+unobserved-1 < max(q1, q2) || copies < 2 || hasNoSpareWitness)

	needsLagging := upToDate+unobserved < q2 && upToDate+lagging >= q2
	stalled := k+1 == len(a.frontier) || a.frontier[k+1].entries == a.frontier[k].entries
	waitsFor := smr.None
	if hasLeader && needsLagging && stalled {
		waitsFor = smr.NodeID(nearest + 1)
	}
	a.waits = append(a.waits, waitsFor)
}

// end returns until when sample k holds.
func (a *Analysis) end(k int) smr.Time {
	if k+1 < len(a.log.times) {
		return min(a.log.times[k+1], a.options.Length)
	}
	return a.options.Length
}

// start returns from when sample k holds.
func (a *Analysis) start(k int) smr.Time {
	if k == 0 {
		return 0
	}
	return a.end(k - 1)
}

// firstAt returns the first sample that was taken at or after a time, or the number of samples if there is none.
func (a *Analysis) firstAt(at smr.Time) int {
	k, _ := slices.BinarySearch(a.log.times, at)
	return k
}
