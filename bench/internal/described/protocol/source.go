package protocol

import (
	"strings"

	"github.com/consbench/consbench/bench/support/lists"
)

// Source is a request of a description, for one node.
type Source struct {
	Values  map[string]Value // by the keys of [Protocol.Schema]; only the value of [Protocol.Key] is always present
	Address string
	Login   *Login

	Reads       bool   // it is the request read
	NeedsMatch  bool   // it is a compare-and-set whose mismatch shows only in [Reply.Empty]
	Guard       string // an SQL query that must return a row before the request is sent, or ""
	TokenHeader string // the name of the header in [Call.Token], which replaces the login; "" if there is none

	// AddCredentials records that the message itself has credentials, and the forms of them that must stay secret.
	AddCredentials func(secrets ...string)
}

// Value is a value in a description. Its methods report a value of the wrong kind themselves.
type Value interface {
	// Text returns a single value as it was written.
	Text() string

	// Items returns the items of a list. It returns nil for any other value.
	Items() []Value

	// Fields calls read for each key of a mapping.
	Fields(read func(name string, v Value))

	// Expand replaces the placeholders in the text or in a part of it, except for the operands.
	Expand(text string, escape Escape) Template

	// Fixed returns a single value with its placeholders replaced. It cannot have operands.
	Fixed() string

	// Reject reports a mistake in the value, which should name its fix.
	Reject(format string, args ...any)

	// RejectOperand reports a mistake at the place of an operand.
	RejectOperand(operand int, why string)
}

// An Escape makes a value stand for itself in one kind of text. before is the text that precedes it.
type Escape func(before, value string) string

// Verbatim is the [Escape] of a text in which no character is special.
func Verbatim(_, value string) string { return value }

// Operands are the values of the placeholders that change with each request. Key, Value and Expected need no
// quotes, and contain no white space.
type Operands struct{ Key, Value, Expected, MemberID, KeyList string }

// All returns the operands in the order of their fields.
func (o Operands) All() [5]string {
	return [...]string{o.Key, o.Value, o.Expected, o.MemberID, o.KeyList}
}

// A Template is a text in which only the operands are still open.
type Template struct {
	Parts []Part
	Tail  string
}

// Part is a fixed text and the operand that follows it.
type Part struct {
	Before  string
	Operand int // an index of [Operands.All]
	Encode  func(string) string
}

// Fill returns the text for one request.
func (t *Template) Fill(o Operands) string { return string(t.AppendTo(nil, o)) }

// AppendTo appends the text for one request.
func (t *Template) AppendTo(text []byte, o Operands) []byte {
	operands := o.All()
	for _, p := range t.Parts {
		text = append(text, p.Before...)
		text = append(text, p.Encode(operands[p.Operand])...)
	}
	return append(text, t.Tail...)
}

// Words is a [Message] that consists of a command and its arguments.
type Words []Template

// WordsSchema is the part of a JSON schema that accepts what [CompileWords] does.
const WordsSchema = `"type": ["string", "number", "array"], "minItems": 1, "items": {"type": ["string", "number"]}`

// CompileWords reads a text of words that white space separates, or a list of words.
func CompileWords(v Value) (words Words) {
	if items := v.Items(); items != nil {
		return lists.Map(items, func(item Value) Template { return item.Expand(item.Text(), Verbatim) })
	}
	text := v.Text()
	for word := range strings.FieldsSeq(text) {
		words = append(words, v.Expand(word, Verbatim))
	}
	if words == nil || strings.ContainsAny(text, `"'`) {
		v.Reject("expected words without quotes; for an argument with spaces, use a list of arguments")
	}
	return words
}

// Describe implements [Message].
func (w Words) Describe(o Operands) string {
	return strings.Join(lists.Map(w, func(t Template) string { return t.Fill(o) }), " ")
}
