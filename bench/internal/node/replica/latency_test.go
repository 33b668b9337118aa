package replica

import (
	"testing"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
)

// deciding is a scripted core that also reports decisions and lost proposals.
type deciding struct {
	*scripted
	decided []smr.Decision
	lost    []smr.Tag
}

func (c *deciding) Ready(now smr.Time, rd *smr.Ready) {
	c.scripted.Ready(now, rd)
	rd.Decided, rd.Lost = append(rd.Decided, c.decided...), append(rd.Lost, c.lost...)
	c.decided, c.lost = nil, nil
}

func TestCommitEndsAtTheDecisionAndExecutionAtApply(t *testing.T) {
	r := newRig(t, smr.ReadLog, nil)
	core, now := &deciding{scripted: r.core}, smr.Time(0)
	r.Group.core, r.Clock = core, func() smr.Time { return now }
	r.Measured.Set(10, 40)
	at := func(t smr.Time, commands ...[]byte) {
		now = t
		r.step(commands...)
	}
	at(0, writeOf(0, 0, 1)) // before the period
	at(10, writeOf(0, 1, 1), getOf(1, 0, 1), writeOf(2, 0, 1))
	at(20, writeOf(0, 2, 1), writeOf(2, 1, 1))
	at(30, writeOf(0, 3, 1)) // decided, but then lost
	at(40, writeOf(3, 0, 1)) // after the period
	core.decided = []smr.Decision{{Tag: 1, Path: smr.SlowPath}, {Tag: 2, Path: smr.FastPath}, {Tag: 4, Path: smr.FastPath}, {Tag: 5, Path: smr.FastPath}}
	at(100)
	core.decided, core.lost = []smr.Decision{{Tag: 3, Path: smr.SlowPath}}, []smr.Tag{4}
	for i, tag := range []smr.Tag{1, 3, 2, 5} {
		core.commit(uint64(i+1), tag, core.proposals[tag-1])
	}
	at(500)

	for id, want := range map[measure.CounterID]uint64{measure.DecidedEntries: 3, measure.DecidedCommands: 6, measure.FastCommands: 4, measure.SlowCommands: 2} {
		if got := r.Recorded.Counters[id]; got != want {
			t.Errorf("counter %d is %d, want %d", id, got, want)
		}
	}
	if h := r.Recorded.Histograms[measure.CommitLatency]; h.Count() != 6 || h.Min() != 70 || h.Max() != 480 || h.Mean() != (3*90+70+2*480)/6.0 {
		t.Errorf("commit latency: %d samples from %d to %d, mean %g", h.Count(), h.Min(), h.Max(), h.Mean())
	}
	if h := r.Recorded.Histograms[measure.ExecutionLatency]; h.Count() != 5 || h.Min() != 480 || h.Max() != 490 || h.Mean() != (3*490+2*480)/5.0 {
		t.Errorf("execution latency: %d samples from %d to %d, mean %g", h.Count(), h.Min(), h.Max(), h.Mean())
	}
}

func TestCoreWithoutDecisionsHasOnlyCommitLatency(t *testing.T) {
	r := newRig(t, smr.ReadLog, nil)
	r.Measured.Set(0, smr.Never)
	r.step(writeOf(0, 0, 1))
	r.core.commit(1, 1, r.core.proposals[0])
	r.step()
	if n := r.Recorded.Histograms[measure.CommitLatency].Count(); n != 1 || r.Recorded.HasDecisions() {
		t.Errorf("%d samples of commit latency and the counters %v, want 1 and no decisions", n, r.Recorded.Counters)
	}
}

func TestSmallEntriesShareAClockReading(t *testing.T) {
	r := newRig(t, smr.ReadLog, func(o *Options) { o.Batch, o.KeyValue = 1, false })
	r.Measured.Set(0, smr.Never)
	const entries = 2*timedTogether + 1
	var commands [][]byte
	for seq := range uint64(entries) {
		commands = append(commands, writeOf(0, seq, 1))
	}
	r.step(commands...)
	for i, data := range r.core.proposals {
		r.core.commit(uint64(i+1), smr.Tag(i+1), data)
	}
	r.Clock = func() smr.Time { return smr.Time(r.state.Index) } // Applying an entry takes 1 ns.
	r.step()
	const sum = timedTogether*timedTogether + timedTogether*2*timedTogether + entries
	if h := r.Recorded.Histograms[measure.CommitLatency]; h.Count() != entries || h.Min() != timedTogether || h.Max() != entries || h.Mean() != float64(sum)/entries {
		t.Errorf("commit latency: %d samples from %d to %d, mean %g", h.Count(), h.Min(), h.Max(), h.Mean())
	}
}
