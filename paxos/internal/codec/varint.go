package codec

import "encoding/binary"

// AppendNumbers appends each number to dst as an unsigned varint.
func AppendNumbers(dst []byte, numbers ...uint64) []byte {
	for _, v := range numbers {
		dst = binary.AppendUvarint(dst, v)
	}
	return dst
}

// Reader decodes unsigned varints. After an error, it returns zeros.
type Reader struct {
	data []byte
	at   int
	bad  bool
}

// NewReader returns a reader at the start of data.
func NewReader(data []byte) Reader { return Reader{data: data} }

// Rest returns the bytes that have not been read.
func (r *Reader) Rest() []byte { return r.data[r.at:] }

// Failed reports whether the input was invalid.
func (r *Reader) Failed() bool { return r.bad }

// Fail marks the input as invalid and discards the rest of it.
func (r *Reader) Fail() { r.at, r.bad = len(r.data), true }

// Next returns the next number. The reader fails unless that number is at most limit and has the
// shortest encoding.
func (r *Reader) Next(limit uint64) uint64 {
	v, size := binary.Uvarint(r.Rest())
	if size <= 0 || v > limit || size > 1 && r.data[r.at+size-1] == 0 {
		r.Fail()
		return 0
	}
	r.at += size
	return v
}

// Fill sets each element of numbers to the result of [Reader.Next].
func (r *Reader) Fill(numbers []uint64, limit uint64) {
	for i := range numbers {
		numbers[i] = r.Next(limit)
	}
}
