package smrtest

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"github.com/consbench/consbench/bench/smr"
)

var commands = map[string]func(*script, *testing.T, *datadriven.TestData){
	"new":         (*script).create,
	"elect":       (*script).elect,
	"propose":     (*script).propose,
	"fill":        (*script).fill,
	"persist":     (*script).persist,
	"deliver":     (*script).deliver,
	"drop":        (*script).deliver,
	"tick":        func(s *script, t *testing.T, d *datadriven.TestData) { s.w.Tick(s.replica(t, d)) },
	"settle":      (*script).settle,
	"advance":     (*script).advance,
	"run":         (*script).advance,
	"crash":       (*script).crash,
	"restart":     func(s *script, t *testing.T, d *datadriven.TestData) { s.w.Restart(s.replica(t, d)) },
	"snapshot":    func(s *script, t *testing.T, d *datadriven.TestData) { s.w.Snapshot(s.replica(t, d)) },
	"partition":   (*script).partition,
	"cut":         (*script).cut,
	"heal":        func(s *script, _ *testing.T, _ *datadriven.TestData) { s.w.Heal() },
	"hold":        (*script).hold,
	"release":     (*script).release,
	"wipe":        func(s *script, t *testing.T, d *datadriven.TestData) { s.w.Wipe(s.replica(t, d)) },
	"pause":       func(s *script, t *testing.T, d *datadriven.TestData) { s.w.Pause(s.replica(t, d)) },
	"resume":      func(s *script, t *testing.T, d *datadriven.TestData) { s.w.Resume(s.replica(t, d)) },
	"read":        func(s *script, t *testing.T, d *datadriven.TestData) { s.w.RequestRead(s.replica(t, d)) },
	"reconfigure": (*script).reconfigure,
	"transfer":    (*script).transfer,
	"members":     (*script).members,
	"messages":    (*script).messages,
	"status":      (*script).status,
	"log":         (*script).log,
	"agree":       (*script).agree,
}

// id reads a replica's ID and returns its position.
func (s *script) id(t *testing.T, d *datadriven.TestData, text string) int {
	id, err := strconv.Atoi(text)
	if err != nil || id < 1 || id > s.w.Nodes() {
		d.Fatalf(t, "%q is not a replica ID", text)
	}
	return id - 1
}

// replica is the position of the replica that the first argument names.
func (s *script) replica(t *testing.T, d *datadriven.TestData) int {
	if len(d.CmdArgs) == 0 {
		d.Fatalf(t, "%s needs a replica ID", d.Cmd)
	}
	return s.id(t, d, d.CmdArgs[0].Key)
}

// link is the pair of positions that the first argument names.
func (s *script) link(t *testing.T, d *datadriven.TestData) (from, to int) {
	if len(d.CmdArgs) > 0 {
		if a, b, ok := strings.Cut(d.CmdArgs[0].Key, "->"); ok {
			return s.id(t, d, a), s.id(t, d, b)
		}
	}
	d.Fatalf(t, "%s needs a link such as 1->2", d.Cmd)
	return 0, 0
}

func (s *script) elect(t *testing.T, d *datadriven.TestData) {
	i := s.replica(t, d)
	quiet := s.quiet
	s.quiet = true
	defer func() { s.quiet = quiet }()
	serves := func() bool {
		r := s.w.replicas[i]
		return !s.protocol.Routing().HasLeader() || r.status.Role == smr.Leader && r.status.Commit >= s.w.judge.Before(r.status.Term)
	}
	for n := 0; !serves() && s.w.err == nil; n++ {
		if n == 50 {
			d.Fatalf(t, "replica %d was not elected", i+1)
		}
		s.w.Tick(i)
		s.w.Settle(false, false)
	}
	s.w.Settle(false, false)
	s.printf("n%d may propose\n", i+1)
}

func (s *script) propose(t *testing.T, d *datadriven.TestData) {
	i := s.replica(t, d)
	for _, arg := range d.CmdArgs[1:] {
		if tag, err := s.w.replicas[i].offer([]byte(arg.String())); err != nil {
			s.printf("%v\n", err)
		} else {
			s.say("n%d takes %s as proposal %d", i+1, arg.String(), tag)
		}
	}
	s.w.replicas[i].input()
}

func (s *script) fill(t *testing.T, d *datadriven.TestData) {
	i, n, size, refused := s.replica(t, d), 100, 64, 0
	d.MaybeScanArgs(t, "n", &n)
	d.MaybeScanArgs(t, "size", &size)
	quiet := s.quiet
	s.quiet = true
	for range n {
		if _, err := s.w.Propose(i, size); err != nil {
			refused++
		}
		s.w.Settle(false, false)
	}
	s.quiet = quiet
	if refused > 0 {
		s.printf("%d refused\n", refused)
	}
}

func (s *script) persist(t *testing.T, d *datadriven.TestData) {
	for i := range s.w.replicas {
		if len(d.CmdArgs) == 0 || s.replica(t, d) == i {
			s.w.Persist(i)
		}
	}
}

