package arena

// Offer lets a core keep the memory of its current input instead of copying it. The replica describes the input
// before it calls the core, and package window consults the offer when it decodes or encodes an entry.
//
// An Offer belongs to one event loop, and is not safe for concurrent use. A nil Offer offers nothing.
type Offer struct {
	// Proposal is the data that is being proposed. [Offer.Claim] clears it.
	Proposal []byte
	// Room, if it is not zero, locates unused bytes for an entry's header, which Proposal directly follows. It comes
	// with a reference to its block. [Offer.Claim] takes over that reference and clears Room.
	Room Place
	// Unchecked means that the entry of Proposal needs no checksum.
	Unchecked bool

	end   Place // where the message ends; zero if none is offered
	size  int   // of the message
	holds int   // the references to end.Block that Hold has acquired and not yet handed out
}

// MaxOverhead limits the memory that small messages can keep alive. A message is offered only if its block is at most
// this many times as large. That admits 4 KiB in the largest block, the least that the in-process network lends.
const MaxOverhead = 64

// Begin offers the message of the given size at p, which may be zero. Its sender must have written these very
// bytes, because they are not verified. The caller must hold the block until it calls End.
func (o *Offer) Begin(p Place, size int) {
	if p.Block != nil && size*MaxOverhead >= len(p.Block.Bytes) {
		o.end = Place{p.Block, p.Offset + size}
		o.size = size
	}
}

// End withdraws the message.
func (o *Offer) End() {
	if o.holds > 0 {
		o.end.Block.ReleaseN(o.holds)
	}
	o.end.Block = nil
	o.size = 0
	o.holds = 0
}

// Locate returns the place of rest if it is the end of the offered message, and otherwise the zero Place.
func (o *Offer) Locate(rest []byte) Place {
	if o == nil || len(rest) == 0 || len(rest) > o.size {
		return Place{}
	}
	p := Place{o.end.Block, o.end.Offset - len(rest)}
	if &p.Block.Bytes[p.Offset] != &rest[0] {
		return Place{}
	}
	return p
}

// Hold adds a reference to the block of the offered message. It is cheaper than [Block.Hold] for many entries.
func (o *Offer) Hold() {
	if o.holds == 0 {
		o.end.Block.add(holdsAtOnce)
		o.holds = holdsAtOnce
	}
	o.holds--
}

// Claim returns Room and Unchecked if data is the Proposal, and otherwise zero values. It succeeds only once.
func (o *Offer) Claim(data []byte) (room Place, unchecked bool) {
	if o == nil || len(data) == 0 || len(data) != len(o.Proposal) || &data[0] != &o.Proposal[0] {
		return Place{}, false
	}
	room = o.Room
	o.Proposal = nil
	o.Room = Place{}
	return room, o.Unchecked
}
