package gate_test

import (
	"errors"
	"fmt"
	"testing"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/experiment/gate"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
)

// TestNoTime: a budget that ends is no verdict on the program, but hides none either.
func TestNoTime(t *testing.T) {
	late := fmt.Errorf("--budget 1m: %w", gate.ErrBudget)
	broken := errors.Join(gate.ErrBuild, errors.New("does not build"))
	row := func(o stat.Outcome) []result.GateRow { return []result.GateRow{{Outcome: o.String()}} }
	for name, c := range map[string]struct {
		errs []error
		rows []result.GateRow
		want string
	}{
		"nothing was run":     {[]error{late}, nil, result.GateInconclusive},
		"what was run passed": {[]error{late}, row(stat.Pass), result.GateInconclusive},
		"what was run failed": {[]error{late}, row(stat.Fail), result.GateFail},
		"then broken":         {[]error{late, broken}, nil, result.GateBroken},
		"broken before":       {[]error{broken, late}, nil, result.GateBroken},
		"incorrect":           {[]error{late, gate.ErrIncorrect}, row(stat.Fail), result.GateIncorrect},
		"interrupted":         {[]error{late, bench.ErrInterrupted}, nil, result.GateInterrupted},
	} {
		g := new(result.Gate)
		g.Rows = c.rows
		for _, err := range c.errs {
			gate.Blame(g, err)
		}
		if gate.Conclude(g); g.Verdict != c.want {
			t.Errorf("%s: %s, want %s", name, g.Verdict, c.want)
		}
	}
}
