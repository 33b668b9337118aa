package doc

import (
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/workload"
)

// Plural formats a count with its noun, such as "1 node" or "3 nodes".
func Plural[N integer](n N, noun string) string {
	if n != 1 && strings.HasSuffix(noun, "ry") {
		noun = strings.TrimSuffix(noun, "y") + "ies"
	} else if n != 1 {
		noun += "s"
	}
	return workload.Group(strconv.Itoa(int(n))) + " " + noun
}

// Keep keeps the words of s on one line.
func Keep(s string) string { return strings.ReplaceAll(s, " ", "\u00a0") }

// List joins parts with commas. Lines are broken between parts, not within.
func List(parts ...string) string { return strings.Join(lists.Map(parts, Keep), ", ") }

// And joins words as in "a", "a and b" or "a, b and c".
func And(words []string) string {
	if len(words) < 2 {
		return strings.Join(words, "")
	}
	return strings.Join(words[:len(words)-1], ", ") + " and " + words[len(words)-1]
}

// FromTo joins the ends of a range as in "1ms to 2ms". If they are equal, it returns only one.
func FromTo(low, high string) string {
	if low == high {
		return low
	}
	return low + " to " + high
}

var ascii = strings.NewReplacer("µs", "us", "±", "+-", "×", "x")

// ASCII replaces µs, ± and × with ASCII equivalents. It leaves other characters unchanged.
func ASCII(s string) string { return ascii.Replace(s) }

// Clean escapes invalid UTF-8 and every character that could move the cursor, change colors or reorder
// text.
func Clean(s string) string {
	if utf8.ValidString(s) && !strings.ContainsFunc(s, unprintable) {
		return s
	}
	var b strings.Builder
	for i := 0; i < len(s); {
		r, n := utf8.DecodeRuneInString(s[i:])
		if r == utf8.RuneError && n == 1 || unprintable(r) {
			b.WriteString(strings.Trim(strconv.QuoteToASCII(s[i:i+n]), `"`))
		} else {
			b.WriteRune(r)
		}
		i += n
	}
	return b.String()
}

// unprintable reports whether r must be escaped, which includes the characters that reorder text. Documents
// use no-break spaces to control line breaks.
func unprintable(r rune) bool { return !unicode.IsPrint(r) && r != '\u00a0' }
