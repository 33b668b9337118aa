package described

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/buger/jsonparser"

	"github.com/consbench/consbench/bench/internal/described/protocol"
)

// A selector finds something in a reply. Exactly one of status, path and pattern is set.
type selector struct {
	origin string // its place in the file

	status  int
	path    []string // to a field of JSON, in the syntax of package jsonparser
	pattern *regexp.Regexp
}

// selectors are alternatives. They are nil if the description does not have their key.
type selectors []selector

// httpStatus matches the selectors that are not patterns although they could be.
var httpStatus = regexp.MustCompile(`^[1-5]\d\d$`)

func parseSelector(text string) (s selector, err error) {
	switch {
	case httpStatus.MatchString(text):
		s.status, err = strconv.Atoi(text)
	case strings.HasPrefix(text, "$.") || strings.HasPrefix(text, "$["): // No useful pattern begins like this.
		steps := strings.ReplaceAll(text[1:], "[", ".[")
		s.path = strings.FieldsFunc(steps, func(r rune) bool { return r == '.' })
		if i := slices.IndexFunc(s.path, isUnsupported); i >= 0 {
			err = fmt.Errorf("a JSON path cannot have the step %q; use only keys such as .kvs and indexes such as [0], "+
				"or a regular expression", s.path[i])
		}
	default:
		s.pattern, err = regexp.Compile(text)
	}
	return s, err
}

// find returns what the first selector that matches has selected: a field that is neither null nor false, the first
// group of a pattern or else its whole match, or the body of a reply with the right status.
func (all selectors) find(r *protocol.Reply) (found []byte, ok bool) {
	for _, s := range all {
		switch {
		case s.pattern != nil:
			if match := s.pattern.FindSubmatch(r.Body); match != nil {
				return match[min(1, len(match)-1)], true
			}
		case s.status == 0:
			value, kind := lookUp(r.Body, s.path)
			isFalse := kind == jsonparser.Boolean && string(value) == "false"
			if kind != jsonparser.NotExist && kind != jsonparser.Null && !isFalse {
				return decodeJSON(value, kind), true
			}
		case s.status == r.Status:
			return r.Body, true
		}
	}
	return nil, false
}

// lookUp returns the value at a path in a text of JSON. It takes one step at a time, because package jsonparser would
// apply an index to the next array in the text if the field before the index is not an array.
func lookUp(text []byte, path []string) (value []byte, kind jsonparser.ValueType) {
	if len(path) == 0 {
		value, kind, _, _ = jsonparser.Get(text)
		return value, kind
	}
	value, kind = text, jsonparser.Array // A command may print other text before its JSON.
	if bytes.HasPrefix(text, []byte("{")) || !isIndex(path[0]) {
		kind = jsonparser.Object
	}
	for _, step := range path {
		container := jsonparser.Object
		if isIndex(step) {
			container = jsonparser.Array
		}
		if kind != container {
			return nil, jsonparser.NotExist
		}
		var err error
		if value, kind, _, err = jsonparser.Get(value, step); err != nil {
			return nil, jsonparser.NotExist
		}
	}
	return value, kind
}

var plainIndex = regexp.MustCompile(`^\[\d+\]$`)

// isUnsupported reports whether a step of a path is a wildcard, a filter, a slice, a quoted key or a negative index.
func isUnsupported(step string) bool {
	return step == "*" || isIndex(step) && !plainIndex.MatchString(step)
}

func isIndex(step string) bool { return strings.HasPrefix(step, "[") }

// decodeJSON replaces the escape sequences in a value of JSON if it is a valid string.
func decodeJSON(value []byte, kind jsonparser.ValueType) []byte {
	if kind != jsonparser.String {
		return value
	}
	if text, err := jsonparser.Unescape(value, nil); err == nil {
		return text
	}
	return value
}

// match reports whether any selector finds something.
func (all selectors) match(r *protocol.Reply) bool {
	_, ok := all.find(r)
	return ok
}

// hasStatus reports whether any selector is an HTTP status.
func (all selectors) hasStatus() bool {
	return slices.ContainsFunc(all, func(s selector) bool { return s.status != 0 })
}

// nameStatus reports whether one of the selectors is the given HTTP status.
func (all selectors) nameStatus(status int) bool {
	return status != 0 && slices.ContainsFunc(all, func(s selector) bool { return s.status == status })
}

// matching returns the place of the first selector that finds something, or "".
func (all selectors) matching(r *protocol.Reply) (origin string) {
	for i := range all {
		if all[i : i+1].match(r) {
			return all[i].origin
		}
	}
	return ""
}

// each returns all matches of the patterns, and the items of the arrays that the paths select.
func (all selectors) each(r *protocol.Reply) (items [][]byte) {
	for _, s := range all {
		if s.pattern != nil {
			items = append(items, s.pattern.FindAll(r.Body, -1)...)
		} else if array, kind := lookUp(r.Body, s.path); s.status == 0 && kind == jsonparser.Array {
			add := func(item []byte, kind jsonparser.ValueType, _ int, _ error) {
				items = append(items, decodeJSON(item, kind))
			}
			_, _ = jsonparser.ArrayEach(array, add)
		}
	}
	return items
}
