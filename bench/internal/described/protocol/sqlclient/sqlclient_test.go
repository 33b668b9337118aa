package sqlclient

import (
	"reflect"
	"testing"
)

func TestOnlyByteaIsDecoded(t *testing.T) {
	for _, c := range []struct {
		isHex      bool
		text, want []byte
	}{
		{true, []byte(`\x3161`), []byte("1a")},
		{true, []byte(`\x`), []byte{}},
		{true, []byte("3161"), []byte("3161")},
		{true, nil, nil},
		{false, []byte(`\x3161`), []byte(`\x3161`)},
	} {
		r := Result{Rows: [][][]byte{{c.text}}, IsHex: c.isHex}
		r.decodeBytes()
		if got := r.Rows[0][0]; !reflect.DeepEqual(got, c.want) {
			t.Errorf("%#v became %#v, want %#v", c.text, got, c.want)
		}
	}
}
