package strictyaml

import (
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"go.yaml.in/yaml/v4"

	"github.com/consbench/consbench/bench/support/lists"
)

// Within returns the position in the file of byte pos of a scalar's value. Quotes, escapes,
// indentation and line breaks make the value differ from its source text, but the non-space
// characters have the same order in both, so Within counts those. If only spaces follow pos, it
// returns the position after the last non-space character.
func (d *Decoder) Within(n *yaml.Node, pos int) (line, column int) {
	if !d.reader.to(n.Line, n.Column) { // move forward if possible, to avoid rereading the file for each value
		d.reader = d.start()
		if !d.reader.to(n.Line, n.Column) {
			return n.Line, n.Column
		}
	}
	r := d.reader
	if n.Anchor != "" { // The position of a node is that of its anchor.
		r.skipAnchor(n.Anchor)
	}
	step := r.next
	switch {
	case n.Style&(yaml.LiteralStyle|yaml.FoldedStyle) != 0:
		for at := r.line; r.line == at && len(r.rest) > 0; { // skip the header line
			r.next()
		}
	case n.Style&yaml.SingleQuotedStyle != 0:
		r.next()
		step = r.doubled
	case n.Style&yaml.DoubleQuotedStyle != 0:
		r.next()
		step = r.escaped
	}
	pos = min(pos, len(n.Value))
	before, last := marks(n.Value[:pos]), strings.TrimSpace(n.Value[pos:]) == ""
	line, column = r.line, r.column
	for len(r.rest) > 0 {
		at := r
		if unicode.IsSpace(step()) {
			continue
		}
		if before == 0 && !last {
			return at.line, at.column
		}
		if before == 0 {
			break
		}
		before--
		line, column = r.line, r.column
	}
	return line, column
}

// marks counts the non-space characters in s.
func marks(s string) int {
	return lists.Count([]rune(s), func(c rune) bool { return !unicode.IsSpace(c) })
}

// reader iterates over the text of a file and tracks the position.
type reader struct {
	rest         []byte
	line, column int // of the next character
}

// start returns a reader at the beginning of the file.
func (d *Decoder) start() reader { return reader{d.text, 1, 1} }

// to advances to a position and reports whether it exists.
func (r *reader) to(line, column int) bool {
	for len(r.rest) > 0 && (r.line < line || r.line == line && r.column < column) {
		r.next()
	}
	return len(r.rest) > 0 && r.line == line && r.column == column
}

// skipAnchor consumes an anchor and the white space after it.
func (r *reader) skipAnchor(name string) {
	for range "&" + name {
		r.next()
	}
	for len(r.rest) > 0 && unicode.IsSpace(rune(r.rest[0])) {
		r.next()
	}
}

// next consumes and returns a character, or returns 0 at the end.
func (r *reader) next() rune {
	if len(r.rest) == 0 {
		return 0
	}
	c, n := utf8.DecodeRune(r.rest)
	r.rest = r.rest[n:]
	r.column++
	if c == '\n' {
		r.line++
		r.column = 1
	}
	return c
}

// doubled consumes a character of a single-quoted string, in which a quote is written twice.
func (r *reader) doubled() rune {
	c := r.next()
	if c == '\'' {
		r.next()
	}
	return c
}

// escaped consumes a character of a double-quoted string (YAML 1.2, section 5.7). It does not
// distinguish between kinds of white space.
func (r *reader) escaped() rune {
	c := r.next()
	if c != '\\' {
		return c
	}
	c = r.next()
	switch c {
	case 't', 'n', 'v', 'f', 'r', 'N', '_', 'L', 'P':
		return ' '
	case 'x':
		return r.codePoint(2)
	case 'u':
		return r.codePoint(4)
	case 'U':
		return r.codePoint(8)
	}
	return c // a literal character, a control character or an escaped line break
}

// codePoint consumes n hexadecimal digits, and returns the character that they encode.
func (r *reader) codePoint(n int) rune {
	var digits []rune
	for range n {
		digits = append(digits, r.next())
	}
	code, _ := strconv.ParseUint(string(digits), 16, 32) // The YAML parser has validated them.
	return rune(code)
}
