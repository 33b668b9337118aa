//go:build long

package plot

import (
	"strings"
	"testing"
	"unicode/utf8"
)

// TestLongShape: at every width no line is too long or ends in a blank, ASCII is ASCII,
// and colour adds nothing but colour.
func TestLongShape(t *testing.T) {
	if testing.Short() {
		t.Skip("it runs on one goroutine")
	}
	for _, width := range []int{0, 1, 40, 41, 59, 60, 61, 72, 79, 80, 81, 100, 119, 120, 160, 199, 200, 600} {
		for _, ascii := range []bool{false, true} {
			o := Options{Width: width, ASCII: ascii}
			colored := plots(Options{Width: width, ASCII: ascii, Color: true})
			limit := min(max(width, minWidth), maxWidth)
			if width == 0 {
				limit = defaultWidth
			}
			for name, lines := range plots(o) {
				if len(lines) < 4 {
					t.Fatalf("%s at %d: %d lines", name, width, len(lines))
				}
				for i, l := range lines {
					if n := utf8.RuneCountInString(l); n > limit {
						t.Errorf("%s at %d: line %d has %d columns: %q", name, width, i, n, l)
					}
					if trim(l) != l {
						t.Errorf("%s at %d: line %d ends in a blank: %q", name, width, i, l)
					}
					if ascii && strings.IndexFunc(l, func(r rune) bool { return r < ' ' || r > '~' }) >= 0 {
						t.Errorf("%s at %d: line %d is not ASCII: %q", name, width, i, l)
					}
				}
				if plain := escape.ReplaceAllString(strings.Join(colored[name], "\n"), ""); plain != strings.Join(lines, "\n") {
					t.Errorf("%s at %d: colour changes the text:\n%s\nwithout:\n%s", name, width, plain, strings.Join(lines, "\n"))
				}
			}
		}
	}
}
