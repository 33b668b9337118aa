package gateway

import (
	"reflect"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/driver"
	"github.com/consbench/consbench/bench/cluster/program/internal/extension"
	"github.com/consbench/consbench/bench/cluster/program/internal/options"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/netsim"
)

const (
	ms     = smr.Time(time.Millisecond)
	second = smr.Time(time.Second)
)

// store is a node whose replication the test controls.
type store struct {
	Adapter
	values map[uint32]uint64
	queue  []Request
	reads  int

	fails func(Request) (code uint64) // 0 lets the request succeed; it may be nil
}

func (s *store) Send(_ smr.Time, r Request, _ int) { s.queue = append(s.queue, r) }
func (*store) HasRoom() bool                       { return true }
func (*store) Terminating() bool                   { return false }
func (*store) Impaired() bool                      { return false }

// answer applies a request.
func (s *store) answer(r Request) *Answer {
	if s.fails != nil && s.fails(r) != 0 {
		return &Answer{Code: s.fails(r)}
	}
	if r.Op == command.Write {
		s.values[r.Key] = r.ID
		return &Answer{Succeeded: true}
	}
	s.reads++
	if s.values[r.Key] == 0 {
		return &Answer{Code: CodeAbsent}
	}
	return &Answer{Succeeded: true, Value: strconv.AppendUint(nil, s.values[r.Key], 10)}
}

// deafClient ignores its responses.
type deafClient struct{ replica.Answers }

func (deafClient) Send([]byte) {}

// pair is a gateway with two stores in simulated time, of which n1 leads at first.
type pair struct {
	*Gateway
	t      *testing.T
	n1, n2 *store
	seq    uint64
	during func() // is called in each step; it may be nil
}

func newPair(t *testing.T) *pair {
	o := options.Options{AllowLostWrites: true, Audit: 1 << 30}
	o.Nodes, o.Measured, o.Replica.Sessions = 2, measure.NewPeriod(), 1
	o.Replica.Core.Peers = cluster.Members(o.Nodes)
	o.Clients.Keys, o.Clients.Size, o.Clients.RetryAfter = 10, 8, second
	o.Measured.Set(0, smr.Never)
	p := &pair{Gateway: New(&o, driver.NewSimulated(netsim.NewSim(), o.Nodes+1)), t: t}
	p.n1, p.n2 = &store{values: map[uint32]uint64{}}, &store{values: map[uint32]uint64{}}
	p.Extensions = []extension.Extension{extension.Status}
	for i, s := range []*store{p.n1, p.n2} {
		n := p.Nodes[i]
		n.Adapter, n.stage, n.clients = s, serving, []replica.Answers{deafClient{}}
	}
	p.Nodes[0].SetRole(smr.Leader, smr.None)
	return p
}

// step lets 10 ms pass, and answers the requests that have been sent before.
func (p *pair) step() {
	if _, err := p.Driver.Await(p.t.Context(), p.Now()+10*ms, nil); err != nil {
		p.t.Fatal(err)
	}
	if p.during != nil {
		p.during()
	}
	for i, s := range []*store{p.n1, p.n2} {
		queue := s.queue
		s.queue = nil
		for _, r := range queue {
			p.TakePending(r.ID)
			if err := p.Nodes[i].Settle(p.Now(), r, s.answer(r)); err != nil {
				p.t.Fatal(err)
			}
		}
	}
}

// submit sends the present command of the client to the leader, and waits for the answer.
func (p *pair) submit(op command.Op) {
	p.CurrentLeader.Serve(p.Now())
	p.CurrentLeader.submit(p.Now(), &command.Command{Seq: p.seq, Op: op, Key: 1})
	p.step()
}

// write sends a number of writes, 10 ms apart, and returns their keys. Only replicated ones reach both stores.
func (p *pair) write(count int, replicated bool) (keys []uint32) {
	for range count {
		p.submit(command.Write)
		p.seq++
		k := p.checker.(*newKeys)
		key := k.first + uint32(len(k.writes)) - 1
		keys = append(keys, key)
		if replicated {
			p.replicate(key)
		}
	}
	return keys
}

func (p *pair) replicate(keys ...uint32) {
	for _, key := range keys {
		value := max(p.n1.values[key], p.n2.values[key])
		p.n1.values[key], p.n2.values[key] = value, value
	}
}

// lead makes a node the only leader.
func (p *pair) lead(id smr.NodeID) {
	p.Nodes[2-id].SetRole(smr.Follower, smr.None)
	p.Nodes[id-1].SetRole(smr.Leader, smr.None)
}

// finish polls the proof and the count as a run does, and returns the outcome.
func (p *pair) finish() *cluster.Outcome {
	for _, poll := range []func() (int, bool){p.Prove, p.CountLostWrites} {
		progress, done := poll()
		for deadline := p.Now() + 10*second; !done && p.Now() < deadline; {
			before := progress
			p.step()
			if progress, done = poll(); progress > before {
				deadline = p.Now() + 10*second
			}
		}
	}
	o := &cluster.Outcome{ViolatedAt: map[string]smr.Time{}}
	p.ReportChecker(o)
	return o
}

