package environment

import (
	"testing"

	"github.com/consbench/consbench/bench/result"
)

func TestVersionInWords(t *testing.T) {
	const pseudo = "v0.0.0-20270109120000-0123456789ab"
	for name, test := range map[string]struct {
		linked string
		build  result.Environment
		want   string
	}{
		"go build without git":  {"", result.Environment{Version: Unversioned}, "1.2.0-dev"},
		"go build in a clone":   {"", result.Environment{Version: pseudo, Revision: "0123456789abcdef"}, "1.2.0-dev (0123456789abcdef)"},
		"uncommitted changes":   {"", result.Environment{Revision: "0123456789abcdef", Modified: true}, "1.2.0-dev+dirty (0123456789abcdef)"},
		"go install from a URL": {"", result.Environment{Version: pseudo}, "1.2.0-dev (0123456789ab)"},
		"go install of a tag":   {"", result.Environment{Version: "v1.3.0"}, "v1.3.0"},
		"make build":            {"1.2.0-dev-g01234567", result.Environment{Version: "1.2.0-dev-g01234567"}, "1.2.0-dev (01234567)"},
		"make build VERSION=v7": {"v7", result.Environment{Version: "v7"}, "v7"},
	} {
		if got := versionInWords("1.2.0-dev", test.linked, &test.build); got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}
