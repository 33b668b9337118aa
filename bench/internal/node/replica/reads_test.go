package replica

import (
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/crc32c"
	"github.com/consbench/consbench/bench/wal"
	"github.com/consbench/consbench/netsim"
	"github.com/consbench/consbench/netsim/mailbox"
)

// scripted is a core whose output is set by a test.
type scripted struct {
	still
	leader    smr.NodeID
	rejects   error // the result of Propose
	grants    bool  // every read request gets the read index 0 at once
	results   []smr.ReadResult
	committed []smr.Entry
	events    []smr.Event

	request          smr.ReadTag // the newest
	proposals        [][]byte
	stepped, readied smr.Time // the times of the last calls
}

func (c *scripted) RequestRead(tag smr.ReadTag) {
	if c.request = tag; c.grants {
		c.results = append(c.results, smr.ReadResult{Tag: tag})
	}
}

func (c *scripted) Step(now smr.Time, _ smr.NodeID, _ []byte) error {
	c.stepped = now
	return nil
}

func (c *scripted) Propose(_ smr.Time, _ smr.Tag, data []byte) error {
	if c.rejects == nil {
		c.proposals = append(c.proposals, slices.Clone(data))
	}
	return c.rejects
}

func (c *scripted) Ready(now smr.Time, rd *smr.Ready) {
	rd.Reset()
	rd.Leader, rd.Reads, rd.Committed = c.leader, append(rd.Reads, c.results...), append(rd.Committed, c.committed...)
	rd.Events, c.events = append(rd.Events, c.events...), nil
	c.readied, c.results, c.committed = now, c.results[:0], nil
}

func (c *scripted) commit(index uint64, tag smr.Tag, data []byte) {
	c.committed = append(c.committed, smr.Entry{Index: index, Tag: tag, Sum: crc32c.Checksum(data), Data: data})
}

// rig is a key-value replica with a scripted core.
type rig struct {
	*Group
	core         *scripted
	sim          *netsim.Sim
	peer         netsim.Port
	box, answers *mailbox.Box
}

type boxSender struct{ *mailbox.Box }

func (s boxSender) Send(answers []byte) { s.Append(answers, nil) }

// newRig returns replica 1 with 4 sessions and 8 keys. If change is not nil, it adjusts the options.
func newRig(t testing.TB, mode smr.ReadMode, change func(*Options)) *rig {
	t.Helper()
	r := &rig{core: &scripted{leader: 1}, sim: netsim.NewSim(), box: mailbox.New(0, 64<<20), answers: mailbox.New(0, 64<<20)}
	network := netsim.NewVirtual(r.sim, 1, netsim.Link{})
	port, err := network.Open(1, nothing{})
	if err == nil {
		r.peer, err = network.Open(2, nothing{})
	}
	if err != nil {
		t.Fatal(err)
	}
	o := Options{
		Protocol: smr.Protocol{New: func(smr.Config) (smr.Core, error) { return r.core, nil }},
		Core:     smr.Config{ID: 1, Peers: []smr.NodeID{1, 2}, MaxFrame: 4 << 10, ReadMode: mode},
		Sessions: 4, Keys: 8, Batch: 1024, BatchBytes: 1 << 20, KeyValue: true, ValueSize: 100,
	}
	if change != nil {
		change(&o)
	}
	h, _, err := NewHost(Devices{Log: wal.Single(wal.NewMemory(0)), Port: port}, o, Parts{
		Commands: r.box, Clients: []Answers{boxSender{r.answers}}, Clock: r.sim.Now,
		Measured: measure.NewPeriod(), Events: make([]measure.EventLog, 1),
		Failed: func(_ smr.NodeID, err error) { t.Error(err) },
	}, new(Board), 0)
	if err != nil {
		t.Fatal(err)
	}
	r.Group = h.Groups[0]
	r.start(0)
	r.host.Turn(0)
	return r
}

func encoded(op command.Op, session uint32, seq uint64, key uint32, size int) []byte {
	data := make([]byte, command.Size(size))
	command.Put(data, command.Command{Op: op, Session: session, Seq: seq, Key: key}, size)
	return data
}

func getOf(session uint32, seq uint64, key uint32) []byte {
	return encoded(command.Get, session, seq, key, 0)
}

func writeOf(session uint32, seq uint64, key uint32) []byte {
	return encoded(command.Write, session, seq, key, 100)
}

// step sends commands, runs one iteration and returns the responses.
func (r *rig) step(commands ...[]byte) (got []command.Answer) {
	r.box.Append(slices.Concat(commands...), nil)
	r.host.Turn(r.sim.Now())
	for data := r.answers.Swap(); len(data) > 0; data = data[command.AnswerLen(data):] {
		got = append(got, command.ReadAnswer(data))
	}
	return got
}

func valueAnswer(session uint32, seq, version uint64) command.Answer {
	return command.Answer{Status: command.Value, From: 1, Session: session, Seq: seq, Result: version}
}

