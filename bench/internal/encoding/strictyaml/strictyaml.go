// Package strictyaml reads the YAML files that users write. Unknown keys, duplicate keys, merge keys and tags are
// errors, and so are anchors and aliases unless the format allows them. All errors are reported together, each with its
// line and column.
package strictyaml

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"go.yaml.in/yaml/v4"

	"github.com/consbench/consbench/bench/support/textfile"
)

// MaxSize is the size of the largest file, in bytes. A typical file has about a kilobyte.
const MaxSize = 64 << 10

// maxErrors is the number of errors that are reported.
const maxErrors = 100

// Error describes a problem in a file and its position.
type Error struct {
	File         string
	Line, Column int    // counted from 1; columns are characters
	Path         string // key, such as cluster.nodes; may be empty
	Msg          string
}

func (e *Error) Error() string {
	s := fmt.Sprintf("%s:%d:%d: ", e.File, e.Line, e.Column)
	if e.Path != "" {
		s += e.Path + ": "
	}
	return s + e.Msg
}

// Format holds the rules of one kind of file, and the words with which errors refer to it.
type Format struct {
	Noun     string // such as "scenario"
	FirstKey string // a line with which a file can begin
	Pair     string // any key and its value
	Aliases  bool   // the file may have anchors and aliases

	// Hint returns the end of the error for an unknown key, or "". names are the valid keys at its place.
	Hint func(key string, names []string) string
}

// Decoder reads one file, and collects its errors.
type Decoder struct {
	name   string
	text   []byte
	format Format
	errs   []error
	reader reader // the position of the previous call of Within
}

// NewDecoder returns a decoder for the contents of a file. name is used in errors.
func NewDecoder(name string, file []byte, format Format) *Decoder {
	return &Decoder{name: name, text: joinSurrogates(textfile.Decode(file)), format: format}
}

// Source returns the contents of the file, in UTF-8.
func (d *Decoder) Source() []byte { return d.text }

// Err joins one [Error] per problem, in file order. It returns nil if there are none.
func (d *Decoder) Err() error {
	slices.SortStableFunc(d.errs, func(a, b error) int {
		x, y := a.(*Error), b.(*Error)
		return cmp.Or(x.Line-y.Line, x.Column-y.Column)
	})
	if n := len(d.errs); n > maxErrors {
		first := *d.errs[maxErrors].(*Error)
		first.Path, first.Msg = "", fmt.Sprintf("and %d more errors after this point", n-maxErrors)
		d.errs = append(d.errs[:maxErrors], &first)
	}
	return errors.Join(d.errs...)
}

// AtPosition records an error about the key at path, which may be empty.
func (d *Decoder) AtPosition(line, column int, path, format string, args ...any) {
	d.errs = append(d.errs, &Error{d.name, max(line, 1), max(column, 1), path, fmt.Sprintf(format, args...)})
}

// At records an error at the position of n.
func (d *Decoder) At(n *yaml.Node, path, format string, args ...any) {
	d.AtPosition(n.Line, n.Column, path, format, args...)
}

// surrogates matches a JSON surrogate pair, or any other escape so that it is skipped.
var surrogates = regexp.MustCompile(`\\u[dD][89abAB][0-9a-fA-F]{2}\\u[dD][c-fC-F][0-9a-fA-F]{2}|\\.`)

// joinSurrogates replaces JSON surrogate pairs, which YAML does not support, with the characters
// that they encode.
func joinSurrogates(text []byte) []byte {
	if !json.Valid(text) {
		return text
	}
	return surrogates.ReplaceAllFunc(text, func(escape []byte) []byte {
		var s string
		if len(escape) == 2 || json.Unmarshal(slices.Concat([]byte{'"'}, escape, []byte{'"'}), &s) != nil {
			return escape
		}
		return []byte(s)
	})
}

// Document parses the file as YAML and returns the root node, or nil after an error.
func (d *Decoder) Document() *yaml.Node {
	if len(d.text) > MaxSize {
		d.AtPosition(1, 1, "", "the file is larger than %dKiB, the limit for a %s", MaxSize>>10, d.format.Noun)
		return nil
	}
	for in := d.start(); len(in.rest) > 0; in.next() {
		line, column := in.line, in.column
		r, n := utf8.DecodeRune(in.rest)
		isInvalid := r == utf8.RuneError && n == 1
		isControl := r < ' ' || r == 0x7f
		isSpace := r == '\n' || r == '\t' || r == '\r'
		switch {
		case isInvalid, isControl && !isSpace:
			d.AtPosition(line, column, "", "the file is not UTF-8 text: it contains the byte 0x%02x", in.rest[0])
			return nil
		case r == 0x85 || r == 0x2028 || r == 0x2029: // YAML 1.1 treats these as line breaks, but editors do not
			d.AtPosition(line, column, "", "found the Unicode line separator U+%04X; remove it or use an ordinary line break", r)
			return nil
		case r == 0xa0: // YAML does not treat this as white space
			d.AtPosition(line, column, "", "found a no-break space (U+00A0); use an ordinary space")
			return nil
		}
	}
	var first, second yaml.Node
	loader, err := yaml.NewLoader(bytes.NewReader(d.text))
	if err == nil {
		err = loader.Load(&first)
	}
	if err == nil {
		err = loader.Load(&second)
	}
	root := &first
	if first.Kind == yaml.DocumentNode && len(first.Content) > 0 {
		root = first.Content[0]
	}
	switch {
	case err == nil:
		d.At(&second, "", "a second YAML document begins here; a file can contain only one %s", d.format.Noun)
	case !errors.Is(err, io.EOF):
		d.syntax(err)
	case root.Kind == 0 || root.Kind == yaml.ScalarNode && root.ShortTag() == "!!null":
		d.At(root, "", "the %s is empty; it needs at least one key, such as %s", d.format.Noun, d.format.FirstKey)
	case !d.format.Aliases || d.resolveAliases(root):
		return root
	}
	return nil
}

