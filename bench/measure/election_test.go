package measure

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/smr"
)

// script reads lines such as "160 n2 campaign 3" (milliseconds, who, what, term, and optionally the leader)
// and "100 down n1 until 1000", "100 crash n1", "100 impair n1", "240 ack 3". The measured period
// ends at 5000.
func script(t *testing.T, members int, text string) *ElectionLog {
	t.Helper()
	l := &ElectionLog{End: 5000 * ms, Timeout: 300 * ms, FirstAcks: map[uint64]smr.Time{}}
	l.Voters = []Voters{{Q1: members/2 + 1, Q2: members/2 + 1}}
	logs := map[smr.NodeID]*EventLog{}
	for i := range members {
		id := smr.NodeID(i + 1)
		l.Members = append(l.Members, id)
		l.Voters[0].Set.Add(i)
		logs[id] = &EventLog{Node: id}
		l.Logs = append(l.Logs, logs[id])
	}
	number := func(s string) smr.Time {
		n, err := strconv.Atoi(strings.TrimPrefix(s, "n"))
		if err != nil {
			t.Fatal(err)
		}
		return smr.Time(n)
	}
	types := map[string]smr.EventType{}
	for e := smr.TimedOut; e <= smr.Serving; e++ {
		types[e.String()] = e
	}
	for line := range strings.Lines(text) {
		w := strings.Fields(line)
		if len(w) == 0 {
			continue
		}
		at := number(w[0]) * ms
		switch w[1] {
		case "down", "crash", "impair":
			o := Fault{At: at, Until: l.End, Kind: map[string]FaultKind{"down": Disables, "crash": Crashes, "impair": Impairs}[w[1]]}
			for i, x := range w[2:] {
				if x == "until" {
					o.Until = number(w[3+i]) * ms
					break
				}
				if strings.HasPrefix(x, "n") {
					o.Nodes = append(o.Nodes, smr.NodeID(number(x)))
				}
			}
			l.Faults = append(l.Faults, o)
		case "ack":
			l.FirstAcks[uint64(number(w[2]))] = at
		default:
			id := smr.NodeID(number(w[1]))
			e, ok := types[w[2]]
			if !ok {
				t.Fatalf("no event %q", w[2])
			}
			event := smr.Event{Type: e, Time: at, Term: uint64(number(w[3]))}
			if len(w) > 4 {
				event.Node = smr.NodeID(number(w[4]))
			}
			logs[id].Add([]smr.Event{event})
		}
	}
	return l
}

func describe(elections []Election) string {
	var b strings.Builder
	at := func(t *int64) string {
		if t == nil {
			return "-"
		}
		return strconv.FormatInt(*t/int64(ms), 10)
	}
	for _, e := range elections {
		fmt.Fprintf(&b, "crash %s detected %s elected %s announced %s commit %s rounds %d leader %v term %d",
			at(e.Crash), at(e.Detected), at(e.Elected), at(e.Announced), at(e.FirstCommit), e.Rounds, e.Leader, e.Term)
		if e.Until != nil {
			b.WriteString(" until " + at(e.Until))
		}
		b.WriteString("\n")
	}
	return b.String()
}

const settled = `
-900 n1 timed-out 0
-900 n1 campaign 1
-898 n1 elected 1
-897 n2 following 1
-897 n3 following 1
-896 n4 following 1
-896 n5 following 1
-890 ack 1
`

func TestReportsArriveInAnyOrder(t *testing.T) {
	const failover = `
100 crash n1
200 n3 following 2 n1
250 n2 timed-out 1
252 n2 campaign 2
254 n2 elected 2
%d n3 following 2 n2
%d n4 following 2 n2
254 n5 following 2 n2
258 ack 2`
	for n3 := 249; n3 <= 259; n3++ { // Its first report of the term still names the old leader, and does not count.
		for n4 := 249; n4 <= 259; n4++ {
			got := describe(script(t, 5, settled+fmt.Sprintf(failover, n3, n4)).Elections())
			want := fmt.Sprintf("crash 100 detected 250 elected 254 announced %d commit 258 rounds 1 leader n2 term 2\n",
				max(254, n3, n4))
			if got != want {
				t.Fatalf("with reports at %d and %d ms, got %q, want %q", n3, n4, got, want)
			}
		}
	}
}

