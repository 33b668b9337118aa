package crosscheck

import (
	"errors"
	"slices"

	wire "github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/watch"
)

// proposal is what happened to one entry on the replica that proposed it.
type proposal struct {
	commands                   int
	gets                       int
	proposed, decided, applied int64
	fast, slow                 bool
}

// proposalLog follows the proposals of all replicas through the calls on their cores.
type proposalLog struct {
	proposals []*proposal
	open      map[proposalID]*proposal
	payloads  map[uint64]payload // by the ID of a command that is not a Get
	// stalled is set if a core ever had no room for a proposal. A replica then holds commands that it has
	// already taken from its queue, and no event shows when it took them.
	stalled bool
	// gets counts the Gets that were proposed and not yet applied, and mostGets is its highest value.
	gets, mostGets int
}

// valuesInFlight is the number of bytes of values that a replica's open Gets may return. At that limit, it holds
// commands as it does for a core without room.
const valuesInFlight = 64 << 20

// payload describes a command as a core received it.
type payload struct {
	size  int
	reads bool
}

type proposalID struct {
	node smr.NodeID
	life int
	tag  smr.Tag
}

func (l *proposalLog) observe(e *watch.Event) {
	switch e.Kind {
	case watch.Declined:
		l.stalled = l.stalled || errors.Is(e.Err, smr.ErrFull)
		return
	case watch.Proposed:
		p := &proposal{proposed: int64(e.At), decided: never, applied: never}
		for data := e.Data; len(data) > 0; p.commands++ {
			c, size, err := wire.Next(data)
			if err != nil {
				panic(err)
			}
			if c.Op != wire.Get {
				l.payloads[c.ID()] = payload{len(wire.Payload(data)), c.Op == wire.Read}
			} else {
				p.gets++
			}
			data = data[size:]
		}
		l.gets += p.gets
		l.mostGets = max(l.mostGets, l.gets)
		l.proposals, l.open[proposalID{e.Node, e.Life, e.Tag}] = append(l.proposals, p), p
	case watch.Output:
		for _, d := range e.Ready.Decided {
			p := l.open[proposalID{e.Node, e.Life, d.Tag}]
			p.decided, p.fast, p.slow = int64(e.At), d.Path == smr.FastPath, d.Path == smr.SlowPath
		}
		for _, entry := range e.Ready.Committed {
			if entry.Tag != 0 {
				p := l.open[proposalID{e.Node, e.Life, entry.Tag}]
				p.applied = int64(e.At)
				l.gets -= p.gets
			}
		}
	default:
		return
	}
	if pacer, ok := smr.As[smr.Pacer](e.Core); ok && e.Running && pacer.Room() == 0 {
		l.stalled = true
	}
}

// proposedIn returns the proposals that were made in an interval of the cluster's time.
func (l *proposalLog) proposedIn(from, to int64) []*proposal {
	return slices.DeleteFunc(slices.Clone(l.proposals), func(p *proposal) bool { return p.proposed < from || p.proposed >= to })
}

// proposalFigures returns the commit and execution latencies and the metrics of decisions, for proposals
// whose commands left the queue when they were proposed.
func proposalFigures(proposals []*proposal) (all figures, commits, executions int) {
	var commit, execution []sample
	var entries, fast, slow int
	for _, p := range proposals {
		if p.decided != never {
			entries++
		}
		for range p.commands {
			if end := min(p.decided, p.applied); end != never {
				commit = append(commit, sample{value: end - p.proposed})
			}
			if p.decided != never && p.applied != never {
				execution = append(execution, sample{value: p.applied - p.proposed})
			}
			if p.fast {
				fast++
			} else if p.slow {
				slow++
			}
		}
	}
	all = figures{"fast_path": {value: float64(fast) / float64(fast+slow), known: fast+slow > 0}}
	if entries > 0 {
		all["commands/entry"] = exactly(float64(len(commit)) / float64(entries))
	}
	all.summarize("commit", commit, latencyQuantiles, histogramPrecision)
	all.summarize("execution", execution, latencyQuantiles, histogramPrecision)
	return all, len(commit), len(execution)
}

// knowsCommitStarts reports whether commands left the queue when they were proposed. With a cost model, a
// replica's time runs ahead of its core's.
func (c *checker) knowsCommitStarts() bool {
	waitedForGets := c.log.mostGets*c.cfg.Size >= valuesInFlight
	return !c.log.stalled && !waitedForGets && c.cfg.Cost == ""
}

// checkProposals checks the figures that replicas measure. If the time at which commands left the queue is
// unknown, it checks only that the number of samples lies between the possible extremes.
func (c *checker) checkProposals() {
	var executed uint64
	if l := c.run.Latency.Execution; l != nil {
		executed = l.Count
	}
	committed := c.run.Latency.Commit.Count
	if d := c.run.Decisions; d != nil && (d.Commands != committed || executed > committed || d.Fast+d.Slow != 0 && d.Fast+d.Slow != committed) {
		c.errorf("the decisions %+v do not fit %d samples of commit latency and %d of execution latency", *d, committed, executed)
	}
	want, commits, executions := proposalFigures(c.log.proposedIn(c.start, c.start+c.period))
	mostCommits, mostExecutions := commits, executions
	if !c.knowsCommitStarts() {
		_, mostCommits, mostExecutions = proposalFigures(c.log.proposedIn(c.start, never))
		if c.cfg.Cost != "" {
			commits, executions = 0, 0
		}
	} else {
		c.compare(want)
		c.saw(exactCommits, commits > 0)
		c.saw(lateExecution, want["execution.mean"].value > want["commit.mean"].value)
		c.saw(neverExecuted, want["commands/entry"].known && executions < commits)
		c.saw(bothPaths, 0 < want["fast_path"].value && want["fast_path"].value < 1)
	}
	if int(committed) < commits || int(committed) > mostCommits || int(executed) < executions || int(executed) > mostExecutions {
		c.errorf("commit and execution latency have %d and %d samples, but the reference has %d to %d and %d to %d",
			committed, executed, commits, mostCommits, executions, mostExecutions)
	}
}

// checkRegionOutages checks the longest gap, the downtime and the availability of each region.
func (c *checker) checkRegionOutages() {
	for worker, g := range c.run.Regions {
		clients := audience{worker: worker, reads: true, writes: true}
		longest := c.unavailable(clients)
		// The ranks of its response times show whether the region ended in an outage.
		endsInOutage := g.Response.RankedLast > g.Response.Unanswered
		c.compare(figures{
			"unavailable@" + g.Name:  longest,
			"availability@" + g.Name: c.availability(c.ofWorker(worker).offered(), endsInOutage),
		})
		if longest.known {
			c.checkDowntimeOf(clients, g.Downtime)
			c.saw(regionalOutage, longest.value > c.longestGap().value && len(c.faults) > 0)
		}
	}
}