// syntax records an error of the YAML parser. It replaces messages that do not name the offending
// character.
func (d *Decoder) syntax(err error) {
	e, ok := errors.AsType[*yaml.LoadError](err)
	if !ok {
		d.AtPosition(1, 1, "", "invalid YAML: %v", err)
		return
	}
	line, column, msg := e.Mark.Line, e.Mark.Column, e.Message
	if r := d.start(); r.to(line, column) {
		switch c := r.next(); {
		case c == '\t':
			msg = "found a tab; indent with spaces"
		case strings.Contains(msg, "cannot start any token"):
			msg = fmt.Sprintf("%q cannot start a value; remove it or put the value in quotes", c)
		case strings.Contains(msg, "mapping values are not allowed"):
			msg = `a key is not allowed here; indent the keys of a section equally, and put a value that contains ": " in quotes`
		}
	}
	d.AtPosition(line, column, "", "invalid YAML: %s", msg)
}

// Plain reports whether n has the given kind, and no tag or forbidden anchor or alias. Otherwise it records an
// error, which ends with example if the kind is wrong.
func (d *Decoder) Plain(n *yaml.Node, kind yaml.Kind, path, example string) bool {
	words := map[yaml.Kind]string{yaml.MappingNode: "a mapping of keys to values", yaml.SequenceNode: "a list", yaml.ScalarNode: "a single value"}
	switch {
	case n.Kind == yaml.AliasNode:
		d.At(n, path, "*%s: aliases are not supported; write the value out", Clip(n.Value))
	case n.Anchor != "" && !d.format.Aliases:
		d.At(n, path, "&%s: anchors and aliases are not supported", Clip(n.Anchor))
	case n.Style&yaml.TaggedStyle != 0:
		d.At(n, path, "%s: tags are not supported", Clip(n.Tag))
	case n.Kind == yaml.ScalarNode && n.ShortTag() == "!!null" && n.Kind != kind:
		d.At(n, path, "has no value; expected %s%s", words[kind], example)
	case n.Kind == yaml.ScalarNode && kind == yaml.SequenceNode:
		d.At(n, path, "expected a list but found a single value; write [%s]", Clip(n.Value))
	case n.Kind == yaml.ScalarNode && kind == yaml.MappingNode && strings.Contains(n.Value, ":"):
		d.At(n, path, "%q is not a mapping; put a space after each colon, as in %s", Clip(n.Value), d.format.Pair)
	case n.Kind != kind:
		d.At(n, path, "found %s but expected %s%s", words[n.Kind], words[kind], example)
	default:
		return true
	}
	return false
}

// Clip shortens text that is quoted in an error.
func Clip(s string) string {
	if r := []rune(s); len(r) > 60 {
		return string(r[:57]) + "..."
	}
	return s
}

// Fields calls read for each key of the mapping at the path section, with the path of that key. The key must be one
// of names, unless that is nil.
func (d *Decoder) Fields(n *yaml.Node, section string, names []string, read func(key string, value *yaml.Node, path string)) {
	if !d.Plain(n, yaml.MappingNode, section, "") {
		return
	}
	seen := map[string]int{}
	for i := 0; i+1 < len(n.Content); i += 2 {
		key, value := n.Content[i], n.Content[i+1]
		if !d.Plain(key, yaml.ScalarNode, section, "") {
			continue
		}
		below, known := join(section, Clip(key.Value)), names == nil || slices.Contains(names, key.Value)
		line := seen[key.Value]
		if line == 0 && key.Value != "<<" {
			seen[key.Value] = key.Line
		}
		switch {
		case line != 0:
			d.At(key, below, "duplicate key; it first appears on line %d", line)
		case key.Value == "<<":
			d.At(key, section, "<<: merge keys are not supported; write the keys out")
		case !known && strings.Contains(key.Value, ":"):
			d.At(key, below, "unknown key; put a space after each colon, as in %s", d.format.Pair)
		case !known:
			d.At(key, below, "unknown key%s", cmp.Or(d.format.Hint(key.Value, names), "; the valid keys are "+strings.Join(names, ", ")))
		default:
			read(key.Value, value, below)
		}
	}
}

func join(path, key string) string {
	if path == "" {
		return key
	}
	return path + "." + key
}

// Each reads the items of a list.
func (d *Decoder) Each(n *yaml.Node, path string, item func(n *yaml.Node, path string)) {
	if d.Plain(n, yaml.SequenceNode, path, "") {
		for i, one := range n.Content {
			item(one, path+"["+strconv.Itoa(i)+"]")
		}
	}
}