func TestElections(t *testing.T) {
	for _, c := range []struct{ name, script, want string }{
		{"one crash", `
100 crash n1 until 1000
250 n2 timed-out 1
251 n2 campaign 2
253 n2 elected 2
254 n3 following 2
255 n4 following 2
256 n5 following 2
258 ack 2
1010 n1 following 2`, `
crash 100 detected 250 elected 253 announced 256 commit 258 rounds 1 leader n2 term 2
`},
		{"split vote, two rounds", `
100 crash n1
250 n2 timed-out 1
250 n2 campaign 2
251 n3 timed-out 1
251 n3 campaign 2
400 n4 timed-out 2
400 n4 campaign 3
402 n4 elected 3
403 n2 following 3
403 n3 following 3
404 n5 following 3
406 ack 3`, `
crash 100 detected 250 elected 402 announced 404 commit 406 rounds 2 leader n4 term 3
`},
		{"a leader that does not stay", `
100 crash n1
250 n2 timed-out 1
250 n2 campaign 2
252 n2 elected 2
253 n3 following 2
260 n4 timed-out 1
260 n4 campaign 3
262 n4 elected 3
263 n2 following 3
263 n3 following 3
264 n5 following 3
266 ack 3`, `
crash 100 detected 250 elected 262 announced 264 commit 266 rounds 2 leader n4 term 3
`},
		{"nobody is elected", `
100 crash n1 n2 n3
250 n4 timed-out 1`, `
crash 100 detected 250 elected - announced - commit - rounds 0 leader - term 0 until 5000
`},
		{"a pause that nobody notices", `
100 down n1 until 150`, ``},
		{"a pause that nobody notices, and a needless election later", `
100 down n1 until 150
2000 n2 timed-out 1
2000 n2 campaign 2
2002 n2 elected 2
2003 n1 following 2
2003 n3 following 2
2003 n4 following 2
2003 n5 following 2
2005 ack 2`, `
crash - detected 2000 elected 2002 announced 2003 commit 2005 rounds 1 leader n2 term 2
`},
		{"an impaired leader works for a while", `
100 impair n1
2000 n2 timed-out 1
2200 n2 timed-out 1
2200 n2 campaign 2
2202 n2 elected 2
2203 n1 following 2
2203 n3 following 2
2203 n4 following 2
2203 n5 following 2
2205 ack 2`, `
crash 1700 detected 2000 elected 2202 announced 2203 commit 2205 rounds 1 leader n2 term 2
`},
		{"only the end of the faults lets the election finish", `
100 impair n2 n3 n4 n5
200 crash n1
350 n2 timed-out 1
350 n2 campaign 2
5010 n2 campaign 3
5012 n2 elected 3
5013 n3 following 3
5013 n4 following 3
5013 n5 following 3
5015 ack 3`, `
crash 200 detected 350 elected - announced - commit - rounds 1 leader - term 0 until 5000
`},
		{"a leader steps down without a fault and is not replaced", `
4000 n1 stepped-down 1
4200 n2 timed-out 1`, `
crash - detected 4200 elected - announced - commit - rounds 0 leader - term 0 until 5000
`},
		{"a follower crashes: no election", `
100 crash n3 until 500`, ``},
		{"a second replica crashes before it hears", `
100 crash n1
250 n2 timed-out 1
250 n2 campaign 2
252 n2 elected 2
253 n3 following 2
253 n4 following 2
254 crash n5
300 ack 2`, `
crash 100 detected 250 elected 252 announced 254 commit 300 rounds 1 leader n2 term 2
`},
		{"the old leader is cut off and hears later", `
100 down n1 until 900
250 n2 timed-out 1
250 n2 campaign 2
252 n2 elected 2
253 n3 following 2
253 n4 following 2
254 n5 following 2
280 n1 stepped-down 1
290 n1 timed-out 1
290 n1 campaign 7
950 n1 following 2`, `
crash 100 detected 250 elected 252 announced 254 commit - rounds 1 leader n2 term 2 until 5000
`},
		{"crashes in turn, and one of whoever no longer leads", `
100 crash n1 until 500
250 n2 timed-out 1
250 n2 campaign 2
252 n2 elected 2
253 n3 following 2
253 n4 following 2
253 n5 following 2
505 n1 following 2
600 crash n1 until 700
800 crash n2
950 n3 timed-out 2
950 n3 campaign 3
952 n3 elected 3
953 n1 following 3
953 n4 following 3
953 n5 following 3
960 ack 3`, `
crash 100 detected 250 elected 252 announced 253 commit 960 rounds 1 leader n2 term 2
crash 800 detected 950 elected 952 announced 953 commit 960 rounds 1 leader n3 term 3
`},
		{"spontaneous, with pre-vote", `
300 n3 timed-out 1
301 n3 campaign 2
303 n3 elected 2
304 n1 stepped-down 2
304 n1 following 2
304 n2 following 2
304 n4 following 2
305 n5 following 2
310 ack 2`, `
crash - detected 300 elected 303 announced 305 commit 310 rounds 1 leader n3 term 2
`},
		{"spontaneous between two faults", `
100 crash n1 until 400
250 n2 timed-out 1
250 n2 campaign 2
252 n2 elected 2
253 n3 following 2
253 n4 following 2
253 n5 following 2
410 n1 campaign 3
412 n1 elected 3
413 n2 following 3
413 n3 following 3
413 n4 following 3
414 n5 following 3
600 crash n1`, `
crash 100 detected 250 elected 252 announced 253 commit - rounds 1 leader n2 term 2 until 5000
crash - detected - elected 412 announced 414 commit - rounds 1 leader n1 term 3 until 5000
crash 600 detected - elected - announced - commit - rounds 0 leader - term 0 until 5000
`},
		{"the crashed leader is back and wins", `
100 crash n1 until 120
270 n1 timed-out 1
270 n1 campaign 2
272 n1 elected 2
273 n2 following 2
273 n3 following 2
273 n4 following 2
273 n5 following 2`, `
crash 100 detected 270 elected 272 announced 273 commit - rounds 1 leader n1 term 2 until 5000
`},
		{"a survivor goes down and hears much later", `
100 crash n1
250 n2 timed-out 1
250 n2 campaign 2
252 n2 elected 2
253 n3 following 2
253 down n5 until 900
254 n4 following 2
950 n5 following 2`, `
crash 100 detected 250 elected 252 announced 254 commit - rounds 1 leader n2 term 2 until 5000
`},
		{"a crash before anybody leads again", `
100 crash n1
200 crash n2
250 n3 timed-out 1
250 n3 campaign 2
252 n3 elected 2
253 n4 following 2
253 n5 following 2`, `
crash 100 detected 250 elected 252 announced 253 commit - rounds 1 leader n3 term 2 until 5000
`},
	} {
		got := describe(script(t, 5, settled+c.script).Elections())
		if want := strings.TrimPrefix(c.want, "\n"); got != want {
			t.Errorf("%s:\ngot\n%swant\n%s", c.name, got, want)
		}
	}
}

