package remote

import (
	"bytes"
	"errors"
	"reflect"
	"testing"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/remote/control"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/internal/encoding/packed"
	"github.com/consbench/consbench/bench/internal/node/client"
	"github.com/consbench/consbench/bench/internal/node/consistency"
	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/workload"
)

func fullReport() *report {
	r := new(report)
	r.Status.Term, r.Status.Role, r.Applied, r.Halted = 7, smr.Leader, 12, true
	r.Totals.Frames[1], r.Totals.LogBytes, r.Totals.Commits = 3, 1<<40, 99
	r.Usage, r.Still = measure.Usage{Allocs: 5, CPU: 6}, measure.Standstill{At: 8, For: 9}
	r.events = []smr.Event{{Type: smr.Elected, Time: 5, Term: 7, Node: 2}, {Type: smr.Serving, Time: 6, Term: 7}}
	r.marks = []digestMark{{1, 2}, {3, 4}}
	r.problems, r.refusals, r.Refused = []string{"", "it broke"}, []string{"a stranger"}, 2
	h := measure.NewHistogram()
	h.RecordN(1234, 5)
	r.samples = [len(r.samples)][]byte{h.AppendSparse(nil), nil, []byte("?")}
	r.counters[measure.FastCommands] = 3
	r.Executed = 77
	r.points = []pointMark{{consistency.Point{Key: 3, Writes: 5}, 4}}
	r.acks = []replica.Ack{{Index: 9, Idle: 8, Seen: true}, {}}
	return r
}

func TestReport(t *testing.T) {
	want := fullReport()
	got := report{problems: []string{"old"}, marks: make([]digestMark, 9)}
	got.samples[1] = []byte("old")
	data := want.append(nil)
	if err := got.read(data); err != nil {
		t.Fatal(err)
	}
	for i, h := range got.samples {
		if len(h) == 0 {
			got.samples[i] = nil
		}
	}
	if !reflect.DeepEqual(&got, want) {
		t.Errorf("got  %+v\nwant %+v", &got, want)
	}
	for n := range data {
		if err := got.read(data[:n]); !errors.Is(err, control.ErrMessage) {
			t.Fatalf("%d of %d bytes: %v", n, len(data), err)
		}
	}
}

func TestReportWithOperations(t *testing.T) {
	r := fullReport()
	plain := r.append(nil)
	r.admin = adminStatus{Serving: 6, Received: 1 << 33, Members: replica.Members{Membership: smr.Membership{}.WithVoter(2), Stable: true, Since: 5}}
	data := r.append(nil)
	var got report
	if err := got.read(data); err != nil || got.view() != r.view() {
		t.Errorf("got %+v and %v, want %+v", got.view(), err, r.view())
	}
	if err := got.read(plain); err != nil || got.admin != (adminStatus{}) {
		t.Errorf("a report without operations gave %+v and %v", got.admin, err)
	}
}

func TestChangeWatch(t *testing.T) {
	const us = progressReportEvery / 1000
	w := changeWatch{due: make(chan struct{}, 1)}
	learner := replica.Members{Membership: smr.Membership{}.WithVoter(1).WithLearner(2)}
	voter := replica.Members{Membership: learner.WithVoter(2)}
	for _, step := range []struct {
		what string
		now  smr.Time
		view replica.View
		due  bool
		wake smr.Time
	}{
		{"progress in a fixed membership", 5000 * us, replica.View{Applied: 1}, false, smr.Never},
		{"a new membership", 6000 * us, replica.View{Applied: 1, Members: learner}, true, smr.Never},
		{"progress soon after a report", 6100 * us, replica.View{Applied: 2, Members: learner}, false, 7000 * us},
		{"the same progress later", 7000 * us, replica.View{Applied: 2, Members: learner}, true, smr.Never},
		{"no progress", 9000 * us, replica.View{Applied: 2, Members: learner}, false, smr.Never},
		{"a promotion", 9001 * us, replica.View{Applied: 3, Members: voter}, true, smr.Never},
		{"the progress of a voter", 20000 * us, replica.View{Applied: 4, Members: voter}, false, smr.Never},
		{"a new leader", 20001 * us, replica.View{Applied: 4, Members: voter, Serving: 1}, true, smr.Never},
	} {
		wake, due := w.check(step.now, 2, step.view), len(w.due) > 0
		if due {
			<-w.due
		}
		if due != step.due || wake != step.wake {
			t.Errorf("%s: due is %v and the next check is at %v, want %v and %v", step.what, due, wake, step.due, step.wake)
		}
	}
}

