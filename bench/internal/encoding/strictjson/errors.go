package strictjson

import (
	"bytes"
	"encoding"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"fmt"
	"io"
	"reflect"
	"strconv"
	"strings"
	"unicode/utf8"
)

// A FormatError describes invalid data and its position.
type FormatError struct {
	Field  string // such as runs[0].commands.offered; empty for the whole document
	Offset int    // byte offset of the problem; -1 if it has no single position
	Line   int    // counted from 1
	Msg    string
}

func (e *FormatError) Error() string {
	s := e.Msg
	if e.Field != "" {
		s = e.Field + ": " + s
	}
	if e.Offset >= 0 {
		s += fmt.Sprintf(" (line %d, byte %d)", e.Line, e.Offset)
	}
	return s
}

// errorAt returns the error for a problem at an offset of data.
func errorAt(data []byte, offset int, pointer jsontext.Pointer, msg string) error {
	var path string
	for token := range pointer.Tokens() {
		if _, err := strconv.Atoi(token); err == nil {
			path += "[" + token + "]"
		} else {
			path += "." + token
		}
	}
	line := 1 + bytes.Count(data[:offset], []byte("\n"))
	return &FormatError{Field: strings.TrimPrefix(path, "."), Offset: offset, Line: line, Msg: msg}
}

// syntaxError explains why data is not JSON.
func syntaxError(data []byte, e *jsontext.SyntacticError) error {
	for i, r := range string(data) {
		if isInvalid := r == utf8.RuneError && !bytes.HasPrefix(data[i:], []byte(string(r))); isInvalid || r == 0 {
			return errorAt(data, i, "", fmt.Sprintf("not UTF-8 text: it contains the byte 0x%02x", data[i]))
		}
	}
	offset := int(e.ByteOffset)
	switch word := wordAt(data, offset); {
	case errors.Is(e, io.ErrUnexpectedEOF):
		return errorAt(data, len(data), "", "truncated: it ends in the middle of a value")
	case errors.Is(e, jsontext.ErrDuplicateName):
		return errorAt(data, offset, e.JSONPointer, "duplicate field")
	case notNumbers[strings.ToLower(strings.TrimLeft(word, "+-"))]:
		return errorAt(data, offset, e.JSONPointer, word+" is not a valid JSON number")
	case strings.HasSuffix(e.Err.Error(), "after top-level value"):
		return errorAt(data, offset, "", "unexpected data after the end of the JSON value")
	}
	return errorAt(data, offset, "", "not JSON: "+e.Err.Error())
}

// notNumbers lists the special float values that other languages write but JSON does not allow.
var notNumbers = map[string]bool{"nan": true, "inf": true, "infinity": true}

// wordAt returns the word that contains data[i].
func wordAt(data []byte, i int) string {
	inWord := func(r rune) bool { return r == '+' || r == '-' || r|0x20 >= 'a' && r|0x20 <= 'z' }
	before, after := bytes.TrimRightFunc(data[:i], inWord), bytes.TrimLeftFunc(data[i:], inWord)
	return string(data[len(before) : len(data)-len(after)])
}

// valueError explains why a JSON value does not fit its Go type.
func valueError(data []byte, e *json.SemanticError) error {
	pointer, msg := e.JSONPointer, fmt.Sprint(e.Err)
	if missing, isMissing := errors.AsType[missingField](e.Err); isMissing {
		pointer = pointer.AppendToken(string(missing))
	}
	switch {
	case e.Err == json.ErrUnknownName:
		msg = "unknown field"
	case e.Err == strconv.ErrRange:
		msg = string(e.JSONValue) + " is out of range"
	case e.Err == nil:
		msg = "found " + kindNames[e.JSONKind] + " but expected " + kindFor(e.GoType)
	}
	return errorAt(data, int(e.ByteOffset), pointer, msg)
}

var kindNames = map[jsontext.Kind]string{
	'{': "an object", '[': "a list", '"': "a string", '0': "a number", 't': "true or false", 'f': "true or false", 'n': "null",
}

// kindFor names the value that encodes t, in the words of kindNames.
func kindFor(t reflect.Type) string {
	isText := reflect.PointerTo(t).Implements(reflect.TypeFor[encoding.TextUnmarshaler]())
	switch kind := t.Kind(); {
	case kind == reflect.String || isText:
		return "a string"
	case kind == reflect.Struct || kind == reflect.Map:
		return "an object"
	case kind == reflect.Slice || kind == reflect.Array:
		return "a list"
	case kind == reflect.Bool:
		return "true or false"
	}
	return "a number"
}
