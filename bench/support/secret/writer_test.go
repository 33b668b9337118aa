package secret

import (
	"io"
	"strings"
	"testing"
)

func TestSecretInSeveralWritesIsRedacted(t *testing.T) {
	var kept strings.Builder
	w := &Writer{to: &kept, redact: strings.NewReplacer("hunter2", "***").Replace}
	for _, part := range []string{"a\nb hun", "ter2\nc hunt", "er2"} {
		io.WriteString(w, part)
	}
	w.Flush()
	if want := "a\nb ***\nc ***"; kept.String() != want {
		t.Errorf("got %q, want %q", &kept, want)
	}
}