// count is what a test expects of one leader.
type count struct {
	node         uint32
	lost, unread uint64
	window       smr.Time
}

// lossCases each follow 100 replicated writes and 50 that only n1 has, whose keys are unreplicated.
var lossCases = map[string]struct {
	play    func(p *pair, unreplicated []uint32)
	want    []count
	verdict string // empty if it is CORRECT
}{
	"no failover": {play: func(*pair, []uint32) {}, want: []count{{node: 1}}},
	"failover":    {play: func(p *pair, _ []uint32) { p.lead(2) }, want: []count{{2, 50, 0, 490 * ms}}},
	"the longest of two spans": {play: func(p *pair, _ []uint32) {
		p.write(200, true)
		p.write(80, false)
		p.lead(2)
	}, want: []count{{2, 130, 0, 790 * ms}}},
	"a survivor within a span": {play: func(p *pair, keys []uint32) {
		p.replicate(keys[25])
		p.lead(2)
	}, want: []count{{2, 49, 0, 490 * ms}}},
	"two leaders": {play: func(p *pair, _ []uint32) {
		p.Nodes[1].SetRole(smr.Leader, smr.None)
		p.write(20, false)
	}, want: []count{{1, 20, 0, 190 * ms}, {2, 50, 0, 490 * ms}}},
	"two primaries after the time to settle": {play: func(p *pair, _ []uint32) {
		p.Nodes[1].SetRole(smr.Leader, smr.None)
		p.Contest = bothCompete{}
	}, want: []count{{node: 1}, {2, 50, 0, 490 * ms}}, verdict: "INCORRECT"},
	"a rival that accepts no write": {play: func(p *pair, _ []uint32) {
		p.Nodes[1].SetRole(smr.Leader, smr.None)
		p.Contest = bothCompete{}
		p.n1.fails = failing(command.Write, CodeIndefinite)
	}, want: []count{{node: 1}, {2, 50, 0, 490 * ms}}},
	"no status": {play: func(p *pair, _ []uint32) {
		p.Extensions = nil
		p.n1.fails = failing(command.Write, CodeUnavailable)
	}, want: []count{{2, 50, 0, 490 * ms}}},
	"no leader": {play: func(p *pair, _ []uint32) { p.Nodes[0].SetRole(smr.Follower, smr.None) }, verdict: "UNDECIDED"},
	"a leader that catches up slowly": {play: func(p *pair, keys []uint32) {
		p.lead(2)
		began := p.Now()
		p.during = func() { p.replicate(keys[:min(int((p.Now()-began)/(200*ms)), len(keys))]...) }
	}, want: []count{{node: 2}}},
	"the leader changes during the reads": {play: func(p *pair, _ []uint32) {
		p.during = func() {
			if p.n1.reads > 100 {
				p.lead(2)
			}
		}
	}, want: []count{{2, 50, 0, 490 * ms}}},
	"a key that cannot be read": {play: func(p *pair, keys []uint32) {
		p.lead(2)
		p.n2.fails = func(r Request) uint64 {
			if r.Key == keys[0] {
				return CodeIndefinite
			}
			return 0
		}
	}, want: []count{{2, 49, 1, 480 * ms}}, verdict: "UNDECIDED"},
	"writes of unknown outcome": {play: func(p *pair, _ []uint32) {
		p.n1.fails = failing(command.Write, CodeIndefinite)
		p.write(10, false)
		p.lead(2)
	}, want: []count{{2, 50, 0, 490 * ms}}},
	"the value of another key": {play: func(p *pair, keys []uint32) {
		p.n1.values[keys[0]] = p.n1.values[keys[1]]
	}, want: []count{{node: 1}}, verdict: "INCORRECT"},
}

// bothCompete is the contest of a pair whose nodes both claimed to lead when it had had its time to settle.
type bothCompete struct{ Contender }

func (bothCompete) Rivals() []smr.NodeID { return []smr.NodeID{1, 2} }

func failing(op command.Op, code uint64) func(Request) uint64 {
	return func(r Request) uint64 {
		if r.Op == op {
			return code
		}
		return 0
	}
}

func TestLostWrites(t *testing.T) {
	for name, tc := range lossCases {
		t.Run(name, func(t *testing.T) {
			p := newPair(t)
			p.write(100, true)
			tc.play(p, p.write(50, false))
			o := p.finish()
			var got []count
			for _, at := range p.LostWrites().Leaders {
				window := smr.Time(time.Duration(at.Window()).Round(time.Millisecond))
				got = append(got, count{at.Node, at.Lost, at.Unread, window})
			}
			if !reflect.DeepEqual(got, tc.want) {
				t.Errorf("got %+v, want %+v", got, tc.want)
			}
			verdict := ""
			for _, c := range o.Checks {
				if !c.OK {
					verdict = (&result.Verdict{Checks: o.Checks}).Word()
				}
			}
			if verdict != tc.verdict {
				t.Errorf("the checks are %+v, want the verdict %q", o.Checks, tc.verdict)
			}
		})
	}
}

