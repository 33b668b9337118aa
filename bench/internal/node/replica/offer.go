package replica

import (
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/internal/node/consistency"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/arena"
	"github.com/consbench/consbench/bench/smr/window"
)

// Sharing says which copies and checksums a live cluster in one process leaves out. The zero value leaves out none.
type Sharing struct {
	// Blocks lets the cores keep the memory of messages and proposals; see [arena.Offer].
	Blocks bool
	// Unchecked gives a checksum only to a sample of the entries. It requires Blocks and Options.Sample, and that no
	// entry reaches a disk or a socket.
	Unchecked bool
	// Payloads, if not nil, is the pool to which the queued commands refer; see [command.Pieces]. Cores need Blocks for it.
	Payloads []byte
}

// AppendCommands appends queued commands to another queue.
func (s *Sharing) AppendCommands(queue, commands []byte) []byte {
	if s.Payloads == nil {
		return append(queue, commands...)
	}
	return command.AppendReferring(queue, commands)
}

// offerer prepares the proposals of a group so that its core need not copy them.
type offerer struct {
	offer    *arena.Offer       // shared by all groups of the host, so that it stays in the CPU cache
	payloads []byte             // see [Sharing]
	samples  bool               // see Sharing.Unchecked
	sample   consistency.Sample // chooses the entries that get a checksum

	// These fields are used if the queue has only references to the payloads.
	room   arena.Place // where the last proposal was written, unless the core has kept it
	size   int         // the length of that proposal
	queued int         // the length of Group.inbound when it was written; 0 if it has been refilled since
	memory arena.Arena // holds the proposals
}

// newOfferer returns the offerer of a group whose core has a Config.Offer.
func newOfferer(o *Options) *offerer {
	f := &offerer{offer: o.Core.Offer, payloads: o.Sharing.Payloads, samples: o.Sharing.Unchecked}
	f.memory.Shared = o.Core.Memory
	if f.samples {
		shares := o.verifiers()
		if o.Protocol.Leaderless { // Each replica verifies the samples of all proposers.
			shares *= len(o.Core.Peers)
		}
		f.sample = consistency.NewSample(shares, o.Core.Seed)
	}
	return f
}

// verifiers returns the number of replicas of all active groups, which share the budget for verifying entries.
func (o *Options) verifiers() int { return len(o.Core.Peers) * max(o.Groups.Active, 1) }

// propose proposes the first n bytes of the queued commands, with their payloads, and offers the core their memory.
func (f *offerer) propose(core smr.Core, now smr.Time, tag smr.Tag, queue []byte, n int) error {
	data := queue[:n]
	if f.payloads != nil {
		data = f.withPayloads(queue, n)
	}
	f.offer.Proposal = data
	f.offer.Room = f.room
	f.offer.Unchecked = !f.sample.Includes()
	err := core.Propose(now, tag, data)
	f.room, _ = f.offer.Claim(data) // It is zero if the core has claimed it.
	if err == nil && f.samples {
		f.sample.Advance(now, n)
	}
	return err
}

// withPayloads writes the first n bytes of the queued commands to f.room, with payloads in place of their references.
func (f *offerer) withPayloads(queue []byte, n int) []byte {
	if f.room.Block != nil { // The core has refused or copied the previous proposal.
		if f.queued == len(queue) && f.size == n {
			return f.proposal()
		}
		f.memory.Undo(f.room, window.EncodedSize(f.size))
		f.room.Block.Release()
	}
	f.queued = len(queue)
	f.size = n
	f.room = f.memory.Take(window.EncodedSize(n))
	data := f.proposal()
	at := 0
	for piece := range command.Pieces(queue[:n], f.payloads) {
		at += copy(data[at:], piece)
	}
	return data
}

// proposal returns the bytes of f.room that follow the entry's header.
func (f *offerer) proposal() []byte {
	return f.room.Bytes(window.HeaderSize + f.size)[window.HeaderSize:]
}
