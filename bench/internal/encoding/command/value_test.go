package command

import (
	"bytes"
	"encoding/binary"
	"math"
	"testing"
)

func TestValueResponses(t *testing.T) {
	for n := range 20 {
		value := bytes.Repeat([]byte{0xab}, n)
		first := AppendDone(nil, 1, 2, 3, 4)
		both := AppendValue(first, 1, 7, 8, 9, value)
		encoded := both[AnswerLen(both):]
		if size := len(encoded); size%8 != 0 || size != ValueAnswerSize(n) || size != AnswerLen(encoded) {
			t.Fatalf("%d bytes: the response has %d bytes; ValueAnswerSize is %d and AnswerLen is %d", n, size, ValueAnswerSize(n), AnswerLen(encoded))
		}
		if got := ValueOf(encoded); !bytes.Equal(got, value) {
			t.Errorf("%d bytes: got the value %x", n, got)
		}
		for cut := range len(encoded) {
			if got := AnswerLen(encoded[:cut]); got != 0 {
				t.Errorf("%d bytes: the first %d bytes of the response count as %d", n, cut, got)
			}
		}
	}
}

func TestValueWithAnImpossibleSize(t *testing.T) {
	encoded := AppendValue(nil, 1, 2, 3, 4, make([]byte, 8))
	for _, size := range []uint64{9, MaxPayload + 1, math.MaxInt64, math.MaxUint64} {
		binary.LittleEndian.PutUint64(encoded[AnswerSize:], size)
		if got := AnswerLen(encoded); got != 0 {
			t.Errorf("size %d: AnswerLen is %d", size, got)
		}
	}
}

func TestInitialValues(t *testing.T) {
	for n := 1; n < 20; n++ {
		value := make([]byte, n)
		PutInitial(value, 5)
		if !IsInitial(value, 5) || IsInitial(value, 6) {
			t.Errorf("%d bytes: %x is initial for key 5: %v, for key 6: %v", n, value, IsInitial(value, 5), IsInitial(value, 6))
		}
		for i := range value {
			if value[i] ^= 1; IsInitial(value, 5) {
				t.Errorf("%d bytes: a change of byte %d goes unnoticed", n, i)
			}
			value[i] ^= 1
		}
	}
}
