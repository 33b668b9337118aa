package program

import (
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/internal/described"
	"github.com/consbench/consbench/bench/internal/described/sqlclient"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

func TestRejectedLoginsReplaceTheAdviceToAddConnections(t *testing.T) {
	s := &servers{Description: &described.Description{UsesSQL: true, Connections: 32}}
	s.queued.Add(5)
	s.rejectedLogins.add(1, &sqlclient.Error{Number: 1040, SQLState: "08004", Message: "Too many connections"}, 0)
	var o cluster.Outcome
	s.reportConnections(&o, 95)
	if w := o.Warnings; len(w) != 1 || w[0].Code != result.WarnNodeErrors || !strings.Contains(w[0].Text, "ERROR 1040") {
		t.Errorf("got the warnings %v, want only one that quotes the server", w)
	}
}

func TestAbandonedSessionsAreBlamedInsteadOfTheLimit(t *testing.T) {
	s := &servers{Description: &described.Description{UsesSQL: true, Connections: 32}}
	for _, abandoned := range []int{70, 93} {
		s.rejectedLogins.add(2, &sqlclient.Error{SQLState: "53300"}, abandoned)
	}
	var o cluster.Outcome
	s.reportConnections(&o, 100)
	if w := o.Warnings; len(w) != 1 || w[0].Code != result.WarnLoadGenerator || !strings.Contains(w[0].Text, " 93 ") {
		t.Errorf("got the warnings %v, want only one about the clients' 93 sessions", w)
	}
}

func TestUnusualErrorsComeFirst(t *testing.T) {
	c, r := &Cluster{}, &request{to: &node{id: 1}}
	c.failed.add(r, &answer{code: codeUnavailable, text: []byte("read-only")})
	c.failed.add(r, &answer{code: codeIndefinite, text: []byte("too long")})
	if _, rest, _ := strings.Cut(c.ErrorAnswers(), "too long"); !strings.Contains(rest, "read-only") {
		t.Errorf("got %q, want the refusal last", c.ErrorAnswers())
	}
}

// A command that is due in the measured period can wait at its client until the cool-down.
func TestErrorsCountUnlessTheCommandIsFromTheWarmUp(t *testing.T) {
	const from, to = 10, 20
	for sentAt, want := range map[smr.Time]bool{from - 1: false, from: true, to: true, to + 5: true} {
		r := &request{to: &node{id: 1}, ticket: ticket{id: 1}}
		r.Call = sentAt
		c := &Cluster{}
		c.sent = map[ticket]uint64{r.ticket: 1}
		c.opts.Measured = measure.NewPeriod()
		c.opts.Measured.Set(from, to)
		c.countError(r, &answer{code: codeIndefinite})
		if got := c.failed.open[r.ticket]; got != want {
			t.Errorf("the error of a command that was sent at %d counts: %t, want %t", sentAt, got, want)
		}
	}
}

func TestWritesAnsweredTooLateAreCounted(t *testing.T) {
	c := &Cluster{servers: &servers{}}
	c.opts.Measured = measure.NewPeriod()
	c.opts.Measured.Set(0, 1)
	waiting, abandoned := request{ticket: ticket{id: 1}}, request{ticket: ticket{id: 2}}
	waiting.Op, abandoned.Op = command.Write, command.Write
	c.sent = map[ticket]uint64{waiting.ticket: 1}
	c.countIfTooLate(&waiting)
	c.countIfTooLate(&abandoned)
	if c.servers.tooLate != 1 {
		t.Errorf("%d writes count as answered too late, want 1", c.servers.tooLate)
	}
}

func TestMostlyEmptyReadsWarn(t *testing.T) {
	for empty, want := range map[int]bool{0: false, 5: false, 6: true} {
		var reads clientReads
		for i := range 10 {
			reads.add(i < empty)
		}
		if got := reads.warning(); (got != "") != want {
			t.Errorf("with %d empty reads of 10, the warning is %q", empty, got)
		}
	}
}

func TestFrequentWaitsForConnectionsHaveTheirOwnCode(t *testing.T) {
	for queued, want := range map[uint64]result.WarningCode{9: result.WarnLoadGenerator, 10: result.WarnConnections} {
		s := &servers{Description: &described.Description{UsesSQL: true}}
		s.queued.Store(queued)
		var o cluster.Outcome
		s.reportConnections(&o, 100-queued)
		if len(o.Warnings) != 1 || o.Warnings[0].Code != want {
			t.Errorf("with %d waits in 100 requests, the warnings are %v", queued, o.Warnings)
		}
	}
}
