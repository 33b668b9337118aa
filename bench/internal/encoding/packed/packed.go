// Package packed implements a compact binary encoding for plain data. Fixed-size values are
// encoded by encoding/binary in little-endian order. A list is its length as a uvarint,
// followed by its elements. The decoder checks each length against the remaining input, so
// a damaged length cannot cause a large allocation.
package packed

import (
	"encoding/binary"
	"errors"
	"slices"
)

// Append appends v, which must have a fixed size: a number, a bool, or a struct or array of
// those. It panics otherwise.
func Append(dst []byte, v any) []byte {
	dst, err := binary.Append(dst, binary.LittleEndian, v)
	if err != nil {
		panic(err)
	}
	return dst
}

// AppendList appends a list of such values.
func AppendList[T any](dst []byte, list []T) []byte {
	return Append(binary.AppendUvarint(dst, uint64(len(list))), list)
}

// AppendTexts appends a list of strings, each prefixed with its length.
func AppendTexts(dst []byte, texts []string) []byte {
	dst = binary.AppendUvarint(dst, uint64(len(texts)))
	for _, t := range texts {
		dst = append(binary.AppendUvarint(dst, uint64(len(t))), t...)
	}
	return dst
}

// ErrDamaged is returned for bytes that Append and AppendList cannot have written.
var ErrDamaged = errors.New("packed: malformed data")

// Reader decodes values in the order in which they were appended. Errors are sticky and are
// reported by End.
type Reader struct {
	data []byte
	bad  bool
}

// NewReader returns a reader of data.
func NewReader(data []byte) *Reader { return &Reader{data: data} }

// Read reads a value into what v points to.
func (r *Reader) Read(v any) {
	n, err := binary.Decode(r.data, binary.LittleEndian, v)
	if r.bad = r.bad || err != nil; !r.bad {
		r.data = r.data[n:]
	}
}

// length reads the length of a list whose elements take size bytes each, at least.
func (r *Reader) length(size int) int {
	n, used := binary.Uvarint(r.data)
	if r.bad = r.bad || used <= 0 || n > uint64(len(r.data)-used)/uint64(size); r.bad {
		return 0
	}
	r.data = r.data[used:]
	return int(n)
}

// List decodes a list into the memory of used, which may be nil. The result does not alias
// the input.
func List[T any](r *Reader, used []T) []T {
	var one T
	n := r.length(binary.Size(one))
	list := slices.Grow(used[:0], n)[:n]
	if n > 0 {
		r.Read(list)
	}
	return list
}

// Texts reads a list of texts.
func (r *Reader) Texts() (texts []string) {
	for range r.length(1) {
		texts = append(texts, string(List[byte](r, nil)))
	}
	return texts
}

// Refuse marks the input as invalid if bad is true, so that End returns an error.
func (r *Reader) Refuse(bad bool) { r.bad = r.bad || bad }

// End returns ErrDamaged if the input was invalid or has trailing bytes.
func (r *Reader) End() error {
	if r.bad || len(r.data) > 0 {
		return ErrDamaged
	}
	return nil
}
