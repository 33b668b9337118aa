package revision

import (
	"bytes"
	"strings"
)

// codeLines returns the tokens of each line of f. A line that has only a comment is empty.
func (f *function) codeLines() []string {
	source := f.source[f.Line-1 : f.lastLine]
	lines := make([]string, len(source))
	for line, text := range scan(bytes.Join(source, nil)) {
		if text != semicolon {
			lines[line-1] += text
		}
	}
	return lines
}

// addedLines reports for each line of now whether it is outside a longest common subsequence with old. A statement
// is therefore new even if the same text occurs at another place in the old function.
func addedLines(old, now []string) []bool {
	common := make([][]int32, len(old)+1) // the length of that subsequence for old[i:] and now[j:]
	for i := range common {
		common[i] = make([]int32, len(now)+1)
	}
	same := func(i, j int) bool { return old[i] == now[j] && now[j] != "" }
	for i := len(old) - 1; i >= 0; i-- {
		for j := len(now) - 1; j >= 0; j-- {
			common[i][j] = max(common[i+1][j], common[i][j+1])
			if same(i, j) {
				common[i][j] = common[i+1][j+1] + 1
			}
		}
	}
	added := make([]bool, len(now))
	for i, j := 0, 0; j < len(now); {
		// After an added line, a tie extends the addition. The body of a new branch is then new too.
		extends := j > 0 && added[j-1] && common[i][j+1] == common[i][j]
		switch {
		case i < len(old) && same(i, j) && !extends:
			i++
			j++
		case common[i][j+1] == common[i][j]:
			added[j] = true
			j++
		default:
			i++
		}
	}
	return added
}

// isNew reports whether a block has statements on a line that the revision's version of f lacks.
func (f *function) isNew(b Block) bool {
	for number := b.StartLine; number <= b.EndLine; number++ {
		line := f.source[number-1]
		if number == b.EndLine {
			line = line[:min(b.EndColumn-1, len(line))]
		}
		if number == b.StartLine {
			line = line[min(b.StartColumn-1, len(line)):]
		}
		hasCode := strings.TrimSuffix(tokens(bytes.Trim(line, "{} \t\r\n")), semicolon) != ""
		if hasCode && f.added[number-f.Line] {
			return true
		}
	}
	return false
}
