package nodelog

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/smr"
)

func TestLinesKeepTheirTimes(t *testing.T) {
	const end = "       0.000ms  c\n       1.000ms  [consbench: restarted]\n"
	for limit, want := range map[int64]string{
		100: "      -1.000ms  a\n      -1.000ms  b b\n" + end,
		43:  "[consbench: only the last 43B were kept]\nb\n" + end,
		4:   "[consbench: only the last 4B were kept]\ned]\n",
	} {
		var now smr.Time
		log := New(filepath.Join(t.TempDir(), "log"), func() smr.Time { return now })
		log.limit = limit
		log.Restarted()
		for _, text := range []string{"a\nb", " b\nc"} {
			now += 1e6
			_, _ = log.Write([]byte(text))
		}
		now += 1e6
		log.Restarted()
		var got strings.Builder
		if err := log.CopyTo(&got, 2e6); err != nil || got.String() != want {
			t.Errorf("got %q and the error %v, want %q", got.String(), err, want)
		}
		log.Close()
	}
}
