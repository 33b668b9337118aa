package basic

import (
	"github.com/consbench/consbench/paxos/internal/codec"
	"github.com/consbench/consbench/paxos/internal/roles"
)

// A message of basic Paxos is a Batch, which carries the items of many instances to one peer. The
// entries of the items follow in the message body, in the same order, encoded by package window.

// Op is the type of an Item.
type Op uint8

const (
	OpPrepare  Op = iota + 1 // phase 1a: asks for a promise of Ballot in Slot
	OpPromise                // phase 1b: promises Ballot; Other is the ballot of the attached accepted entry, or 0
	OpReject                 // rejects phase 1a or 2a of Ballot, because the higher ballot Other is promised
	OpAccept                 // phase 2a: asks to accept the attached entry under Ballot
	OpAccepted               // phase 2b: Ballot is durably accepted
	OpChosen                 // notice: the proposal numbered Ballot is chosen in Slot
	OpFetch                  // asks for the chosen entry of Slot; Ballot is that of the sender's accepted entry, or 0
	OpLearn                  // carries the chosen entry of Slot, which has the ballot Ballot
	OpBehind                 // replies that Slot has left the sender's in-memory log; Ballot is 0
	opEnd
)

var opNames = [...]string{"?", "prepare", "promise", "reject", "accept", "accepted", "chosen", "fetch", "learn", "behind"}

func (o Op) String() string {
	if o < opEnd {
		return opNames[o]
	}
	return "?"
}

// Item is one message of one instance. The Op constants describe Ballot and Other; Other is 0
// unless they mention it.
type Item struct {
	Op     Op
	Slot   uint64
	Ballot roles.Ballot
	Other  roles.Ballot
}

// Carries reports whether an encoded entry accompanies the item, and returns the entry's ballot.
func (it Item) Carries() (entry bool, ballot roles.Ballot) {
	switch it.Op {
	case OpAccept, OpLearn:
		return true, it.Ballot
	case OpPromise:
		return it.Other != 0, it.Other
	}
	return false, 0
}

// valid reports whether the fields are consistent with each other.
func (it Item) valid() bool {
	if it.Slot == 0 || it.Slot > codec.MaxSlot || (it.Other != 0 && !roles.Valid(it.Other)) {
		return false
	}
	switch it.Op {
	case OpFetch:
		return (it.Ballot == 0 || roles.Valid(it.Ballot)) && it.Other == 0
	case OpBehind:
		return it.Ballot == 0 && it.Other == 0
	case OpReject:
		return roles.Valid(it.Ballot) && it.Other > it.Ballot
	case OpPromise:
		return roles.Valid(it.Ballot) && it.Other <= it.Ballot
	case OpPrepare, OpAccept, OpAccepted, OpChosen, OpLearn:
		return roles.Valid(it.Ballot) && it.Other == 0
	}
	return false
}
