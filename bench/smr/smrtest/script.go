package smrtest

import (
	"embed"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"github.com/consbench/consbench/bench/smr"
)

// Script runs the data-driven test script at path. Commands identify replicas by ID:
//
//	new n=3 [seed=1 pre-vote=false check-quorum=false retain=0 ... quiet]
//	                          create the cluster; must be the first command
//	new n=5 spares=2 [alpha=4 read-mode=lease]
//	                          the last 2 of 5 replicas are not members yet; spares=0
//	                          also allows membership changes
//	new n=3 keys              x=1 writes the key x and x? reads it; otherwise all
//	                          entries conflict (see smr.PartialOrder)
//	elect 1                   make the replica the leader, without a transcript
//	propose 1 x=1 y=2         propose one entry per argument
//	fill 1 n=100 size=64      propose many unnamed entries
//	persist [2]               make the writes of one or all replicas durable
//	deliver 1->2 [k] [keep]   deliver the messages in flight, or only the k-th;
//	                          with keep, a copy stays in flight
//	drop 1->2 [k]             discard the messages in flight, or only the k-th
//	hold 1->2 [k]             set the messages in flight aside, or only the k-th
//	release                   put all messages that were set aside back in flight
//	tick 2                    advance the clock to this replica's deadline and tick it
//	settle [twice] [reverse]  deliver and persist until nothing is pending
//	advance 10ms              advance the clock and tick replicas; messages wait
//	run 10ms                  like advance, but settle after every tick
//	crash 3 [keep=1]          crash a replica; keep unsynced records survive
//	restart 3                 restart a crashed replica
//	wipe 3                    erase the log of a crashed replica
//	pause 3, resume 3         suspend a replica; its messages wait for it
//	read 2                    request a read index; the result is printed when it comes
//	reconfigure 1 voters=(1,2,4) [learners=(5)]
//	                          ask a replica to change the membership
//	transfer 1->2             ask a replica to hand over its leadership
//	snapshot 2                take a snapshot
//	partition {1} {2,3}       cut all links between the groups
//	cut 1->2                  cut one link in one direction
//	heal                      restore all links
//	messages                  print the messages in flight
//	status                    print the status of each replica
//	members                   print the membership that each replica reports
//	log                       print the values that each replica has applied
//	agree                     check that all running members applied every value
//
// If there is no such message, deliver, drop and hold print "nothing under way", unless they have the
// argument "optional". A failure shows the comment at the start of the script, so state its purpose there.
//
// With quiet, only the last five commands, errors and read results print details, so that one
// script can serve every protocol.
func Script(t *testing.T, p smr.Protocol, path string, opts ...Option) {
	t.Helper()
	s := &script{settings: settingsOf(p, opts)}
	defer s.explainFailure(t, path)
	datadriven.RunTest(t, path, s.run)
}

type script struct {
	settings
	w     *World
	quiet bool
	out   strings.Builder
	aside []*Held  // see the command hold
	steps []string // the commands so far, with their arguments
}

// hints has one paragraph for each command, which starts with the command's name in quotes.
//
//go:embed hints.txt
var hints string

// explainFailure logs the opening comment of a failed script, its steps, the state of the replicas
// and the hint for the last step. A violated invariant has its own explanation and needs no hint.
func (s *script) explainFailure(t *testing.T, path string) {
	if !t.Failed() || s.w == nil {
		return
	}
	text, _ := os.ReadFile(path) // The script has just been read.
	purpose := regexp.MustCompile(`^(#.*\n)*`).Find(text)
	t.Logf("\n%sThe last of these steps failed:\n  %s\nThe replicas are now in this state:%v", purpose, strings.Join(s.steps, "\n  "), s.w)
	if command, _, _ := strings.Cut(s.steps[len(s.steps)-1], " "); s.w.err == nil {
		t.Log(regexp.MustCompile(`(?m)^"` + regexp.QuoteMeta(command) + `"(.+\n)+`).FindString(hints))
	}
}

