package web

import "testing"

func TestParagraph(t *testing.T) {
	for text, want := range map[string]string{
		"wire_bytes/commit: 3 (-2%)":   "wire_bytes/commit: 3 (-2%)",
		"for (raft:nodes=3), @me, #1.": "for (`raft:nodes=3`), `@me`, `#1`.",
		"_a_ WWW.example.org [x](y)":   "`_a_` `WWW.example.org` `[x](y)`",
		"    1. item":                  "`1.` item",
		"- a":                          "`-` a",
		"`a|b":                         "<code>&#96;a&#124;b</code>",
	} {
		if got := paragraph(text); got != want {
			t.Errorf("%s: got %s, want %s", text, got, want)
		}
	}
}
