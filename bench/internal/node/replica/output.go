package replica

import (
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/probe"
)

// drain processes the core's output until there is none left.
func (g *Group) drain(now smr.Time) {
	rd := &g.rd
	silent := g.snapshot.hangs(now) || (g.slow != nil && g.slow.database.hangs(now, &g.Core))
	for again := true; again; {
		g.core.Ready(now, rd)
		if len(rd.Records) > 0 {
			g.log.Append(now, rd.Number, rd.Sync, rd.Baseline, rd.Records)
			if g.syncs != nil && rd.Sync != smr.SyncNone {
				g.syncs.requested = rd.Number
			}
			if g.host.devices.Blocking && rd.Sync != smr.SyncNone {
				g.host.blockOn(g, rd.Number)
			}
			if rd.Baseline {
				g.snapshot.rebased(rd.Records)
			} else if g.snapshot.file != nil && rd.Sync != smr.SyncNone {
				g.snapshot.backlog.logged(rd, g.durable.Number)
			}
		}
		frames := rd.Frames
		if silent {
			frames = nil
		} else if g.catchUp != nil {
			frames = g.catchUp.hold(rd)
		}
		for i := range frames {
			f := &frames[i]
			g.counters.Sent(f.Kind, len(f.Head)+len(f.Body))
			g.host.send(now, g, channelCore, f)
		}
		if len(rd.Decided) > 0 {
			g.recordDecisions(rd.Decided)
		}
		g.Events[g.index].Add(rd.Events)
		events := rd.Events
		for i := range rd.Committed {
			e := &rd.Committed[i]
			if len(events) > 0 && e.Tag != 0 { // clients must know the term before its first response
				g.announce(events)
				events = nil
			}
			if g.slow == nil {
				g.apply(e)
			} else {
				g.slow.hold(now, *e)
				g.slow.applyUntil(now)
			}
		}
		g.flushApplied()
		if len(events) > 0 {
			g.announce(events)
		}
		if g.early != nil {
			g.early.advance(rd.Upcoming)
		}
		if len(rd.Lost) > 0 {
			g.retries.forget()
			g.gets = 0
			g.releaseWindow(g.proposed.Used())
			for _, tag := range rd.Lost {
				g.tags.end(tag)
			}
			if g.forwarder != nil {
				g.forwarder.dropped()
			}
			g.notify(command.Answer{Status: command.Lost, From: uint32(g.id)})
		}
		if len(rd.Reads) > 0 {
			g.reader.resolve(rd.Reads)
		}
		for _, peer := range rd.SnapshotTo {
			if !g.asleep() { // Otherwise the peer's node is down.
				g.snapshot.wanted(peer)
			}
		}
		g.deadline = rd.Deadline
		if rd.Leader != smr.None {
			g.yields = 0
		} else if g.yields != 0 {
			g.deadline = max(g.deadline, g.yields)
		}
		again = rd.More
		if len(rd.Committed) > 0 {
			g.core.Applied(g.state.applied()) // from here on rd.Committed is invalid
		}
		if len(rd.Records) > 0 && g.pollLog(now) { // a log in memory has them at once
			again = true
		}
	}
}

// announce notifies the clients if events show that this replica has been elected, or has started to serve as leader.
func (g *Group) announce(events []smr.Event) {
	for _, e := range events {
		switch e.Type {
		case smr.SteppedDown:
			g.board.serving.Store(0)
			g.membership.deposed = g.membership.operated
		case smr.Elected:
			g.notify(command.Answer{Status: command.Elected, From: uint32(g.id), Term: e.Term})
		case smr.Serving:
			g.board.serving.Store(int64(max(g.host.now, 1)))
			g.notify(command.Answer{Status: command.Serving, From: uint32(g.id), Term: e.Term})
		}
	}
}

// apply applies one committed entry and answers the commands in it if they were
// proposed here.
func (g *Group) apply(e *smr.Entry) {
	if g.untimed.commands > 0 {
		sharesClockReading := e.Tag != 0 && len(e.Data) <= smallEntry && !g.KeyValue
		if !sharesClockReading {
			g.flushApplied()
		}
	}
	if err := g.entries.Verify(g.host.now, e); err != nil {
		g.Failed(g.id, err)
	}
	start := len(g.answers)
	answers, done, err := g.state.applyEntry(e, e.Tag != 0, g.answers)
	g.answers = answers
	if err != nil {
		g.Failed(g.id, err)
		return
	}
	if done.duplicates > 0 {
		g.Core.Probes.Hit(probe.ReplicaDuplicate)
	}
	n := done.commands
	gets := done.gets
	if g.CPU != nil {
		bytes := len(e.Data)
		if e.Tag != 0 && gets > 0 {
			bytes += command.ValueBytes(answers[start:]) // Only the proposer copies the values.
		}
		g.CPU.Applied(n, bytes)
	}
	if e.Tag == 0 {
		if g.contention != nil {
			g.contention.observe(g.host.now, e.Data)
		}
		return
	}
	p, ok := g.tags.end(e.Tag)
	if !ok {
		panic("replica: the core committed a proposal that is not pending")
	}
	g.gets = max(0, g.gets-gets)
	g.releaseWindow(len(e.Data))
	if g.early != nil {
		n -= g.early.dropRepeats(e.Index, start)
	}
	if n > 0 {
		p.duplicates = int32(done.duplicates)
		g.recordApplied(p, n)
	}
	if g.CPU != nil && g.CPU.Charges() {
		g.flushAnswers() // Send now, so that later work is not charged to these responses.
	} else if gets > 0 && len(g.answers) >= g.Limits.AnswersPerTurn {
		g.flushAnswers()
	}
}