// run executes one command.
func (s *script) run(t *testing.T, d *datadriven.TestData) string {
	s.out.Reset()
	s.steps = append(s.steps, d.Cmd+" "+strings.Trim(fmt.Sprint(d.CmdArgs), "[]"))
	if s.w == nil && d.Cmd != "new" {
		d.Fatalf(t, "a script must start with the command \"new\"")
	}
	command, ok := commands[d.Cmd]
	if !ok {
		d.Fatalf(t, "unknown command %s", d.Cmd)
	}
	command(s, t, d)
	s.w.flush()
	if s.w.err != nil {
		d.Fatalf(t, "%v\n%s", s.w.err, s.out.String())
	}
	if s.out.Len() == 0 {
		return "ok\n"
	}
	return s.out.String()
}

func (s *script) printf(format string, args ...any) { fmt.Fprintf(&s.out, format, args...) }

// say prints a line of transcript.
func (s *script) say(format string, args ...any) {
	if !s.quiet {
		s.printf(format+"\n", args...)
	}
}

func (s *script) create(t *testing.T, d *datadriven.TestData) {
	o := Options{Seed: 1, Nodes: 3, Config: DefaultConfig(), Manual: true, script: s}
	c := &o.Config
	d.MaybeScanArgs(t, "n", &o.Nodes)
	d.MaybeScanArgs(t, "seed", &o.Seed)
	d.MaybeScanArgs(t, "pre-vote", &c.PreVote)
	d.MaybeScanArgs(t, "check-quorum", &c.CheckQuorum)
	d.MaybeScanArgs(t, "retain", &c.Retain)
	d.MaybeScanArgs(t, "inflight", &c.Inflight)
	d.MaybeScanArgs(t, "max-frame", &c.MaxFrame)
	d.MaybeScanArgs(t, "q1", &c.Q1)
	d.MaybeScanArgs(t, "q2", &c.Q2)
	d.MaybeScanArgs(t, "alpha", &c.Alpha)
	d.MaybeScanArgs(t, "read-mode", (*string)(&c.ReadMode))
	c.Reconfigures = d.MaybeScanArgs(t, "spares", &c.Spares)
	s.quiet, s.aside = d.HasArg("quiet"), nil
	if d.HasArg("keys") {
		c.Accesses = namedAccesses
	}
	s.w = nil // The replicas may have output before NewWorld returns.
	w, err := NewWorld(s.protocol, o)
	if err != nil {
		d.Fatalf(t, "%v", err)
	}
	s.w = w
}

var pathNames = [...]string{smr.OnlyPath: "", smr.FastPath: " on the fast path", smr.SlowPath: " on the slow path"}

var syncNames = [...]string{"no one", "entries", "a vote", "a candidacy"}

// transcribe prints the output of a core. Users keep this text in their own scripts, so its format must
// stay stable.
func (s *script) transcribe(at smr.NodeID, rd *smr.Ready) {
	if len(rd.Records) > 0 {
		what := "records"
		if len(rd.Records) == 1 {
			what = "record"
		}
		if rd.Baseline {
			what = "of a baseline"
		}
		s.say("%v writes %d %s for %s", at, len(rd.Records), what, syncNames[rd.Sync])
	}
	for _, e := range rd.Events {
		if e.Node != smr.None && e.Node != at {
			s.say("%v %v %v in term %d", at, e.Type, e.Node, e.Term)
		} else {
			s.say("%v %v in term %d", at, e.Type, e.Term)
		}
	}
	for _, f := range rd.Frames {
		text := s.describeMessage(&Held{From: at, To: f.To, Kind: f.Kind, Frame: slices.Concat(f.Head, f.Body)})
		if s.w != nil && s.w.link(int(at-1), int(f.To-1)).cut {
			text += " (cut)"
		}
		s.say("%s", text)
	}
	for _, tag := range rd.Lost {
		s.say("%v loses its proposal %d", at, tag)
	}
	for _, d := range rd.Decided {
		s.say("%v decides its proposal %d%s", at, d.Tag, pathNames[d.Path])
	}
	for i := range rd.Committed {
		s.committed(at, &rd.Committed[i])
	}
	for _, result := range rd.Reads {
		switch {
		case result.Refused:
			s.printf("%v refuses read %d\n", at, result.Tag)
		case s.quiet: // Indexes differ between protocols.
			s.printf("%v grants read %d\n", at, result.Tag)
		default:
			s.printf("%v grants read %d at index %d\n", at, result.Tag, result.Index)
		}
	}
}

