package term

import (
	"github.com/consbench/consbench/bench/support/columns"
)

// fill puts as many parts on a line as fit, with a gap between them.
func fill(parts []string, room int) (lines []string) {
	const gap = "   "
	if len(parts) == 1 { // a sentence
		return columns.Wrap(parts[0], room)
	}
	for _, part := range parts {
		if n := len(lines); n > 0 && columns.Width(lines[n-1]+gap+part) <= room {
			lines[n-1] += gap + part
		} else {
			lines = append(lines, columns.Wrap(part, room-2)...)
		}
	}
	return lines
}

// command breaks a shell command between words, with a backslash at the end of each line
// but the last, so that it can be pasted.
func command(words []string, room int) []string {
	var lines []string
	var line string
	for _, word := range words {
		switch {
		case line == "":
			line = word
		case columns.Width(line)+1+columns.Width(word)+2 <= room:
			line += " " + word
		default:
			lines = append(lines, line+` \`)
			line = "  " + word
		}
	}
	return append(lines, line)
}