// pick returns the messages in flight that the arguments select, and whether "keep" is among them.
func (s *script) pick(t *testing.T, d *datadriven.TestData) (chosen []*Held, keep bool) {
	from, to := s.link(t, d)
	only := 0
	for _, arg := range d.CmdArgs[1:] {
		if arg.Key == "keep" {
			keep = true
		} else if k, err := strconv.Atoi(arg.Key); err == nil && k > 0 {
			only = k
		} else if arg.Key != "optional" {
			d.Fatalf(t, "%q is not \"keep\", \"optional\" or a message number", arg.Key)
		}
	}
	k := 0
	for _, h := range s.w.held {
		if int(h.From) == from+1 && int(h.To) == to+1 {
			if k++; only == 0 || only == k {
				chosen = append(chosen, h)
			}
		}
	}
	if len(chosen) == 0 && !d.HasArg("optional") {
		s.printf("nothing under way\n")
	}
	return chosen, keep
}

// hold sets messages aside, so that no command delivers them until they are released.
func (s *script) hold(t *testing.T, d *datadriven.TestData) {
	chosen, _ := s.pick(t, d)
	s.aside = append(s.aside, chosen...)
	s.w.held = slices.DeleteFunc(s.w.held, func(h *Held) bool { return slices.Contains(chosen, h) })
}

// release puts all messages that were set aside back in flight.
func (s *script) release(t *testing.T, d *datadriven.TestData) {
	if len(d.CmdArgs) > 0 || len(s.aside) == 0 {
		d.Fatalf(t, "release takes no arguments and needs an earlier hold")
	}
	s.w.held, s.aside = append(s.w.held, s.aside...), nil
}

// deliver implements the commands deliver and drop.
func (s *script) deliver(t *testing.T, d *datadriven.TestData) {
	chosen, keep := s.pick(t, d)
	for _, c := range chosen {
		if k := slices.Index(s.w.held, c); d.Cmd == "drop" {
			s.w.Drop(k)
		} else {
			s.w.Deliver(k, keep)
		}
	}
}

func (s *script) settle(t *testing.T, d *datadriven.TestData) {
	if !s.w.Settle(d.HasArg("twice"), d.HasArg("reverse")) && s.w.err == nil {
		d.Fatalf(t, "the replicas never stop sending messages or writing records")
	}
}

// advance implements the commands advance and run.
func (s *script) advance(t *testing.T, d *datadriven.TestData) {
	if len(d.CmdArgs) != 1 {
		d.Fatalf(t, "%s needs a duration such as 10ms", d.Cmd)
	}
	span, err := time.ParseDuration(d.CmdArgs[0].Key)
	if err != nil {
		d.Fatalf(t, "%v", err)
	}
	if !s.w.Advance(smr.Time(span), d.Cmd == "run") && s.w.err == nil {
		d.Fatalf(t, "the replicas never stop sending messages or writing records")
	}
}

func (s *script) crash(t *testing.T, d *datadriven.TestData) {
	keep := 0
	d.MaybeScanArgs(t, "keep", &keep)
	s.w.Crash(s.replica(t, d), keep)
}

func (s *script) partition(t *testing.T, d *datadriven.TestData) {
	side := make(map[int]int)
	for k, arg := range d.CmdArgs {
		for _, id := range strings.Split(strings.Trim(arg.Key, "{}"), ",") {
			side[s.id(t, d, id)] = k
		}
	}
	for i := range s.w.replicas {
		for j := range s.w.replicas {
			s.w.Cut(i, j, side[i] != side[j])
		}
	}
}

func (s *script) cut(t *testing.T, d *datadriven.TestData) {
	from, to := s.link(t, d)
	s.w.Cut(from, to, true)
}

func (s *script) messages(_ *testing.T, _ *datadriven.TestData) {
	for _, h := range s.w.held {
		s.printf("%s\n", s.describeMessage(h))
	}
	if len(s.w.held) == 0 {
		s.printf("none\n")
	}
}

func (s *script) status(_ *testing.T, _ *datadriven.TestData) {
	for i, r := range s.w.replicas {
		st := &r.status
		if !r.up {
			s.printf("n%d down\n", i+1)
			continue
		}
		s.printf("n%d %v term=%d leader=%v log=[%d,%d] commit=%d durable=%d\n", i+1, st.Role, st.Term, st.Leader, st.First, st.Last, st.Commit, st.Durable)
	}
}

// log prints the values that each replica has applied, except no-ops and memberships.
func (s *script) log(_ *testing.T, _ *datadriven.TestData) {
	for i, r := range s.w.replicas {
		s.printf("n%d:", i+1)
		if !r.up {
			s.printf(" down")
		} else if len(r.state.values) > 0 {
			s.printf(" %s", strings.Join(r.state.values, " "))
		}
		s.printf("\n")
	}
}

// agree prints how many values all running members have applied.
func (s *script) agree(t *testing.T, d *datadriven.TestData) {
	values, names := 0, ""
	for i, r := range s.w.replicas {
		if !r.up || !s.w.members.Contains(r.config.ID) {
			continue
		}
		if r.applied != s.w.Chosen() {
			d.Fatalf(t, "replica %d has applied only %d of %d entries", i+1, r.applied, s.w.Chosen())
		}
		values, names = len(r.state.values), names+fmt.Sprintf("n%d ", i+1)
	}
	if err := s.w.compareStates(); err != nil {
		d.Fatalf(t, "%v", err)
	}
	s.printf("%sagree on %d values\n", names, values)
}
