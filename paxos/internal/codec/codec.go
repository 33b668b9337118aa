// Package codec contains the encoding that the Paxos protocols share for messages and records.
package codec

import (
	"fmt"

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

// DescribeEntries is [window.Describe] for entries with Paxos ballots.
func DescribeEntries(run []byte) string {
	return window.Describe(run, roles.DescribeBallot)
}
