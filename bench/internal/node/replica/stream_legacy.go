package replica

import (
	"encoding/binary"
	"fmt"

	"github.com/consbench/consbench/bench/support/crc32c"
)

// Releases up to c01d43a2 wrote two other formats, which can still be read. A state without values
// was an image (version 1), and the core's metadata was stored beside it:
//
//	"CBS1" | checksum of the rest u32 | index | digest | commands | duplicates | sessions | keys   (u64 each)
//	all sessions | all keys | tail | overflow
//
// A key-value state was a stream (version 2) whose runs held only keys. A table took the place of the
// counters:
//
//	index | digest | commands | duplicates | gets | all sessions | tail
//
// The tail consists of all results and, with a partial order:
//
//	executed u64 | all histories | commands in the overflow u64
const (
	legacyImageMagic  = "CBS1"
	legacyImageHeader = 8 + 6*8
	legacyStreamMagic = "CBS2"
)

func isLegacyImage(b []byte) bool {
	return len(b) >= legacyImageHeader && string(b[:4]) == legacyImageMagic
}

// loadLegacyImage fills s, which must not have been loaded, from an image of version 1.
func (s *State) loadLegacyImage(index uint64, image []byte) error {
	if crc32c.Checksum(image[8:]) != binary.LittleEndian.Uint32(image[4:]) {
		return fmt.Errorf("%w: checksum does not match", ErrImage)
	}
	sessions, keys := word(image, 5), word(image, 6)
	fixed := legacyImageHeader + sessionSize*len(s.Sessions) + 8*len(s.Keys) + s.legacyTailSize()
	if sessions != uint64(len(s.Sessions)) || keys != uint64(len(s.Keys)) || len(image) < fixed {
		return fmt.Errorf("%w: %d sessions, %d keys, %d bytes; want %d, %d, %d", ErrImage, sessions, keys, len(image), len(s.Sessions), len(s.Keys), fixed)
	}
	s.Index = word(image, 1)
	s.Digest = word(image, 2)
	s.Commands = word(image, 3)
	s.Duplicates = word(image, 4)
	b := s.loadRecords(image[legacyImageHeader:], sectionSessions, 0, len(s.Sessions))
	commands := s.loadLegacyTail(s.loadRecords(b, sectionKeys, 0, len(s.Keys)))
	overflow := image[fixed:]
	if len(overflow)%outcomeSize != 0 || uint64(len(overflow)/outcomeSize) != commands {
		return fmt.Errorf("%w: it ends with %d bytes for %d commands", ErrImage, len(overflow), commands)
	}
	if err := s.loadOverflow(overflow); err != nil {
		return err
	}
	return checkIndex(s.Index, index)
}

func (s *State) legacyTableSize() int { return 5*8 + sessionSize*len(s.Sessions) + s.legacyTailSize() }

func (s *State) legacyTailSize() int {
	if s.partial == nil {
		return 8 * len(s.results)
	}
	return 8*len(s.results) + 8 + 8*len(s.partial.all) + 8
}

// loadLegacyTail returns the number of commands in the overflow.
func (s *State) loadLegacyTail(b []byte) (overflow uint64) {
	b = loadWords(b, s.results)
	if s.partial == nil {
		return 0
	}
	s.Executed = word(b, 0)
	return word(loadWords(b[8:], s.partial.all), 0)
}
