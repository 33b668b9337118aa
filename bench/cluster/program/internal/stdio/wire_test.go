package stdio

import (
	"bytes"
	"encoding/json"
	"testing"

	"github.com/consbench/consbench/bench/smr"
)

const sample = ` {"id": 4, "body": {"x": {"type": "inner", "value": 1}, "type": "read_ok", "value": 1.7e2}, "kind": "catch-up", "dest": "c2", "src": "n1"}`

func TestParse(t *testing.T) {
	line := []byte(sample)
	m, err := parse(line)
	if value, ok := m.integer("value"); err != nil || !m.is("read_ok") || !ok || value != 170 || m.kind != smr.CatchUp {
		t.Errorf("got %+v with the value %d, error %v", m, value, err)
	}
	if n := testing.AllocsPerRun(100, func() { _, _ = parse(line); m.integer("absent") }); n > 1 { // The race detector empties pools.
		t.Errorf("%v allocations per line", n)
	}
}

// FuzzParse checks that an accepted line can be passed on as valid JSON.
func FuzzParse(f *testing.F) {
	for i := range len(sample) {
		f.Add([]byte(sample[:i] + sample[i+1:]))
	}
	f.Fuzz(func(t *testing.T, line []byte) {
		if m, err := parse(line); err == nil {
			m.integer("value")
			if !json.Valid(m.body) || m.body[0] != '{' || bytes.ContainsAny(m.src, `{"\`) {
				t.Errorf("%q has the src %q and the body %q", line, m.src, m.body)
			}
		}
	})
}
