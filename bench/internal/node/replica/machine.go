package replica

import (
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/internal/node/consistency"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/wal"
)

// stateMachine is the boundary between a [Group] and its [State]. The group uses no field of the state
// and no other method; TestGroupUsesOnlyTheStateMachineInterface checks that. It still holds the concrete
// type, so that the calls that it makes for each read are direct.
type stateMachine interface {
	// Start.
	attach(id smr.NodeID, group int, d *consistency.Digests)
	prefault()
	preload()

	// Apply entries.
	applyEntry(e *smr.Entry, want bool, answers []byte) ([]byte, commandCounts, error)
	newWrites(data []byte) int

	// Read a key, or the result of a command.
	Serve(answers []byte, session uint32, seq uint64, key uint32) []byte
	value(key uint32) []byte
	resultIfApplied(c *command.Command) (result uint64, applied bool)
	predict(answers []byte, c *command.Command) []byte

	// Open a snapshot stream: in parts, or at once for a log in memory.
	streamSize(from section) int
	newEncoder(final int) *encoder
	openStreams() int
	freeze(meta []byte) *frozen
	releaseExcept(keep *frozen)

	// Restore from a snapshot: the log's, one of an earlier release, or a peer's.
	load(index uint64, snapshot wal.Large) (meta []byte, err error)
	Restore(index uint64, image []byte) error
	newReplacement() *decoder
	replace(next *State)

	// Summarize.
	applied() uint64
	Position() Position
	Unordered() bool
	outOfOrder() uint64
}

var _ stateMachine = (*State)(nil)

// prefault maps the pages of a state that is still zero, and allocates the buffers for its snapshots.
func (s *State) prefault() {
	clear(s.Keys)
	clear(s.results)
	if s.partial != nil {
		clear(s.partial.all)
	}
	// One snapshot is durable while the next one is taken.
	s.freeze(nil)
	s.freeze(nil)
	s.releaseExcept(nil)
}

// commandCounts describes an applied entry. Its commands include the duplicates and the Gets.
type commandCounts struct{ commands, duplicates, gets int }

// applyEntry calls [State.Apply], reports the new digest and counts the commands of the entry.
func (s *State) applyEntry(e *smr.Entry, want bool, answers []byte) ([]byte, commandCounts, error) {
	effects, duplicates, gets := s.Commands, s.Duplicates, s.Gets
	answers, err := s.Apply(e, want, answers)
	if err == nil {
		s.mark()
	}
	effects = s.Commands - effects
	duplicates = s.Duplicates - duplicates
	gets = s.Gets - gets
	return answers, commandCounts{int(effects + duplicates + gets), int(duplicates), int(gets)}, err
}

// mark reports the digest for comparison with other replicas. An unordered state reports its
// instances and keys instead.
func (s *State) mark() {
	if s.digests != nil && s.digests.Wants(s.Index) && !s.Unordered() {
		s.digests.Mark(smr.NodeID(s.Node), uint64(s.group)<<command.GroupShift|s.Index, s.Digest)
	}
}

// newWrites counts the commands in data that may write and have not taken effect yet.
func (s *State) newWrites(data []byte) (n int) {
	for len(data) > 0 {
		session, seq, op, size, ok := command.Head(data)
		if !ok || int(session) >= len(s.Sessions) {
			break // Apply reports the error.
		}
		if op.MayWrite() && !s.has(session, seq) {
			n++
		}
		data = data[size:]
	}
	return n
}

// Serve appends to answers the response to a Get, from the current state.
func (s *State) Serve(answers []byte, session uint32, seq uint64, key uint32) []byte {
	return command.AppendValue(answers, s.Node, session, seq, s.Keys[key-1], s.values.get(key))
}

// value returns the value of a key in a key-value state. The next write to the key overwrites it.
func (s *State) value(key uint32) []byte { return s.values.get(key) }

// resultIfApplied returns the result of c if it has taken effect.
func (s *State) resultIfApplied(c *command.Command) (result uint64, applied bool) {
	if !s.has(c.Session, c.Seq) {
		return 0, false
	}
	return s.result(c), true
}

// predict appends to answers the response that c would get if it were applied next.
func (s *State) predict(answers []byte, c *command.Command) []byte {
	if c.Op == command.Get && s.values != nil {
		return s.Serve(answers, c.Session, c.Seq, c.Key)
	}
	result, applied := s.resultIfApplied(c)
	if !applied && c.Key != 0 {
		result = s.Keys[c.Key-1]
	}
	return command.AppendDone(answers, s.Node, c.Session, c.Seq, result)
}

// openStreams returns the number of encoders that track the changes of s.
func (s *State) openStreams() int { return len(s.encoders) }

// newReplacement returns a decoder whose state can replace s once the stream has ended.
func (s *State) newReplacement() *decoder { return s.blank().newDecoder() }

// replace switches to next, which comes from [State.newReplacement], and reports its digest.
func (s *State) replace(next *State) {
	*s = *next
	s.mark()
}

// applied returns the index of the last applied entry.
func (s *State) applied() uint64 { return s.Index }

// outOfOrder returns the union of [command.Seen.Bits] over all sessions.
func (s *State) outOfOrder() (bits uint64) {
	for i := range s.Sessions {
		bits |= s.Sessions[i].Seen.Bits
	}
	return bits
}