// TestReportCarriesMeasurements checks that every counter and histogram arrives once, in its own place.
func TestReportCarriesMeasurements(t *testing.T) {
	from := measure.NewSet(measure.NewLazyHistogram)
	var r report
	var m Monitor
	for range 2 {
		for id := range from.Counters {
			from.Counters[id] += uint64(id + 300)
		}
		for id, h := range from.Histograms {
			h.RecordN(5000, id+1)
		}
		r.take(from)
		m.Hear(msgReported, r.append(nil))
	}
	m.Look(func(_ bool, known *Reported) {
		for id, n := range known.Recorded.Counters {
			if want := 2 * uint64(id+300); n != want {
				t.Errorf("counter %d is %d, want %d", id, n, want)
			}
		}
		for id, h := range known.Recorded.Histograms {
			name := measure.Histograms[id].Name
			if want := 2 * uint64(id+1); h.Count() != want || h.Max() != 5000 || name == "" {
				t.Errorf("histogram %d, %q, has %d samples up to %d, want a name and %d of 5000", id, name, h.Count(), h.Max(), want)
			}
		}
	})
}

// TestMonitor checks that a Monitor reports and counts rejected connections.
func TestMonitor(t *testing.T) {
	var told []string
	m := Monitor{Refused: func(why string) { told = append(told, why) }}
	want := fullReport()
	m.Hear(msgReported, want.append(nil))
	m.Look(func(up bool, r *Reported) {
		if !up || r.Refused != want.Refused || !reflect.DeepEqual(told, want.refusals) {
			t.Errorf("up %v, %d refused, told %q", up, r.Refused, told)
		}
	})
}

// FuzzReport checks that a report that decodes can be encoded again without growing, and that the new
// encoding survives a round trip unchanged.
func FuzzReport(f *testing.F) {
	f.Add(fullReport().append(nil))
	f.Add(groupsReport().append(nil))
	f.Add(new(report).append(nil))
	f.Fuzz(func(t *testing.T, data []byte) {
		var r, again report
		if r.read(data) != nil {
			return
		}
		once := r.append(nil)
		if err := again.read(once); err != nil || !bytes.Equal(again.append(nil), once) {
			t.Errorf("the round trip changed the report: %v", err)
		}
		if len(once) > len(data) {
			t.Errorf("%d bytes became %d", len(data), len(once))
		}
	})
}

func someCommands(n, payload int) []byte {
	var all []byte
	for seq := range n {
		b := make([]byte, command.Size(payload))
		command.Put(b, command.Command{Session: 3, Seq: uint64(seq)}, payload)
		all = append(all, b...)
	}
	return all
}