func TestRefusedWriteKeepsItsKey(t *testing.T) {
	p := newPair(t)
	p.n1.fails = failing(command.Write, CodeUnavailable)
	p.submit(command.Write)
	p.n1.fails = nil
	key := p.write(1, true)[0]
	p.n1.queue = nil
	p.CurrentLeader.submit(p.Now(), &command.Command{Op: command.Get, Key: 1})
	if count := len(p.checker.(*newKeys).writes); count != 1 || p.n1.queue[0].Key != key {
		t.Errorf("the write took %d keys, and the next read has the key %d instead of %d", count, p.n1.queue[0].Key, key)
	}
	var list strings.Builder
	p.finish()
	if err := p.WriteAcknowledged(&list); err != nil {
		t.Fatal(err)
	}
	if want := "key,value_id,acknowledged_by,seconds,at_n1\n1013,3,n1,0.020000,present\n"; list.String() != want {
		t.Errorf("got %q, want %q", &list, want)
	}
}

func TestReadBackKeepsItsPace(t *testing.T) {
	p := newPair(t)
	p.Opts.ReadBackRate = 100
	p.write(300, true)
	began := p.Now()
	p.finish()
	l := p.LostWrites()
	if took := p.Now() - began; !l.Complete() || took < 2900*ms || took > 3200*ms {
		t.Errorf("300 reads at 100/s took %v, and gave %+v", time.Duration(took), l)
	}
}

// batchStore is a store that takes several reads in one request.
type batchStore struct {
	*store
	batches int
	batched map[uint64]bool // by msg_id
}

func (*batchStore) BatchSize() int { return 100 }

func (s *batchStore) SendBatch(reads []Request) {
	s.batches++
	s.queue = append(s.queue, reads...)
	for _, r := range reads {
		s.batched[r.ID] = true
	}
}

// A batch that fails or that omits keys must not change the count.
func TestReadBackInBatches(t *testing.T) {
	for code, limit := range map[uint64]smr.Time{0: 1500 * ms, CodeAbsent: 10 * second, CodeIndefinite: 10 * second} {
		p := newPair(t)
		p.Opts.ReadBackRate = 100
		s := &batchStore{store: p.n1, batched: map[uint64]bool{}}
		p.Nodes[0].Adapter = s
		s.fails = func(r Request) uint64 {
			if s.batched[r.ID] {
				return code
			}
			return 0
		}
		for _, key := range p.write(450, true)[:7] {
			delete(s.values, key)
		}
		began := p.Now()
		p.finish()
		l, took := p.LostWrites(), p.Now()-began
		if !l.Complete() || l.Leaders[0].Lost != 7 || s.batches != 5 || took > limit {
			t.Errorf("with the code %d, %d batches took %v, and gave %+v", code, s.batches, time.Duration(took), l)
		}
	}
}

// Many lost keys are confirmed in batches too, unless the batches omit keys that exist.
func TestManyLostWritesInBatches(t *testing.T) {
	const written, lost = 900, 600
	for name, tc := range map[string]struct {
		omits func(key uint32) bool
		limit smr.Time
	}{
		"complete batches": {func(uint32) bool { return false }, 2500 * ms},
		"empty batches":    {func(uint32) bool { return true }, 20 * second},
	} {
		p := newPair(t)
		p.Opts.ReadBackRate = 100
		s := &batchStore{store: p.n1, batched: map[uint64]bool{}}
		p.Nodes[0].Adapter = s
		s.fails = func(r Request) uint64 {
			if s.batched[r.ID] && tc.omits(r.Key) {
				return CodeAbsent
			}
			return 0
		}
		for _, key := range p.write(written, true)[:lost] {
			delete(s.values, key)
		}
		began := p.Now()
		p.finish()
		l, took := p.LostWrites(), p.Now()-began
		if !l.Complete() || l.Leaders[0].Lost != lost || took > tc.limit {
			t.Errorf("%s: the count took %v, and gave %+v", name, time.Duration(took), l)
		}
	}
}

func TestTakeoverCountsAsIsolatedOnlyBehindACut(t *testing.T) {
	cut := cluster.Fault{Kind: cluster.LinkFailure, Node: 1, To: 2}
	cut.Link.Cut = true
	for name, tc := range map[string]struct {
		writes   int // at n1 during the cut
		heals    bool
		isolated int
	}{"isolated": {writes: 50, isolated: 1}, "crashed with the cut": {}, "healed before": {writes: 50, heals: true}} {
		p := newPair(t)
		p.write(50, true)
		p.LinkFaultChanged(cut, 1)
		p.write(tc.writes, false)
		if tc.heals {
			p.LinkFaultChanged(cut, -1)
		}
		p.lead(2)
		p.write(50, false)
		if l := p.LostWrites(); l.Takeovers != 1 || l.Isolated != tc.isolated {
			t.Errorf("%s: got %+v", name, l)
		}
	}
}
