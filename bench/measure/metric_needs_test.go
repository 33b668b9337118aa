package measure

import (
	"strings"
	"testing"
)

func TestNeedsNameMetrics(t *testing.T) {
	names := map[string]bool{}
	for _, m := range Metrics() {
		family, _, _ := strings.Cut(m.Name, ".")
		names[m.Name] = true
		names[family+".*"] = true
	}
	for name := range needs {
		if !names[name] {
			t.Errorf("%s has a need, but is not a metric", name)
		}
	}
}
