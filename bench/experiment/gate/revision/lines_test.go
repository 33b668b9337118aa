package revision

import "testing"

func TestJoinLines(t *testing.T) {
	const want = "error: n1 ended; Its output was empty. The evidence is in dir"
	if got := joinLines([]string{"error:", "n1 ended", "Its output was empty.", "The evidence is in dir"}); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