func wantAnswers(t *testing.T, when string, got []command.Answer, want ...command.Answer) {
	t.Helper()
	if !slices.Equal(got, want) {
		t.Fatalf("%s: got %+v, want %+v", when, got, want)
	}
}

func TestReadsWaitForTheirIndex(t *testing.T) {
	r := newRig(t, smr.ReadFollower, nil)
	r.core.leader = 2
	wantAnswers(t, "without a read index", r.step(getOf(0, 0, 3), getOf(1, 0, 4)))
	wantAnswers(t, "without a read index", r.step(getOf(2, 0, 3)))
	if r.step(); r.core.request != 2 {
		t.Fatalf("%d requests, want one for each of the 2 iterations with new reads", r.core.request)
	}
	r.core.results = []smr.ReadResult{{Tag: 1, Index: 1}, {Tag: 2, Refused: true}}
	wantAnswers(t, "before the index is applied", r.step(), command.Answer{Status: command.Refused, From: 1, Session: 2, Node: 2})
	r.core.commit(1, 0, writeOf(3, 0, 3))
	wantAnswers(t, "after the index is applied", r.step(), valueAnswer(0, 0, command.ID(3, 0)), valueAnswer(1, 0, 0))
}

func TestReadsDoNotWaitForWrites(t *testing.T) {
	r := newRig(t, smr.ReadLease, nil)
	r.core.grants, r.core.rejects = true, smr.ErrFull
	wantAnswers(t, "with a full core", r.step(writeOf(0, 0, 1), getOf(0, 0, 1)), valueAnswer(0, 0, 0))
	wantAnswers(t, "with a full core", r.step(writeOf(0, 1, 1), getOf(0, 1, 1)), valueAnswer(0, 1, 0))
	r.core.rejects = nil
	r.step()
	if got := slices.Concat(r.core.proposals...); !slices.Equal(got, slices.Concat(writeOf(0, 0, 1), writeOf(0, 1, 1))) {
		t.Errorf("the proposals are not the two writes in order: %x", got)
	}
	r.core.rejects = smr.ErrNotLeader
	wantAnswers(t, "when writes are rejected", r.step(writeOf(0, 2, 1), getOf(0, 2, 1)),
		command.Answer{Status: command.NotLeader, From: 1, Node: 1}, valueAnswer(0, 2, 0))
}

func TestReadQueuesAreBounded(t *testing.T) {
	r := newRig(t, smr.ReadIndex, nil)
	r.core.rejects = smr.ErrFull
	large := encoded(command.Write, 0, 0, 1, command.MaxPayload)
	for i := range uint64(40) {
		r.step(slices.Repeat(getOf(0, i, 1), 100), large)
	}
	if got, want := r.reader.requested.Len(), 2*command.WindowSize*r.Sessions; got != want {
		t.Errorf("%d reads wait, want the limit of %d", got, want)
	}
	if got := len(r.reader.writes); got > maxHeldWrites {
		t.Errorf("%d bytes of writes wait, want at most %d", got, maxHeldWrites)
	}
	if r.host.Counters().Overflowed == 0 {
		t.Error("the dropped reads were not counted")
	}
	r.core.rejects = nil
	for range 3 {
		r.step()
	}
	if len(r.reader.unsorted) > 0 || r.box.Len() > 0 {
		t.Error("the writes that had no room are still waiting")
	}
}

func TestLargeValuesTakeSeveralIterations(t *testing.T) {
	r := newRig(t, smr.ReadStale, func(o *Options) { o.ValueSize = command.MaxPayload })
	r.box.Append(slices.Concat(getOf(0, 0, 1), getOf(1, 0, 2)), nil)
	if wake := r.host.Turn(0); wake != 0 || r.answers.Len() != command.ValueAnswerSize(command.MaxPayload) {
		t.Fatalf("%d bytes of responses and the next iteration at %d; want one value, and another iteration at once", r.answers.Len(), wake)
	}
	wantAnswers(t, "after two iterations", r.step(), valueAnswer(0, 0, 0), valueAnswer(1, 0, 0))
}

func TestMalformedGetsAreCounted(t *testing.T) {
	r := newRig(t, smr.ReadStale, nil)
	wantAnswers(t, "among invalid reads", r.step(getOf(4, 0, 1), getOf(0, 0, 9), getOf(0, 1, 8), getOf(0, 2, 0)), valueAnswer(0, 1, 0))
	if got := r.host.Counters().Malformed; got != 3 {
		t.Errorf("%d malformed commands, want 3", got)
	}
}

