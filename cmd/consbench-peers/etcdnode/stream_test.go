package etcdnode

import (
	"bytes"
	"reflect"
	"slices"
	"testing"

	pb "go.etcd.io/raft/v3/raftpb"
)

// TestBacklogGoesInPieces: neither end holds more than a buffer and a message of a backlog, and all of it arrives.
func TestBacklogGoesInPieces(t *testing.T) {
	const size = 10_000
	backlog := make([]pb.Message, 1000)
	for i := range backlog {
		backlog[i] = pb.Message{Type: pb.MsgApp, Index: uint64(i), Entries: []pb.Entry{{Data: bytes.Repeat([]byte{byte(i)}, size)}}}
	}
	var stream bytes.Buffer
	var e encoder
	if err := e.write(&stream, slices.Clone(backlog)); err != nil {
		t.Fatal(err)
	}
	if cap(e.buf) > 2*writeAt {
		t.Errorf("the sender's buffer has grown to %d bytes", cap(e.buf))
	}
	stream.Write([]byte{9, 0, 0, 0, 1}) // a message that is cut off holds none back
	var got []pb.Message
	decode(&stream, func(come []pb.Message) {
		if len(come) > readBuffer/size+1 {
			t.Errorf("%d messages were held back", len(come))
		}
		got = append(got, come...)
	})
	if !reflect.DeepEqual(got, backlog) {
		t.Errorf("the %d messages that came are not the %d that were sent", len(got), len(backlog))
	}
}
