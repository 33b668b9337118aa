package markdown

import "testing"

func TestPlain(t *testing.T) {
	for text, want := range map[string]string{
		"Raise `--duration`.": "Raise --duration.",
		"With [`--groups`](../runs/groups.md), see [the lag](#replication-lag) (in ms).": "With --groups, see the lag (in ms).",
		"One of [1, 2] (both count), or response.*.":                                     "One of [1, 2] (both count), or response.*.",
	} {
		if got := Plain(text); got != want {
			t.Errorf("Plain(%q) = %q, want %q", text, got, want)
		}
	}
}
