// Package codec contains the encoding that both Paxos protocols use for messages and records.
package codec

import (
	"fmt"
	"strings"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/window"
	"github.com/consbench/consbench/paxos/internal/roles"
)

// MaxSlot is the highest slot that a message or record may name. It ensures that slot+1 never
// overflows.
const MaxSlot = 1 << 62

// Malformed returns an error that wraps smr.ErrMalformed.
func Malformed(format string, args ...any) error {
	return fmt.Errorf("paxos: %w: %s", smr.ErrMalformed, fmt.Sprintf(format, args...))
}

// DescribeValue formats the commands or the membership in an entry.
func DescribeValue(e *window.Encoded) string {
	if !e.Membership {
		return smr.Name(e.Data)
	}
	m, err := smr.ParseMembership(e.Data, smr.MaxNodes)
	if err != nil {
		return "invalid membership"
	}
	return "membership (" + m.String() + ")"
}

// DescribeEntries formats the slot, ballot and data of up to eight consecutive encoded entries.
func DescribeEntries(run []byte) string {
	var words []string
	for len(run) > 0 && len(words) < 8 {
		e, rest, err := window.Decode(run)
		if err != nil {
			return "truncated or corrupt entries"
		}
		words = append(words, fmt.Sprintf("%d of %v = %s", e.Index, roles.Ballot(e.Ballot), DescribeValue(&e)))
		run = rest
	}
	switch {
	case len(words) == 0:
		return "no entries"
	case len(run) > 0:
		words = append(words, "...")
	}
	return "entries " + strings.Join(words, ", ")
}
