package web

import (
	"fmt"
	"regexp"
	"strings"
)

// markup matches what GitHub could read as markup, a link, a mention or an emoji in a word. An underscore between
// letters and a final colon have no such meaning.
var markup = regexp.MustCompile("[\\\\`*\\[\\]<>#|~&$@]|:.|(?i:www)\\.|(^|[^a-zA-Z0-9])_|_($|[^a-zA-Z0-9])")

// blockMarker matches the words that start a list, a rule or the underline of a heading.
var blockMarker = regexp.MustCompile(`^([-+=]+|[0-9]+[.)])$`)

// escape makes s appear literally in GitHub's Markdown, including in table cells. Each word that could be markup
// becomes a code span.
func escape(s string) string { return escapeWords(s, codeSpan) }

// paragraph is like [escape] for the start of a block.
func paragraph(s string) string {
	text := escape(s)
	if first, _, _ := strings.Cut(text, " "); blockMarker.MatchString(first) {
		return codeSpan(first) + text[len(first):]
	}
	return text
}

// escapeInHTML is like [escape] for a line that starts with a tag, where Markdown has no code spans.
func escapeInHTML(s string) string { return escapeWords(s, codeElement) }

// escapeWords applies code to each word that could be markup, without the punctuation around it.
func escapeWords(s string, code func(string) string) string {
	words := strings.Fields(s)
	for i, word := range words {
		rest := strings.TrimLeft(word, "(")
		core := strings.TrimRight(rest, ".,;:)")
		if strings.Contains(core, "(") {
			core = strings.TrimRight(rest, ".,;:")
		}
		switch {
		case markup.MatchString(core):
			words[i] = word[:len(word)-len(rest)] + code(core) + rest[len(core):]
		case markup.MatchString(word):
			words[i] = code(word)
		}
	}
	return strings.Join(words, " ")
}

// codeSpan returns a word as code. A backtick would end a code span, and a vertical bar would end a table cell.
func codeSpan(word string) string {
	if strings.ContainsAny(word, "`|") {
		return codeElement(word)
	}
	return "`" + word + "`"
}

// codeElement returns a word as an HTML element. Markdown still applies inside it, so punctuation becomes character
// references. GitHub finds email addresses after decoding those, so a zero-width space follows each @.
func codeElement(word string) string {
	var b strings.Builder
	for _, r := range word {
		if strings.ContainsRune("\\`*_[]<>#|~&$@:.", r) {
			fmt.Fprintf(&b, "&#%d;", r)
		} else {
			b.WriteRune(r)
		}
		if r == '@' {
			b.WriteString("&#8203;")
		}
	}
	return "<code>" + b.String() + "</code>"
}
