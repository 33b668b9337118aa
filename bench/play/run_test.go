package play_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/internal/observe/transcript"
	"github.com/consbench/consbench/bench/play"
	"github.com/consbench/consbench/bench/smr"
)

var protocols = builtin.Protocols()

// faulty is a run with little load, in which a replica crashes, one pauses and a link is cut.
var faulty = []string{
	"-p", "raft,multipaxos,paxos,mencius,epaxos", "--clients", "2", "--size=0B", "--delay", "5ms", "--jitter=2ms", "--warmup", "0s", "-d", "1s",
	"--fault", "crash leader at 200ms for 300ms; cut node 1 <-> node 2 at 600ms for 100ms; pause node 3 at 800ms for 50ms",
}

func run(t *testing.T, args ...string) ([]*play.Trace, string) {
	t.Helper()
	traces, transcript, err := play.Run(t.Context(), args, protocols)
	if err != nil {
		t.Fatal(err)
	}
	return traces, transcript
}

// TestTraceIsTheTranscript writes a transcript anew from the steps.
func TestTraceIsTheTranscript(t *testing.T) {
	if testing.Short() {
		t.Skip("a simulation gives the race detector nothing to find")
	}
	traces, transcript := run(t, faulty...)
	// A page marks lost messages and explains its clock outside the steps.
	transcript = regexp.MustCompile(`(?m)^.* (DROPPED|times count from) .*\n`).ReplaceAllString(transcript, "")
	var lines []string
	for _, trace := range traces {
		for _, step := range trace.Steps {
			who := "--"
			if step.Node != smr.None {
				who = step.Node.String()
			}
			for _, line := range step.Lines {
				lines = append(lines, fmt.Sprintf("%12.3fms  %-4s %s\n", float64(step.At)/1e6, who, line))
			}
		}
	}
	if got := strings.Join(lines, ""); got != transcript {
		have := strings.SplitAfter(transcript, "\n")
		for i := range lines {
			if lines[i] != have[i] {
				t.Fatalf("line %d of the steps is\n%sof the transcript\n%s", i+1, lines[i], have[i])
			}
		}
		t.Fatalf("%d lines, the transcript has %d", len(lines), len(have)-1)
	}
}

// TestMessages follows each message from the step that sends it to the one that takes it.
func TestMessages(t *testing.T) {
	if testing.Short() {
		t.Skip("a simulation gives the race detector nothing to find")
	}
	traces, _ := run(t, faulty...)
	for _, trace := range traces {
		sent, taken := make([]int, len(trace.Messages)), make([]int, len(trace.Messages))
		for i, step := range trace.Steps {
			for _, m := range step.Sent {
				if msg := trace.Messages[m]; msg.Sent != step.At || msg.From != step.Node {
					t.Fatalf("%s: step %d at %v sends %+v", trace.Protocol, i, step.At, msg)
				}
				sent[m]++
			}
			for _, m := range step.Received {
				if msg := trace.Messages[m]; msg.Came != step.At || msg.To != step.Node || msg.Came-msg.Sent < 3e6 {
					t.Fatalf("%s: step %d at %v takes %+v", trace.Protocol, i, step.At, msg)
				}
				taken[m]++
			}
		}
		lost := 0
		for m, msg := range trace.Messages {
			if msg.Lost != 0 {
				lost++
			}
			if msg.Lost != 0 && (msg.Came != 0 || msg.Why != "cut" && msg.Why != "down") || msg.Lost == 0 && msg.Came == 0 && msg.Sent < trace.To {
				t.Errorf("%s: it neither came nor was lost, or both: %+v", trace.Protocol, msg)
			}
			if msg.Came != 0 && taken[m] != 1 {
				t.Errorf("%s: %d steps take %+v", trace.Protocol, taken[m], msg)
			}
			if sent[m] != 1 {
				t.Errorf("%s: %d steps send %+v", trace.Protocol, sent[m], msg)
			}
		}
		if lost == 0 || lost > len(trace.Messages)/2 {
			t.Errorf("%s: %d of %d messages were lost", trace.Protocol, lost, len(trace.Messages))
		}
	}
}

// TestReplicas holds what is shown of replicas to what must be so: the log up to the commit
// index is the same everywhere.
func TestReplicas(t *testing.T) {
	if testing.Short() {
		t.Skip("a simulation gives the race detector nothing to find")
	}
	traces, _ := run(t, faulty...)
	for _, trace := range traces {
		if trace.Layout == play.Instances { // See TestInstances.
			continue
		}
		chosen := map[uint64]string{}
		elected, crashed := false, false
		for _, step := range trace.Steps {
			if step.After == nil {
				continue
			}
			elected = elected || step.After.Role == "leader"
			crashed = crashed || !step.After.Up
			for i, slot := range step.After.Log {
				index := step.After.First + uint64(i)
				if index > step.After.Commit {
					break
				}
				if chosen[index] == "" {
					chosen[index] = slot.Value
				}
				if slot.Value != chosen[index] {
					t.Fatalf("%s: at %v, n%d shows %q as entry %d, others have %q", trace.Protocol, step.At, step.Node, slot.Value, index, chosen[index])
				}
			}
		}
		if !crashed || elected == trace.Leaderless || trace.Verdict != "CORRECT" || len(chosen) < 20 {
			t.Errorf("%s: crashed %v, elected %v, %s, %d entries", trace.Protocol, crashed, elected, trace.Verdict, len(chosen))
		}
		kinds := []string{}
		for _, f := range trace.Faults {
			kinds = append(kinds, f.Kind)
		}
		if !slices.Equal(kinds, []string{"crash", "cut", "pause"}) || len(trace.Faults[1].Links) != 2 {
			t.Errorf("%s: faults %+v", trace.Protocol, trace.Faults)
		}
	}
}

