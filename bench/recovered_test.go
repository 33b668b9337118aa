package bench

import (
	"testing"
	"time"

	"github.com/consbench/consbench/bench/smr"
)

func TestRecoveryNeedsTenQuietSecondsAfterADisruption(t *testing.T) {
	const second = smr.Time(time.Second)
	var w recoveryWatch
	want := func(at smr.Time, isOver bool, when string) {
		t.Helper()
		if w.isOver(at) != isOver {
			t.Errorf("%s, isOver(%v) is %t", when, time.Duration(at), !isOver)
		}
	}
	want(60*second, false, "without a disruption")
	w.noteDisruption(70 * second)
	want(79*second, false, "after an outage")
	want(80*second, true, "after an outage")
	w.noteDisruption(78 * second)
	w.noteDisruption(77 * second) // A change of server can be reported after a later outage.
	want(87*second, false, "after a second outage")
	want(88*second, true, "after a second outage")
}
