// Package markdown converts the definitions that the manual and the help share. They are written once, in Markdown.
package markdown

import (
	"regexp"
	"strings"
)

var link = regexp.MustCompile(`\[([^\]]+)\]\([^)\s]+\)`)

// Plain returns text as a terminal shows it: without the backticks of code spans and the targets of links.
func Plain(text string) string {
	if strings.Contains(text, "](") {
		text = link.ReplaceAllString(text, "$1")
	}
	return strings.ReplaceAll(text, "`", "")
}
