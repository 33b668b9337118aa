package client

import (
	"reflect"
	"testing"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
)

// Group 0 answers every request after 10 ms. Group 1 answers nothing.
func TestGroupStatistics(t *testing.T) {
	const ms = smr.Time(1e6)
	for _, keys := range []int{0, 50} {
		o := Options{Sessions: 100, Keys: keys, Size: 16, RetryAfter: 1000 * ms, Groups: command.Groups{Count: 3, Active: 2, Loops: 1}}
		b := newBed(t, o)
		if keys > 0 {
			b.History = NewHistory(&Options{Keys: keys}, 5000)
		}
		b.Measured.Set(0, 100*ms)
		b.serving(1, 1)
		b.Control.Start(0, 25*ms)
		for at := smr.Time(0); at <= 30*ms; at += 10 * ms {
			b.turn(at)
			for _, c := range b.received(1) {
				if c.Seq>>command.GroupShift == 0 {
					b.done(c)
				}
			}
		}
		o.Workers, o.Inflight = 1, 1
		sent := b.Record()
		r, err := ReadRecord(sent.Append(nil), &o)
		if err != nil {
			t.Fatal(err)
		}
		if !reflect.DeepEqual(r.Groups, sent.Groups) || r.Clients != 100 {
			t.Errorf("%d keys: decoded %d clients and %+v, want 100 and %+v", keys, r.Clients, r.Groups, sent.Groups)
		}
		good, dead := r.Groups[0].Stats, r.Groups[1].Stats
		if good.Commands != r.Ledger.Acknowledged || good.Total != float64(good.Commands)*float64(10*ms) || dead.Unanswered != r.Ledger.Unanswered() || dead.Longest != 30*ms {
			t.Errorf("%d keys: statistics %+v and %+v, ledger %+v", keys, good, dead, r.Ledger.Counts)
		}
		period := measure.Gap{To: 30 * ms}
		outages := measure.NewOutages(period, r.Gaps)
		together := outages.Longest()
		if outages.AddGroups(period, r.Gaps); together != 10*ms || outages.Longest() != 30*ms {
			t.Errorf("%d keys: longest gap %v together and %v in one group, want 10ms and 30ms", keys, together, outages.Longest())
		}
	}
}
