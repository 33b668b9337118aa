package content

import (
	"fmt"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/result"
)

// Reports name the sync call of the machine that measured, wherever they are printed.
func TestSyncCall(t *testing.T) {
	floor := new(int64(1000))
	for goos, want := range map[string]string{"linux": "fdatasync", "darwin": "F_FULLFSYNC", "windows": "FlushFileBuffers", "freebsd": "fsync"} {
		e := &result.Environment{OS: goos, Floors: result.Floors{Fdatasync: floor}}
		for _, part := range []any{machine(e), storage(e, &result.Run{Storage: &result.Storage{Floor: floor}})} {
			if text := fmt.Sprint(part); !strings.Contains(text, " "+want+" ") {
				t.Errorf("%s: %s is missing from %s", goos, want, text)
			}
		}
	}
}
