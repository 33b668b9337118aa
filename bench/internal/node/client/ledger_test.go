package client

import (
	"testing"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/workload"
)

func TestUnansweredCommandsCountWithTheirWait(t *testing.T) {
	// One client gets a command every 100 ns. The first is acknowledged, the second is abandoned, the
	// third stays in flight and the fourth never finds a free client.
	b := newBed(t, Options{Sessions: 1, Rate: 1e7, Arrival: workload.ArrivalConstant})
	b.serving(1, 1)
	b.Control.Start(0, 400)
	b.turn(0)
	b.done(b.expect(1, 1)[0])
	b.turn(100)
	b.say(command.Answer{Status: command.Unknown, Seq: b.expect(1, 1)[0].Seq})
	b.turn(250)
	b.Control.Halt(900)
	b.Control.Halt(5000)
	b.turn(6000)
	l := b.Ledger(400)
	if l.Issued != 4 || l.Unanswered() != 3 || l.Response.Unanswered.Min() != 150 || l.OldestDue != 100 {
		t.Errorf("%+v, %+v", l.Counts, l.OldestDue)
	}
	if l.Response.Observed().Count() != 4 || l.Response.Observed().Mean() != (100+150+700+600)/4.0 || l.Service.Observed().Count() != 3 || l.Service.Observed().Mean() != (100+150+650)/3.0 {
		t.Errorf("%d response times with mean %v, %d service times with mean %v", l.Response.Observed().Count(), l.Response.Observed().Mean(), l.Service.Observed().Count(), l.Service.Observed().Mean())
	}
}

func TestCountsAddUpWhenThePeriodIsShortened(t *testing.T) {
	b := newBed(t, Options{Sessions: 2})
	b.serving(1, 1)
	b.Control.Start(50, 10_000)
	b.turn(50)
	b.Measured.Set(0, 50) // an interruption at the instant at which both commands were sent
	b.Control.Stop(50)
	b.done(b.expect(1, 2)[0])
	b.turn(60)
	if l := b.Ledger(50); l.Issued != l.Acknowledged+l.Unanswered() || l.Response.Observed().Count() != l.Issued {
		t.Errorf("%+v with %d response times", l.Counts, l.Response.Observed().Count())
	}
}
