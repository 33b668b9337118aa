package webtest

import (
	"regexp"
	"strings"
)

var (
	// An indented block is code only after a paragraph. Below an item of a list, it would be text.
	codeBlock = regexp.MustCompile(`(?m)^([^-\s].*:\n\n)(    .*\n+)+`)
	codeSpan  = regexp.MustCompile("(^|[ (*>])`[^`|]+`")
)

// OutsideCode returns Markdown without its code, in which no character is markup.
func OutsideCode(markdown string) string {
	var out strings.Builder
	for line := range strings.Lines(codeBlock.ReplaceAllString(markdown, "$1")) {
		if !strings.HasPrefix(line, "<") { // Such a line is HTML, which has no code spans.
			line = codeSpan.ReplaceAllString(line, "${1}code")
		}
		out.WriteString(strings.NewReplacer("<code>", "", "</code>", "").Replace(line))
	}
	return out.String()
}
