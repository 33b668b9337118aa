package diagram_test

import (
	"encoding/xml"
	"io"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/play"
	"github.com/consbench/consbench/bench/play/diagram"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/raft"
)

// small is an election by hand: n1 asks, n2 votes, n3 crashes before it hears.
func small(value string) *play.Trace {
	up := func(role, ballot string, term uint64, more func(*play.Replica)) *play.Replica {
		r := &play.Replica{Up: true, Role: role, Ballot: ballot, Term: term, First: 1}
		if more != nil {
			more(r)
		}
		return r
	}
	const ms = smr.Time(1e6)
	return &play.Trace{
		Protocol: "raft", Terms: true, Replicas: 3, To: 200 * ms,
		Faults: []play.Condition{{Text: "crash n3", From: 152 * ms, To: 200 * ms}},
		Steps: []play.Step{
			{At: 0, Node: 1, After: up("follower", "0", 0, nil)}, {At: 0, Node: 2, After: up("follower", "0", 0, nil)}, {At: 0, Node: 3, After: up("follower", "0", 0, nil)},
			{At: 150 * ms, Node: 1, Sent: []int{0, 1}, After: up("candidate", "1", 1, nil)},
			{At: 152 * ms},
			{At: 152 * ms, Node: 3, After: &play.Replica{Role: "follower", Ballot: "0", First: 1}},
			{At: 155 * ms, Node: 2, Received: []int{0}, Sent: []int{2}, After: up("follower", "1", 1, func(r *play.Replica) { r.Vote = 1 })},
			{At: 160 * ms, Node: 1, Received: []int{2}, After: up("leader", "1", 1, func(r *play.Replica) { r.Log = []play.Slot{{Ballot: "1", Value: value}} })},
		},
		Messages: []play.Message{
			{From: 1, To: 2, Sent: 150 * ms, Came: 155 * ms, Kind: "election", Name: "vote? term 1"},
			{From: 1, To: 3, Sent: 150 * ms, Lost: 155 * ms, Kind: "election", Name: "vote? term 1"},
			{From: 2, To: 1, Sent: 155 * ms, Came: 160 * ms, Kind: "election", Name: "vote: yes"},
		},
	}
}

func TestText(t *testing.T) {
	const want = `    ms  n1                      n2                      n3
        |  ... 150ms            |                       |
 150.0  |---------------- vote? term 1 ----------------x|
        o campaigns in term 1   |                       |
 152.0  |  crash n3             |                       |
        |                       |                       o crashes
 155.0  |---- vote? term 1 ---->o votes for n1          :
 160.0  |<----- vote: yes ------|                       :
        o leads in term 1,      |                       :
        | appends red           |                       :
`
	if got := diagram.New(small("red"), diagram.Options{}).Text(diagram.Terminal{}); got != want {
		t.Errorf("it is\n%s\nwant\n%s", got, want)
	}
}

func TestMermaid(t *testing.T) {
	const want = `sequenceDiagram
    participant n1
    participant n2
    participant n3
    Note over n1,n3: ... 150ms
    Note over n1: campaigns in term 1
    n1-xn3: vote? term 1
    Note over n1,n3: crash n3
    Note over n3: crashes
    n1->>n2: vote? term 1
    Note over n2: votes for n1
    n2->>n1: vote: yes
    Note over n1: leads in term 1, appends the #101;nd#59; #35;1
`
	if got := diagram.New(small("the end; #1"), diagram.Options{}).Mermaid(); got != want {
		t.Errorf("it is\n%s\nwant\n%s", got, want)
	}
}

// TestFaults checks that the start and the end of every fault of a real run are drawn exactly once.
func TestFaults(t *testing.T) {
	traces, _, err := play.Run(t.Context(), []string{"--cold-start", "--propose=red at 300ms", "--duration=400ms",
		"--fault=crash node 1 at 0s for 50ms; pause node 2 at 0s for 50ms; clock jump 1s node 3 at 50ms; isolate node 1 at 350ms"}, []smr.Protocol{raft.Protocol})
	if err != nil {
		t.Fatal(err)
	}
	trace := traces[0]
	if len(trace.Faults) != 4 {
		t.Fatalf("faults: %+v", trace.Faults)
	}
	text := diagram.New(trace, diagram.Options{}).Mermaid()
	for i, f := range trace.Faults {
		wantEnds := 0
		if i < 2 {
			wantEnds = 1
		}
		if starts, ends := strings.Count(text, ": "+f.Text+"\n"), strings.Count(text, ": "+f.Text+" ends\n"); starts != 1 || ends != wantEnds {
			t.Errorf("%s starts %d times and ends %d times in\n%s", f.Text, starts, ends, text)
		}
	}

	// The traces of consbench check have no step where a fault ends.
	trace = small("red")
	trace.Faults[0].To = 158e6
	if text := diagram.New(trace, diagram.Options{}).Mermaid(); !strings.Contains(text, "crash n3 until 158.0 ms") {
		t.Errorf("the end of the fault is missing in\n%s", text)
	}
}

// element is what a drawing for a page is made of.
var element = regexp.MustCompile(`^(svg|g|path|line|circle|text|title)$`)

// points checks that svg is well-formed, has no styles or scripts and points at what the
// trace holds, and returns the steps that it points at.
func points(t *testing.T, svg string, trace *play.Trace) (steps []int) {
	t.Helper()
	for d := xml.NewDecoder(strings.NewReader(svg)); ; {
		token, err := d.Token()
		if err == io.EOF {
			return steps
		}
		if err != nil {
			t.Fatalf("%v in %s", err, svg)
		}
		e, ok := token.(xml.StartElement)
		if !ok {
			continue
		}
		if !element.MatchString(e.Name.Local) {
			t.Errorf("there is a %s", e.Name.Local)
		}
		for _, a := range e.Attr {
			i, _ := strconv.Atoi(a.Value)
			switch name := a.Name.Local; {
			case name == "style" || strings.HasPrefix(name, "on"):
				t.Errorf("%s has %s", e.Name.Local, name)
			case name == "data-step" && (i < 0 || i >= len(trace.Steps)), name == "data-message" && (i < 0 || i >= len(trace.Messages)):
				t.Errorf("%s points at %d", name, i)
			case name == "data-step":
				steps = append(steps, i)
			}
		}
	}
}

// TestNames: what users call their values stays text.
func TestNames(t *testing.T) {
	evil := small("<script>\x1b[2J&\"\n")
	svg := diagram.New(evil, diagram.Options{}).SVG(false)
	if points(t, svg, evil); !strings.Contains(svg, "&lt;script&gt;") {
		t.Errorf("the value is missing: %s", svg)
	}
	if text := diagram.New(evil, diagram.Options{}).Text(diagram.Terminal{Unicode: true}); strings.Contains(text, "\x1b") || strings.Count(text, "\n") > 14 {
		t.Errorf("%q", text)
	}
}
