package collect

import (
	"testing"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
)

func TestGapDuringACommandIsNotThatOfAnEarlierFault(t *testing.T) {
	switchover := result.Operation{Command: "switchover", At: new(int64(1000)), Until: new(int64(1700))}
	m := impact{ordinary: 10, run: &result.Run{
		Operations: []result.Operation{switchover}, Faults: []result.Fault{{At: 100}, {At: 1400}},
	}}
	m.arrange()
	for name, c := range map[string]struct {
		gap  measure.Gap
		want bool
	}{
		"while the command runs":      {measure.Gap{From: 1050, To: 1270}, true},
		"an outage that it ends":      {measure.Gap{From: 100, To: 1270}, false},
		"after another fault":         {measure.Gap{From: 1410, To: 1600}, false},
		"after the command has ended": {measure.Gap{From: 1800, To: 1900}, false},
	} {
		if got := m.planned(c.gap); got != c.want {
			t.Errorf("%s: planned is %t, want %t", name, got, c.want)
		}
	}
}
