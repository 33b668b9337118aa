package transcript

import (
	"cmp"
	"fmt"
	"hash/fnv"

	"github.com/consbench/consbench/bench/smr/watch"
	"github.com/consbench/consbench/netsim"
)

// networkReasons explains why the network drops a message. A host gives its reasons in full.
var networkReasons = map[string]string{
	netsim.DropCut.String():     "the link is cut",
	netsim.DropLost.String():    "the network lost it",
	netsim.DropFull.String():    "a queue of the network is full",
	netsim.DropDown.String():    "the recipient is down",
	netsim.DropInvalid.String(): "it is too large or corrupt",
}

// drops is what a recorder needs to describe dropped messages.
type drops struct {
	sent     map[uint64]bool // the hashes of the cores' messages; the protocol cannot describe any others
	received Event           // the last message that reached a core
}

// RecordDrops makes r emit [Dropped] events. Its memory then grows with the number of messages.
func (r *Recorder) RecordDrops() { r.drops = &drops{sent: make(map[uint64]bool)} }

// IgnoreDrops ends the effect of [Recorder.RecordDrops], and frees its memory.
func (r *Recorder) IgnoreDrops() { r.drops = nil }

func hash(message []byte) uint64 {
	h := fnv.New64a()
	h.Write(message)
	return h.Sum64()
}

// dropped emits a message that the network or a host dropped, or that a core refused.
func (r *Recorder) dropped(e *watch.Event) {
	if r.drops == nil {
		return
	}
	made := Event{At: e.At, Kind: Dropped, Node: e.Node, Peer: e.Peer, Reason: cmp.Or(networkReasons[e.Text], e.Text)}
	switch {
	case e.Kind == watch.Refused:
		last := &r.drops.received
		made.Node, made.Peer = last.Peer, last.Node
		made.Text, made.Label = last.Text, last.Label
		made.Reason = fmt.Sprintf("the core refused it: %v", e.Err)
	case r.drops.sent[hash(e.Data)]:
		made.Text = r.describe(r.protocol.Describe, "frame", e.Data, nil)
		made.Label = r.label(made.Text)
	default: // such as a snapshot chunk, or a bundle of several groups' messages
		made.Text = fmt.Sprintf("a frame of %d bytes between the hosts", len(e.Data))
	}
	r.emit(made)
}