func TestArguments(t *testing.T) {
	for args, want := range map[string]string{
		"--nodez 5":          "did you mean --nodes?",
		"--nodes":            "--nodes needs a value, such as --nodes 5",
		"crash leader":       "a value that contains spaces must be quoted",
		"--network inproc":   "only a single simulated run",
		"--fault=crash":      "fault",
		"-p zab":             "zab",
		"-":                  "unknown flag -",
		"--repeat 3 -d 10ms": "only a single simulated run",
	} {
		_, _, err := play.Run(t.Context(), strings.Fields(args), protocols)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, not %q", args, err, want)
		}
	}
}

// TestRules finds rules that no run follows: their words are not those of the transcript.
func TestRules(t *testing.T) {
	if testing.Short() {
		t.Skip("a simulation gives the race detector nothing to find")
	}
	told := map[string]map[string]bool{}
	for _, args := range [][]string{
		faulty,
		{"-p=raft,multipaxos", "--cold-start", "--pre-vote=false", "-n=4", "--seed=44", "--election-timeout=150ms-160ms", "--delay=5ms", "--propose=red at 400ms; blue to node 2 at 410ms; green to node 1 at 410ms", "-d=1s"},
		{"-p=raft", "--fault=partition leader at 100ms for 400ms", "-d=600ms", "--clients=2", "--warmup=0s", "--delay=5ms"},
		{"-p=raft", "--fault=crash follower at 50ms for 100ms; cut leader -> follower at 250ms for 30ms", "-d=400ms", "--clients=2", "--warmup=0s", "--delay=5ms"},
		{"-p=raft,multipaxos", "--read-ratio=90%", "--read-mode=follower", "--fault=crash leader at 50ms for 10ms", "-d=150ms", "--clients=6", "--warmup=0s", "--delay=5ms"},
		{"-p=raft", "--fault=transfer to node 2 at 10ms; remove node 1 at 60ms", "-d=150ms", "--clients=1", "--warmup=0s", "--delay=5ms"},
		{"-p=multipaxos", "--alpha=2", "--fault=transfer to follower at 10ms; remove follower at 60ms", "-d=200ms", "--clients=1", "--warmup=0s", "--delay=5ms"},
		append(slices.Clone(contended), "-p=mencius,epaxos"),
		{"-p=paxos", "--proposers=all", "--seed=4", "--clients=3", "--batch=1", "--delay=5ms", "--jitter=2ms", "--warmup=0s", "-d=300ms"},
	} {
		traces, _ := run(t, args...)
		for _, trace := range traces {
			if told[trace.Protocol] == nil {
				told[trace.Protocol] = map[string]bool{}
			}
			for _, step := range trace.Steps {
				for _, r := range step.Rules {
					told[trace.Protocol][r.Text] = true
				}
			}
		}
	}
	for _, p := range protocols {
		printer := transcript.Printer{Protocol: &p}
		for _, kind := range []transcript.Kind{transcript.LeftBehind, transcript.Installed} { // of logs that are too long for a test
			for _, r := range p.Rules {
				if r.Holds(printer.Sentence(transcript.Event{Kind: kind})) {
					told[p.Name][r.Text] = true
				}
			}
		}
		for _, r := range p.Rules {
			if !told[p.Name][r.Text] {
				t.Errorf("%s: no step follows %q: %s", p.Name, r.When, r.Text)
			}
		}
	}
}

// TestPromises: an acceptor of Paxos has a promise in each slot, also where it has accepted nothing.
func TestPromises(t *testing.T) {
	traces, _ := run(t, "-p=paxos", "--cold-start", "--delay=5ms", "--propose=red to node 1 at 10ms; blue to node 2 at 12ms", "-d=100ms")
	empty := 0
	for _, step := range traces[0].Steps {
		if step.After == nil {
			continue
		}
		for _, slot := range step.After.Log {
			if slot.Promise != "" && slot.Value == "" {
				empty++
			}
			if slot.Value != "" && slot.Promise < slot.Ballot {
				t.Errorf("at %v, n%d has accepted %s %s and promised %s", step.At, step.Node, slot.Ballot, slot.Value, slot.Promise)
			}
		}
	}
	if empty == 0 {
		t.Error("no promise is shown before a value is accepted")
	}
}

func TestTraceShowsWhoIsAMember(t *testing.T) {
	traces, _ := run(t, "--clients", "1", "--delay", "5ms", "--warmup", "0s", "-d", "200ms", "--fault", "add node 4 at 10ms")
	var standings []string
	entries := false
	for _, step := range traces[0].Steps {
		if step.Node == 4 && step.After != nil {
			standings = append(standings, step.After.Member)
			entries = entries || slices.ContainsFunc(step.After.Log, func(s play.Slot) bool { return s.Value == "members" })
		}
	}
	if got, want := slices.Compact(standings), []string{"not a member", "learner", ""}; !slices.Equal(got, want) || !entries {
		t.Errorf("n4 is shown as %q, want %q; its log shows a membership entry: %v", got, want, entries)
	}
}
