package result

import (
	"strings"
	"testing"
)

func TestOperationsAreValidated(t *testing.T) {
	for want, damage := range map[string]func(*Run, *Operation){
		"":                       func(*Run, *Operation) {},
		"operations[0].status":   func(_ *Run, o *Operation) { o.Status = "ok" },
		"at_ns and until_ns":     func(_ *Run, o *Operation) { o.Until = nil },
		"operations[0].until_ns": func(_ *Run, o *Operation) { *o.Until = 1 },
		"operations[0].pause_ns": func(_ *Run, o *Operation) { o.Pause = new(int64(-1)) },
		"during.p99_ns":          func(_ *Run, o *Operation) { o.During = &Window{P99: new(int64(-1))} },
		"elections[0].operation": func(r *Run, _ *Operation) { r.Elections = []Election{{Operation: new(1)}} },
	} {
		r := Run{Protocol: "raft", Network: "sim", Nodes: 3, Fingerprint: "f", Operations: []Operation{{Status: OperationDone, At: new(int64(5)), Until: new(int64(9))}}}
		damage(&r, &r.Operations[0])
		if err := r.validate("runs[0]"); (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error about %q", err, want)
		}
	}
}
