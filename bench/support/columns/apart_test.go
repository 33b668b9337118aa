package columns

import (
	"strings"
	"testing"
)

func TestClipApart(t *testing.T) {
	for texts, want := range map[string]string{
		"first/long/path|other/long/path|short":                    "first/long..|other/long..|short",
		" some/long/dir/a.yaml| some/long/dir/b.yaml":              " ..a.yaml| ..b.yaml",
		"some/long/dir/old/x.yaml|some/long/dir/new/x.yaml":        "..old/..|..new/..",
		"a/long/directory/x|a/long/directory/y|b/long/directory/x": "a/..x|a/..y|b/..x",
		"a-long-name-of-3-nodes|a-long-name-of-5-nodes":            "..3-..|..5-..",
		"onelongwordnumber1|onelongwordnumber2|onelongwordnumber1": "onelon.. (1)|onelon.. (2)|onelon.. (1)",
	} {
		if got := strings.Join(ClipApart(strings.Split(texts, "|"), 12), "|"); got != want {
			t.Errorf("%s: got %s, want %s", texts, got, want)
		}
	}
}