func TestElectionTimesCountFromTheWindow(t *testing.T) {
	l := script(t, 3, `
900 n1 timed-out 0
900 n1 campaign 1
902 n1 elected 1
903 n2 following 1
904 n3 following 1
1100 crash n1
1250 n2 timed-out 1
1250 n2 campaign 2
1252 n2 elected 2
1253 n3 following 2
1260 ack 2`)
	l.Start = 1000 * ms
	want := "crash 100 detected 250 elected 252 announced 253 commit 260 rounds 1 leader n2 term 2\n"
	if got := describe(l.Elections()); got != want {
		t.Errorf("got %swant %s", got, want)
	}
	p := NewPhases(append(l.Elections(), Election{}))
	if p.Detected.Count != 1 || p.Detected.P50 != int64(150*ms) || p.FirstCommit.Max != int64(160*ms) {
		t.Errorf("%+v", p)
	}
}

// TestDroppedEventsEndObservation: what follows the last recorded event of a replica is not guessed.
func TestDroppedEventsEndObservation(t *testing.T) {
	l := script(t, 5, settled+`
100 crash n1 until 500
250 n2 timed-out 1
400 n2 timed-out 1
2000 crash n3`)
	l.Logs[1].Dropped = 1
	want := "crash 100 detected 250 elected - announced - commit - rounds 0 leader - term 0 until 400\n"
	if got := describe(l.Elections()); got != want {
		t.Errorf("got %swant %s", got, want)
	}
}

func TestUnfinishedFailoversCountInPhases(t *testing.T) {
	at := func(t int64) *int64 { return &t }
	s := NewPhases([]Election{
		{Crash: at(100), FirstCommit: at(110)}, {Crash: at(200), FirstCommit: at(220)}, {Crash: at(300), Until: at(900)},
	}).FirstCommit
	if s.Count != 2 || s.Never != 1 || s.Min != 10 || s.P50 != 20 || s.Max != 600 || s.Mean != 210 || *s.ShortestWait != 600 {
		t.Errorf("%+v", s)
	}
}

func TestEventLogIsBounded(t *testing.T) {
	l := &EventLog{}
	for range MaxEvents/3 + 10 {
		l.Add(make([]smr.Event, 3))
	}
	if len(l.Events) != MaxEvents || l.Dropped != 3*(MaxEvents/3+10)-MaxEvents {
		t.Errorf("%d kept, %d dropped", len(l.Events), l.Dropped)
	}
}

func TestSpread(t *testing.T) {
	v := []int64{10, 9, 8, 7, 6, 5, 4, 3, 2, 1}
	got := SpreadOf(v, nil)
	if want := (Spread{Count: 10, Min: 1, P50: 5, Max: 10, Mean: 5.5}); got != want {
		t.Errorf("%+v, want %+v", got, want)
	}
	if got := SpreadOf(v[:1], nil); got.P50 != 10 || got.P90 != 0 || got.Min != 10 {
		t.Errorf("%+v", got)
	}
	if got := SpreadOf(v, []int64{20, 30}); got.Count != 10 || got.Never != 2 || got.Max != 30 || *got.ShortestWait != 20 {
		t.Errorf("%+v", got)
	}
	if got := SpreadOf(nil, nil); got != (Spread{}) {
		t.Errorf("%+v", got)
	}
}
