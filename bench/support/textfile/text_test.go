package textfile

import (
	"encoding/binary"
	"testing"
	"unicode/utf16"
)

func TestDecode(t *testing.T) {
	const want = "doc: Köln 😀\nseed: 1\n"
	wide := func(order binary.AppendByteOrder) string {
		var out []byte
		for _, u := range utf16.Encode([]rune("\ufeff" + want)) {
			out = order.AppendUint16(out, u)
		}
		return string(out)
	}
	for name, in := range map[string]string{
		"plain": want, "marked": "\ufeff" + want, "little-endian": wide(binary.LittleEndian), "big-endian": wide(binary.BigEndian),
		"returns": "doc: Köln 😀\rseed: 1\r",
	} {
		if got := string(Decode([]byte(in))); got != want {
			t.Errorf("%s: %q", name, got)
		}
	}
	for _, in := range []string{"", "a\r\nb\r\n", "a\rb\n", wide(binary.LittleEndian)[2:], "K\xf6ln\n"} { // whoever reads it complains
		if got := string(Decode([]byte(in))); got != in {
			t.Errorf("%q became %q", in, got)
		}
	}
}