// TestLeaseClockFollowsInput models a process that is suspended just after an iteration has begun.
func TestLeaseClockFollowsInput(t *testing.T) {
	r := newRig(t, smr.ReadLease, nil)
	r.sim.Run(1000)
	r.box.Append(getOf(0, 0, 1), nil)
	if r.host.Turn(1); r.core.readied != 1000 {
		t.Errorf("the lease is checked at %d for a read that arrived at 1000", r.core.readied)
	}
	r.peer.Send(1000, 1, channelCore, []byte("heartbeat"), nil)
	r.peer.Flush(1000)
	r.sim.Run(2000)
	if r.host.Turn(1001); r.core.stepped != 2000 {
		t.Errorf("a message that was read at 2000 has the time %d", r.core.stepped)
	}
}

// TestRetryFilterIgnoresGets checks that Gets in the log are not taken for retries of the writes
// that have the same numbers.
func TestRetryFilterIgnoresGets(t *testing.T) {
	r := newRig(t, "", nil)
	r.retries = &retryFilter{sessions: make([]admitted, r.Sessions)}
	r.core.commit(1, 0, writeOf(0, 0, 1))
	r.step()
	commands := slices.Concat(getOf(0, 0, 1), getOf(0, 1, 1), writeOf(0, 1, 1), writeOf(0, 2, 1), getOf(0, 2, 1))
	wantAnswers(t, "before the commit", r.step(commands))
	if len(r.core.proposals) != 1 || !slices.Equal(r.core.proposals[0], commands) {
		t.Fatalf("proposed %x, want all commands", r.core.proposals)
	}
	r.Measured.Set(0, 1)
	r.core.commit(2, 1, commands)
	if got, commits := r.step(), r.Recorded.Histograms[measure.CommitLatency].Count(); len(got) != 5 || commits != 5 {
		t.Errorf("%d responses and %d commit latencies, want 5 of each", len(got), commits)
	}
}

func TestLoggedGetsAreLimitedByTheirValues(t *testing.T) {
	r := newRig(t, "", func(o *Options) { o.ValueSize = command.MaxPayload })
	r.step(slices.Repeat(getOf(0, 0, 1), 100))
	if got := len(r.core.proposals); got != valuesInFlight/valuesPerEntry {
		t.Fatalf("%d proposals, want %d", got, valuesInFlight/valuesPerEntry)
	}
	r.core.commit(1, 1, r.core.proposals[0])
	r.step()
	if r.step(); len(r.core.proposals) != valuesInFlight/valuesPerEntry+1 {
		t.Errorf("%d proposals, want one more after a commit", len(r.core.proposals))
	}
}

func TestReadsWaitForSlowStateMachine(t *testing.T) {
	r := newRig(t, smr.ReadFollower, func(o *Options) { o.ApplyLatency = 1000 })
	r.core.commit(1, 0, slices.Concat(writeOf(0, 0, 1), writeOf(1, 0, 1)))
	r.core.commit(2, 0, writeOf(2, 0, 1))
	r.core.results = []smr.ReadResult{{Tag: 1, Index: 1}}
	r.box.Append(getOf(3, 0, 1), nil)
	if wake := r.host.Turn(0); wake != 2000 {
		t.Fatalf("the next iteration is at %d, want 2000, when two writes are applied", wake)
	}
	r.sim.Run(1999)
	wantAnswers(t, "before the index is applied", r.step())
	r.sim.Run(2000)
	wantAnswers(t, "after the index is applied", r.step(), valueAnswer(3, 0, command.ID(1, 0)))
}

// readsPerTurn is the number of Gets in each iteration of readLoop.
const readsPerTurn = 64

// readLoop returns a function that sends Gets to a replica and has them served.
func readLoop(t testing.TB, mode smr.ReadMode) func() {
	r := newRig(t, mode, nil)
	r.core.grants = true
	gets := slices.Repeat(getOf(1, 0, 5), readsPerTurn)
	return func() {
		r.box.Append(gets, nil)
		r.host.Turn(0)
		if got := len(r.answers.Swap()); got != readsPerTurn*command.ValueAnswerSize(r.ValueSize) {
			t.Fatalf("%d bytes of responses to %d reads", got, readsPerTurn)
		}
	}
}

func TestReadsDoNotAllocate(t *testing.T) {
	for _, mode := range smr.ReadModes()[1:] {
		turn := readLoop(t, mode)
		turn() // Both buffers of each mailbox must reach their size.
		if allocs := testing.AllocsPerRun(100, turn); allocs != 0 {
			t.Errorf("%s: %g allocations for %d reads", mode, allocs, readsPerTurn)
		}
	}
}

// BenchmarkRead measures the replica's work for one read of 100 bytes, without that of a core.
func BenchmarkRead(b *testing.B) {
	for _, mode := range []smr.ReadMode{smr.ReadIndex, smr.ReadStale} {
		b.Run(string(mode), func(b *testing.B) {
			turn := readLoop(b, mode)
			b.ReportAllocs()
			b.ResetTimer()
			for i := 0; i < b.N; i += readsPerTurn {
				turn()
			}
		})
	}
}
