// Package phrase formats the parts of messages about nodes: excerpts of their output, lists and durations.
package phrase

import (
	"bytes"
	"strings"
	"time"
	"unicode"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/workload"
)

// Excerpt returns the start of a node's text, without the characters that could control a terminal.
func Excerpt(text []byte) string {
	text = bytes.TrimRight(text, "\r\n")
	if len(text) > excerptBytes {
		text = append(text[:excerptBytes:excerptBytes], "..."...)
	}
	return printable(string(text))
}

// excerptBytes is the length at which [Excerpt] cuts a text.
const excerptBytes = 300

// printable replaces line breaks and other control characters with spaces.
func printable(text string) string {
	return strings.Map(func(r rune) rune {
		if !unicode.IsPrint(r) {
			return ' '
		}
		return r
	}, text)
}

// BothEnds is like [Excerpt], but also keeps the end of a long text, where a command prints its error.
func BothEnds(text string) string {
	if len(text) <= 2*excerptBytes {
		return printable(text)
	}
	return printable(text[:excerptBytes] + " ... " + text[len(text)-excerptBytes:])
}

// AndList joins at least one word, as in "n1, n2 and n3".
func AndList(words []string) string {
	last := len(words) - 1
	if last == 0 {
		return words[0]
	}
	return strings.Join(words[:last], ", ") + " and " + words[last]
}

// Nodes joins the names of at least one node, as in "n1, n2 and n3".
func Nodes(ids []smr.NodeID) string { return AndList(lists.Map(ids, smr.NodeID.String)) }

// InSeconds formats a duration that is rounded to whole seconds.
func InSeconds(d time.Duration) string { return workload.FormatDuration(d.Round(time.Second)) }
