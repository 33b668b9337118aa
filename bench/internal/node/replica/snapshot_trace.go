package replica

import (
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/watch"
)

// tracePiece reports a snapshot chunk or its acknowledgement, which cores do not see.
func (g *Group) tracePiece(k watch.Kind, peer smr.NodeID, channel uint8, head, body []byte) {
	if g.Pieces == nil {
		return
	}
	e := watch.Event{Kind: k, Node: g.id, Peer: peer}
	var a chunkAck
	if c, ok := decodeChunk(head); ok && channel == channelChunk {
		e.Text = fmt.Sprintf("snapshot %d, streamed since entry %d: %d bytes at offset %d", c.id, c.index, len(c.data)+len(body), c.offset)
	} else if channel != channelAck || !a.decode(head) {
		return
	} else if a.echo == 0 {
		e.Text = fmt.Sprintf("snapshot %d: unknown transfer", a.id)
	} else {
		e.Text = fmt.Sprintf("snapshot %d: %d bytes received", a.id, a.received)
		if len(a.gaps) > 0 {
			e.Text += fmt.Sprintf(", first gap at offset %d", a.gaps[0].Lo)
		}
	}
	g.Pieces(&e)
}

// traceDrop reports that the host does not process a message from a peer, and why.
func (g *Group) traceDrop(from smr.NodeID, head, body []byte, why string) {
	if g.Pieces != nil {
		g.Pieces(&watch.Event{Kind: watch.Dropped, Node: from, Peer: g.id, Data: slices.Concat(head, body), Text: why})
	}
}
