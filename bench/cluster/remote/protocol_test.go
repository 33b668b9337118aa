package remote

import (
	"encoding"
	"fmt"
	"hash/crc32"
	"io"
	"reflect"
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/cluster/remote/control"
	"github.com/consbench/consbench/bench/internal/node/replica"
)

// TestProtocolNumber fails if a field of a control message changes while control.Protocol stays the same.
// It cannot see a change of meaning, or one in a type that encodes itself.
func TestProtocolNumber(t *testing.T) {
	const protocol, checksum = 13, 0x7df103a8
	layout := crc32.NewIEEE()
	fmt.Fprintln(layout, int(msgReported), int(msgStatus))
	for _, message := range []any{
		nodeConfig{}, nodeReady{}, nodeAddr{}, nodeLink{}, replica.Request{}, report{},
		loadConfig{}, loadRequest{}, loadStatus{}, loadInterval{},
	} {
		describeLayout(layout, reflect.TypeOf(message))
	}
	if control.Protocol != protocol || layout.Sum32() != checksum {
		t.Errorf("the messages of protocol %d have changed; increase control.Protocol if a release has that number, "+
			"and record it here with the checksum %#x",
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

// TestEveryOptionReachesTheProcess fails if the configuration of a replica process has a field that JSON leaves out.
// Such a setting would be ignored with --processes and --cluster.
func TestEveryOptionReachesTheProcess(t *testing.T) {
	want := []string{
		"Replica.Protocol",                                                                         // The process finds it by name.
		"Replica.Core.Accesses", "Replica.Core.Memory", "Replica.Core.Offer", "Replica.Core.Share", // The replica sets these.
		"Replica.Core.Probes.hits", // It applies only to simulations.
		"Replica.Sharing",          // It applies only to replicas in the process of their clients.
		"Replica.Mixed.group",      // The replica sets it for each group.
		"Hardware.Storage.Testing", // It applies only to simulations.
	}
	if got := omittedFields(reflect.TypeFor[nodeConfig](), ""); !slices.Equal(got, want) {
		t.Errorf("a replica process does not receive the fields\n%v, but only these may be left out:\n%v", got, want)
	}
}

// omittedFields returns the paths of the fields of t, and of the structs in it, that JSON does not carry.
func omittedFields(t reflect.Type, prefix string) (paths []string) {
	for t.Kind() == reflect.Pointer || t.Kind() == reflect.Slice || t.Kind() == reflect.Map {
		t = t.Elem()
	}
	decodesItself := reflect.PointerTo(t).Implements(reflect.TypeFor[encoding.TextUnmarshaler]())
	if t.Kind() != reflect.Struct || decodesItself {
		return nil
	}
	for field := range t.Fields() {
		if !field.IsExported() || field.Tag.Get("json") == "-" {
			paths = append(paths, prefix+field.Name)
		} else {
			paths = append(paths, omittedFields(field.Type, prefix+field.Name+".")...)
		}
	}
	return paths
}