// FuzzClientFrames checks that accepted frames of commands and responses can be read to the end, and
// that frames are split only between commands or responses.
func FuzzClientFrames(f *testing.F) {
	f.Add(someCommands(3, 16), 64)
	f.Add(command.Answer{From: 2, Session: 1, Seq: 9}.Append(nil), 1)
	f.Add(command.Answer{Status: command.NotLeader, From: 1, Node: 3}.Append(nil), 0)
	f.Add(command.Answer{Status: command.Refused, From: 2, Session: 1, Node: 3}.Append(nil), 0)
	f.Add(command.AppendValue(command.AppendValue(nil, 2, 1, 0, 0, []byte("value")), 2, 3, 0, 7, nil), 48)
	f.Add(command.AppendMembers(nil, 2, 7, smr.Membership{}.WithVoter(2).WithLearner(3)), 0)
	get := make([]byte, command.Size(0))
	command.Put(get, command.Command{Key: 4, Op: command.Get}, 0)
	f.Add(get, 24)
	node := &replica.Options{Core: smr.Config{MaxFrame: 4 << 10}, Sessions: 16, Keys: 4, KeyValue: true, ValueSize: 16}
	worker := &client.Options{Sessions: 16, Worker: 1, Workers: 2, Mix: workload.Mix{Reads: 1, Keys: workload.Uniform}}
	f.Fuzz(func(t *testing.T, data []byte, size int) {
		if areCommands(data, node) {
			if _, err := node.NewState().Apply(&smr.Entry{Index: 1, Data: data}, true, nil); err != nil {
				t.Fatalf("the commands were accepted, but cannot be applied: %v", err)
			}
			for rest := data; len(rest) > 0; {
				n := cluster.FirstCommands(rest, len(rest), size)
				if n <= 0 || !areCommands(rest[:n], node) {
					t.Fatalf("cut at %d of %d", n, len(rest))
				}
				_, first, _ := command.Next(rest)
				if n > size && n != first {
					t.Fatalf("%d bytes of several commands where %d were asked for", n, size)
				}
				rest = rest[n:]
			}
		}
		if areAnswers(data, 2, 3, worker) {
			for rest := data; len(rest) > 0; {
				n := firstAnswers(rest, size)
				if n <= 0 || !areAnswers(rest[:n], 2, 3, worker) || n > size && n != command.AnswerLen(rest) {
					t.Fatalf("cut responses at %d of %d with a limit of %d", n, len(rest), size)
				}
				rest = rest[n:]
			}
			for ; len(data) > 0; data = data[command.AnswerLen(data):] {
				a := command.ReadAnswer(data)
				if a.From != 2 || a.Node > 3 || a.Session >= 16 || (a.Status == command.Done || a.Status > command.Serving && a.Status != command.Members && a.Status < command.GetsLost) && a.Session%2 != 1 {
					t.Fatalf("accepted %+v", a)
				}
			}
		}
	})
}

func TestNodeRejectsInvalidGets(t *testing.T) {
	store := &replica.Options{Core: smr.Config{MaxFrame: 4 << 10}, Sessions: 2, Keys: 4, KeyValue: true}
	for _, c := range []struct {
		name         string
		options      *replica.Options
		session, key uint32
		want         bool
	}{
		{"valid", store, 1, 4, true},
		{"no key", store, 1, 0, false},
		{"unknown key", store, 1, 5, false},
		{"unknown session", store, 2, 4, false},
		{"no key-value store", &replica.Options{Core: smr.Config{MaxFrame: 4 << 10}, Sessions: 2, Keys: 4}, 1, 4, false},
	} {
		get := make([]byte, command.Size(0))
		command.Put(get, command.Command{Session: c.session, Key: c.key, Op: command.Get}, 0)
		if got := areCommands(get, c.options); got != c.want {
			t.Errorf("%s: accepted is %v, want %v", c.name, got, c.want)
		}
	}
}

// FuzzLoadStatus checks that decoding a load generator's status never panics and never extends the
// time series.
func FuzzLoadStatus(f *testing.F) {
	h := measure.NewHistogram()
	h.RecordN(12345, 3)
	sample := h.AppendSparse(nil)
	status := func(intervals []loadInterval, samples []byte) []byte {
		return packed.AppendList(packed.AppendList(packed.Append(nil, &loadStatus{Open: 3}), intervals), samples)
	}
	f.Add(status(nil, nil))
	f.Add(status([]loadInterval{{1, uint32(len(sample))}, {2, 0}}, sample))
	f.Fuzz(func(t *testing.T, data []byte) {
		series := measure.NewSeries(1000, 100)
		if _, err := readLoadStatus(data, series); err != nil {
			return
		}
		if rows := series.Rows(1000); len(rows) != 10 {
			t.Errorf("%d intervals", len(rows))
		}
	})
}
