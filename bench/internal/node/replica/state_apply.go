package replica

import (
	"fmt"
	"math/bits"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
)

// fold mixes v into digest d; order matters. The multiplier is the 64-bit golden
// ratio's, the finisher the high half of the product.
func fold(d, v uint64) uint64 {
	hi, lo := bits.Mul64(d^v, 0x9e3779b97f4a7c15)
	return hi ^ lo ^ bits.RotateLeft64(v, 29)
}

// Apply applies the entry after Index and appends to answers, if want, one answer
// for each command in it.
func (s *State) Apply(e *smr.Entry, want bool, answers []byte) ([]byte, error) {
	if e.Index != s.Index+1 {
		panic(fmt.Sprintf("replica: the core committed entry %d directly after entry %d", e.Index, s.Index))
	}
	s.Index = e.Index
	if s.partial != nil {
		return s.applyPartial(e, want, answers)
	}
	s.Digest = fold(fold(s.Digest, e.Index), uint64(e.Sum)|uint64(len(e.Data))<<32)
	if e.Membership {
		return answers, nil
	}
	data := e.Data
	// Only the general loop reports changes to streams.
	if len(s.encoders) == 0 {
		if len(s.Keys) == 0 {
			data, answers = s.applyPlain(data, want, answers)
		} else if s.values == nil {
			data, answers = s.applyKeyed(data, want, answers)
		}
		if len(data) == 0 {
			return answers, nil
		}
	}
	return s.applyCommands(e.Index, data, want, answers)
}

// applyCommands applies any commands of the entry at index.
func (s *State) applyCommands(index uint64, data []byte, want bool, answers []byte) ([]byte, error) {
	var c command.Command
	for len(data) > 0 {
		size, err := c.Decode(data)
		if err != nil {
			return answers, fmt.Errorf("entry %d: %w", index, err)
		}
		id, seq, key := c.Session, c.Seq, c.Key
		if int(id) >= len(s.Sessions) || int(key) > len(s.Keys) {
			return answers, fmt.Errorf("entry %d: session %d, key %d: %w", index, id, key, command.ErrMalformed)
		}
		payload := command.Payload(data)
		data = data[size:]
		if c.Op == command.Get && s.values != nil {
			s.Gets++
			if want {
				answers = s.Serve(answers, id, seq, key)
			}
			continue
		}
		session := &s.Sessions[id]
		if session.Seen.Add(seq) {
			session.Effects++
			s.Commands++
			s.changed(sectionSessions, int(id))
			s.Digest = fold(s.Digest, command.ID(id, seq))
			if key != 0 {
				previous := s.do(&c, payload)
				if s.values != nil { // Include the previous version, so that a wrong snapshot shows even if it is overwritten.
					s.Digest = fold(s.Digest, previous)
				}
				*s.resultOf(id, seq) = previous // setResult is not inlined.
				s.changed(sectionResults, s.resultIndex(id, seq))
			}
		} else {
			s.Duplicates++
		}
		if want {
			result := uint64(0)
			if key != 0 {
				result = *s.resultOf(id, seq)
			}
			answers = command.AppendDone(answers, s.Node, id, seq, result)
		}
	}
	return answers, nil
}

// applyPlain is the fast path of [State.Apply]. It applies commands for as long as they have no key
// and arrive in the order of their sessions, and returns the rest of data. Unlike the general loop,
// it keeps its variables in registers. BenchmarkApply takes about 40% more CPU time without it.
func (s *State) applyPlain(data []byte, want bool, answers []byte) (rest, newAnswers []byte) {
	d := s.Digest
	for {
		id, seq, size, plain := command.Plain(data)
		if !plain || int(id) >= len(s.Sessions) {
			break
		}
		session := &s.Sessions[id]
		if session.Seen != (command.Seen{Base: seq}) {
			break
		}
		session.Seen.Base++
		session.Effects++
		s.Commands++
		d = fold(d, command.ID(id, seq))
		data = data[size:]
		if want {
			answers = command.AppendDone(answers, s.Node, id, seq, 0)
		}
	}
	s.Digest = d
	return data, answers
}

// applyKeyed is [State.applyPlain] for commands with a key, in a state without values.
// BenchmarkApplyKeys takes about 50% more CPU time without it.
func (s *State) applyKeyed(data []byte, want bool, answers []byte) (rest, newAnswers []byte) {
	d := s.Digest
	for {
		id, seq, key, op, expect, size := command.Keyed(data)
		if size == 0 || int(id) >= len(s.Sessions) || int(key) > len(s.Keys) {
			break
		}
		session := &s.Sessions[id]
		if session.Seen != (command.Seen{Base: seq}) {
			break
		}
		session.Seen.Base++
		session.Effects++
		s.Commands++
		d = fold(d, command.ID(id, seq))
		previous := s.Keys[key-1]
		s.Keys[key-1] = op.Do(previous, expect, command.ID(id, seq))
		*s.resultOf(id, seq) = previous
		data = data[size:]
		if want {
			answers = command.AppendDone(answers, s.Node, id, seq, previous)
		}
	}
	s.Digest = d
	return data, answers
}

// do executes a command on its key and returns the key's previous version.
func (s *State) do(c *command.Command, payload []byte) (previous uint64) {
	previous = s.Keys[c.Key-1]
	id := command.ID(c.Session, c.Seq)
	version := c.Op.Do(previous, c.Expect, id)
	s.Keys[c.Key-1] = version
	tracksWrites := s.values != nil || len(s.encoders) > 0
	if tracksWrites && version == id { // The last test is hard to predict.
		s.changed(sectionKeys, int(c.Key-1))
		if s.values != nil {
			s.setValue(c.Key, previous, payload)
		}
	}
	return previous
}

// setResult stores the result of a command in case it is retried.
func (s *State) setResult(session uint32, seq, result uint64) {
	i := s.resultIndex(session, seq)
	s.results[i] = result
	s.changed(sectionResults, i)
}
