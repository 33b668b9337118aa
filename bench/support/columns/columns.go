// Package columns measures, clips and wraps text by its width in a terminal, where a
// Chinese, Japanese or Korean character takes two columns.
package columns

import (
	"strings"
	"unicode/utf8"
)

// Width returns the width in columns of the widest line of s.
func Width(s string) int {
	most := 0
	for line := range strings.SplitSeq(s, "\n") {
		most = max(most, width(line))
	}
	return most
}

// Clip shortens each line of s to at most room columns. If room is greater than 2, a
// shortened line ends in "..".
func Clip(s string, room int) string {
	lines := strings.Split(s, "\n")
	for i, line := range lines {
		switch {
		case Width(line) <= room:
		case room > 2:
			lines[i] = start(line, room-2) + ".."
		default:
			lines[i] = start(line, room)
		}
	}
	return strings.Join(lines, "\n")
}

// start is as much of s as fits into room columns.
func start(s string, room int) string {
	end := 0
	for end < len(s) {
		_, size := utf8.DecodeRuneInString(s[end:])
		if Width(s[:end+size]) > room {
			break
		}
		end += size
	}
	return s[:end]
}

// Wrap breaks text at spaces into lines of at most room columns. It splits words that are
// longer than a line.
func Wrap(text string, room int) []string {
	var parts []string
	for word := range strings.SplitSeq(text, " ") {
		for word != "" && Width(word) > room {
			head := start(word, max(room, 2)) // one character at least
			parts = append(parts, head)
			word = word[len(head):]
		}
		if word != "" {
			parts = append(parts, word)
		}
	}
	return Pack(parts, " ", room)
}

// Pack joins parts with gap into lines of at most room columns. It never breaks a part.
func Pack(parts []string, gap string, room int) (lines []string) {
	for _, part := range parts {
		if n := len(lines); n > 0 && Width(lines[n-1])+Width(gap)+Width(part) <= room {
			lines[n-1] += gap + part
		} else {
			lines = append(lines, part)
		}
	}
	return lines
}
