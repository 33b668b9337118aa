package remote

import (
	"bytes"
	"errors"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/cluster/remote/control"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/internal/node/client"
	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/smr"
)

var someGroups = command.Groups{Count: 3, Active: 2, Loops: 1}

func groupsReport() *report {
	r := fullReport()
	r.groups = groupsPart{leads: 2, ofEvent: []uint16{0, 2}, progress: []groupProgress{{0, 9, 5, 5}, {1, 9, 7, 7}, {2, 1, 1, 1}}}
	return r
}

func TestReportWithGroups(t *testing.T) {
	var got report
	want := groupsReport()
	if err := got.read(want.append(nil)); err != nil || !reflect.DeepEqual(got.groups, want.groups) || got.view().Leads != 2 {
		t.Errorf("got %+v and %v, want %+v", got.groups, err, want.groups)
	}
	if plain := fullReport().append(nil); got.read(plain) != nil || !bytes.Equal(got.append(nil), plain) {
		t.Errorf("a report without groups gave %+v", got.groups)
	}
}

// TestRecoveryIsCheckedInEachGroup checks that the new entries of one group do not hide a loss in another.
func TestRecoveryIsCheckedInEachGroup(t *testing.T) {
	m, r := &member{groups: make([]memberGroup, 3), fresh: true}, groupsReport()
	if err := m.recordGroups(r); err != nil || !slices.Equal(m.groups[2].events.Events, r.events[1:]) {
		t.Fatalf("%v: %+v", err, m.groups)
	}
	m.fresh, r.groups.progress[0].Last, r.groups.progress[1].Last = true, 100, 6
	if err := m.recordGroups(r); err == nil || !strings.HasPrefix(err.Error(), "group 2: recovered entries up to 6, but entries up to 7") {
		t.Errorf("a lost entry: %v", err)
	}
	for name, damage := range map[string]func(*groupsPart){
		"a missing group":              func(g *groupsPart) { g.progress = g.progress[1:] },
		"progress of an unknown group": func(g *groupsPart) { g.progress[0].Group = 3 },
		"an event of an unknown group": func(g *groupsPart) { g.ofEvent[0] = 3 },
		"an event without a group":     func(g *groupsPart) { g.ofEvent = nil },
	} {
		m.fresh, r = true, groupsReport()
		damage(&r.groups)
		if err := m.recordGroups(r); !errors.Is(err, control.ErrMessage) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestCommandsMustFitTheirGroup(t *testing.T) {
	o := replica.Options{Core: smr.Config{MaxFrame: 64 << 10, Inflight: 16 << 10}, Sessions: 4, Keys: 10, Groups: someGroups}.ForGroup(0)
	for _, c := range []struct {
		name         string
		group        uint64
		session, key uint32
		size         int
		want         bool
	}{
		{"valid", 1, 3, 5, 16, true},
		{"idle group", 2, 0, 0, 16, false},
		{"unknown group", 3, 0, 0, 16, false},
		{"unknown session", 1, 4, 5, 16, false},
		{"key beyond the group's share", 1, 3, 6, 16, false},
		{"larger than the group's frames", 1, 3, 5, 8 << 10, false},
	} {
		b := make([]byte, command.Size(c.size))
		command.Put(b, command.Command{Session: c.session, Seq: c.group << command.GroupShift, Key: c.key}, c.size)
		if got := areCommands(append(someCommands(1, 16), b...), &o); got != c.want {
			t.Errorf("%s: accepted is %v, want %v", c.name, got, c.want)
		}
	}
}

func TestAnswersMustFitTheirGroup(t *testing.T) {
	for _, c := range []struct {
		answer command.Answer
		group  int
		want   bool
	}{
		{command.Answer{Session: 3}, 1, true},
		{command.Answer{Session: 4}, 1, false},
		{command.Answer{}, 2, false},
		{command.Answer{Status: command.NotLeader, Node: 3}, 1, true},
		{command.Answer{Status: command.Serving}, 2, true},
		{command.Answer{Status: command.Serving}, 3, false},
	} {
		c.answer.From = 2
		data := c.answer.Append(nil)
		command.SetGroup(data, c.group)
		if got := areAnswers(data, 2, 3, &client.Options{Sessions: 4, Groups: someGroups}); got != c.want {
			t.Errorf("%+v: accepted is %v", c, got)
		}
	}
}

func TestMonitorKnowsTheGroupsOfEachProcess(t *testing.T) {
	var m Monitor
	m.Hear(msgReported, groupsReport().append(nil))
	if m.Hear(msgReported, fullReport().append(nil)); m.known.Groups != 3 {
		t.Errorf("%d groups after a report without progress, want 3", m.known.Groups)
	}
	m.Down()
	if m.Hear(msgReported, fullReport().append(nil)); m.known.Groups != 0 {
		t.Errorf("the next process has a single group, but Groups is %d", m.known.Groups)
	}
}
