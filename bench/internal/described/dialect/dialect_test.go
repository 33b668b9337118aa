package dialect

import (
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/internal/described/protocol"
)

// Each option that a message recommends has the promised effect in its own dialect.
func TestAdviceIsApplied(t *testing.T) {
	dialects := []*Dialect{goMySQL}
	for _, row := range schemes {
		dialects = append(dialects, row.Dialects...)
	}
	for _, d := range dialects {
		apply := func(name string, values ...string) (o protocol.Options) {
			for _, value := range values {
				if d.Apply(&o, []Parameter{{name, value}}) == nil {
					return o
				}
			}
			return protocol.Options{}
		}
		if d.ConnectOption != "" && apply(d.ConnectOption, "5", "5s").ConnectTimeout == 0 {
			t.Errorf("%s: %s has no effect", d.Name, d.ConnectOption)
		}
		if d.RequestOption != "" && apply(d.RequestOption, "5", "5s").RequestTimeout == 0 {
			t.Errorf("%s: %s has no effect", d.Name, d.RequestOption)
		}
		if name, value, ok := strings.Cut(d.PrimaryOption, "="); ok && !apply(name, value).SeeksPrimary {
			t.Errorf("%s: %s has no effect", d.Name, d.PrimaryOption)
		}
		if name, value, ok := strings.Cut(d.VerifyOption, "="); ok && apply(name, value).TLSMode != protocol.TLSVerifyFull {
			t.Errorf("%s: %s has no effect", d.Name, d.VerifyOption)
		}
	}
}