// committed prints an entry, and records its value for the commands log and agree.
func (s *script) committed(at smr.NodeID, e *smr.Entry) {
	if e.Membership {
		m, _ := smr.ParseMembership(e.Data, smr.MaxNodes) // The judge reports an invalid one.
		s.say("%v commits %d: %v", at, e.Index, m)
		return
	}
	value := string(e.Data)
	switch {
	case len(e.Data) == 0:
		value = "no-op"
	case e.Data[0] < ' ':
		value = fmt.Sprintf("%d bytes", len(e.Data))
	}
	if state := &s.w.replicas[at-1].state; len(e.Data) > 0 {
		state.values = append(state.values, value)
	}
	if e.Instance != 0 {
		s.say("%v executes %s: %s", at, e.Instance.Name(s.w.replicas[0].config.Peers), value)
	} else {
		s.say("%v commits %d: %s", at, e.Index, value)
	}
}

// describeMessage formats a message or a snapshot in flight.
func (s *script) describeMessage(h *Held) string {
	if h.snap != nil {
		return fmt.Sprintf("%d->%d snapshot at %d", h.From, h.To, h.snap.index)
	}
	text := fmt.Sprintf("%d->%d %v, %d bytes", h.From, h.To, h.Kind, len(h.Frame))
	if s.describeFn != nil {
		text += ": " + s.describeFn(h.Frame)
	}
	return text
}

//go:generate go test . -run Scripts -rewrite

//go:embed testdata
var embedded embed.FS

// scriptDir returns the directory of the shared scripts. It is in the source tree, so that
// -rewrite can update them. A test built with -trimpath cannot find its sources and uses a
// temporary copy.
func scriptDir(t *testing.T) string {
	_, file, _, _ := runtime.Caller(0)
	dir := filepath.Dir(file)
	if _, err := os.Stat(file); err != nil {
		dir = t.TempDir()
		if err := os.CopyFS(dir, embedded); err != nil {
			t.Fatal(err)
		}
	}
	return filepath.Join(dir, "testdata")
}

// runScripts runs the shared scripts that apply to the protocol, and the protocol's own.
func (s *settings) runScripts(t *testing.T, opts []Option) {
	shared := scriptDir(t)
	dirs := []string{filepath.Join(shared, "any"), filepath.Join(shared, s.protocol.Name)}
	if s.allowed&smr.LeaderCrashes != 0 {
		dirs = append(dirs, filepath.Join(shared, "failover"))
		if s.protocol.Routing().HasLeader() {
			dirs = append(dirs, filepath.Join(shared, "leader"))
		}
	}
	if s.allowed&smr.LeaderCrashes != 0 && !hidesOperations(s.protocol) { // Members reports that skip.
		if s.protocol.Changes != smr.NoChanges {
			dirs = append(dirs, filepath.Join(shared, "members"))
		}
		if s.protocol.Transfers {
			dirs = append(dirs, filepath.Join(shared, "transfer"))
		}
	}
	for _, dir := range append(dirs, s.scripts...) {
		// A directory is missing if there are no such scripts.
		filepath.WalkDir(dir, func(path string, e fs.DirEntry, err error) error {
			if err == nil && !e.IsDir() && filepath.Ext(path) == ".txt" {
				name := filepath.Base(dir) + "/" + strings.TrimSuffix(e.Name(), ".txt")
				t.Run(name, func(t *testing.T) { Script(t, s.protocol, path, opts...) })
			}
			return err
		})
	}
}
