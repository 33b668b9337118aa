package program

import (
	"path/filepath"
	"strings"
	"testing"
)

func TestStderrKeepsTheEnd(t *testing.T) {
	log := stderrLog{path: filepath.Join(t.TempDir(), "log"), limit: 8}
	defer func() { log.file.Close() }()
	var all string
	for _, text := range []string{"abc", "defgh", "i", "jklmnopqrstuvwxyz01", "2345"} {
		_, _ = log.Write([]byte(text))
		all += text
		want := all
		if len(all) > 8 {
			want = "[consbench: only the last 8B were kept]\n" + all[len(all)-8:]
		}
		var got strings.Builder
		if err := log.copyTo(&got); err != nil || got.String() != want {
			t.Errorf("got %q and the error %v, want %q", got.String(), err, want)
		}
	}
}
