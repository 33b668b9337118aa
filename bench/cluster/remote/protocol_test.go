package remote

import (
	"fmt"
	"hash/crc32"
	"io"
	"reflect"
	"testing"

	"github.com/consbench/consbench/bench/cluster/remote/control"
	"github.com/consbench/consbench/bench/internal/replica"
)

// TestProtocolNumber fails if a field of a control message changes while control.Protocol stays the same.
// It cannot see a change of meaning, or one in a type that encodes itself.
func TestProtocolNumber(t *testing.T) {
	const protocol, checksum = 4, 0x42280bc0
	layout := crc32.NewIEEE()
	fmt.Fprintln(layout, int(msgReported), int(msgStatus))
	for _, message := range []any{
		nodeConfig{}, nodeReady{}, nodeAddr{}, nodeLink{}, replica.Request{}, report{},
		loadConfig{}, loadRequest{}, loadStatus{}, loadInterval{},
	} {
		describeLayout(layout, reflect.TypeOf(message))
	}
	if control.Protocol != protocol || layout.Sum32() != checksum {
		t.Errorf("the messages of protocol %d have changed; increase control.Protocol, and record it here with the checksum %#x",
			protocol, layout.Sum32())
	}
}

// describeLayout writes the names and kinds of the fields that a message of type t carries.
func describeLayout(w io.Writer, t reflect.Type) {
	fmt.Fprintln(w, t.Kind())
	switch t.Kind() {
	case reflect.Array:
		fmt.Fprintln(w, t.Len())
		describeLayout(w, t.Elem())
	case reflect.Slice, reflect.Pointer, reflect.Map:
		describeLayout(w, t.Elem())
	case reflect.Struct:
		isOwn := t.PkgPath() == reflect.TypeFor[report]().PkgPath()
		for field := range t.Fields() {
			if (field.IsExported() || isOwn) && field.Tag.Get("json") != "-" {
				fmt.Fprintln(w, field.Name, field.Tag)
				describeLayout(w, field.Type)
			}
		}
	}
}
