package web

import "testing"

func TestHashConvertsLineEndings(t *testing.T) {
	if got, want := Hash("a\r\nb\rc"), Hash("a\nb\nc"); got != want {
		t.Errorf("got %s, but a browser computes %s", got, want)
	}
}
