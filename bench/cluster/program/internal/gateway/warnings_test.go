package gateway

import (
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
)

func TestUnusualErrorsComeFirst(t *testing.T) {
	c, r := &Gateway{}, &Request{to: &Node{ID: 1}}
	c.failed.add(r, &Answer{Code: CodeUnavailable, Text: []byte("read-only")})
	c.failed.add(r, &Answer{Code: CodeIndefinite, Text: []byte("too long")})
	if _, rest, _ := strings.Cut(c.ErrorAnswers(), "too long"); !strings.Contains(rest, "read-only") {
		t.Errorf("got %q, want the refusal last", c.ErrorAnswers())
	}
}

func TestUnsentRequestIsNoErrorOfANode(t *testing.T) {
	c, r := &Gateway{}, &Request{to: &Node{ID: 1}}
	c.failed.add(r, &Answer{Code: CodeUnavailable, IsUnsent: true})
	if len(c.failed.codes) != 0 || c.failed.unsent != 1 {
		t.Errorf("the errors of the nodes are %v, with %d unsent requests", c.failed.codes, c.failed.unsent)
	}
	if got := c.ErrorAnswers(); !strings.Contains(got, "1 that consbench did not send") {
		t.Errorf("the description is %q", got)
	}
}

// A command that is due in the measured period can wait at its client until the cool-down.
func TestErrorsCountUnlessTheCommandIsFromTheWarmUp(t *testing.T) {
	const from, to = 10, 20
	for sentAt, want := range map[smr.Time]bool{from - 1: false, from: true, to: true, to + 5: true} {
		r := &Request{to: &Node{ID: 1}, ticket: ticket{id: 1}}
		r.Call = sentAt
		c := &Gateway{}
		c.sent = map[ticket]uint64{r.ticket: 1}
		c.Opts.Measured = measure.NewPeriod()
		c.Opts.Measured.Set(from, to)
		c.countError(r, &Answer{Code: CodeIndefinite})
		if got := c.failed.open[r.ticket]; got != want {
			t.Errorf("the error of a command that was sent at %d counts: %t, want %t", sentAt, got, want)
		}
	}
}

func TestWritesAnsweredTooLateAreCounted(t *testing.T) {
	c := &Gateway{}
	c.Opts.Measured = measure.NewPeriod()
	c.Opts.Measured.Set(0, 1)
	waiting, abandoned := Request{ticket: ticket{id: 1}}, Request{ticket: ticket{id: 2}}
	waiting.Op, abandoned.Op = command.Write, command.Write
	c.sent = map[ticket]uint64{waiting.ticket: 1}
	c.countIfTooLate(&waiting)
	c.countIfTooLate(&abandoned)
	if c.tooLate != 1 {
		t.Errorf("%d writes count as answered too late, want 1", c.tooLate)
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
