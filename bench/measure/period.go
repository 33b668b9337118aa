package measure

import (
	"sync/atomic"

	"github.com/consbench/consbench/bench/smr"
)

// Period is the measured period of a run, [from, to). The run sets it when the period begins. It
// is safe to read at any time.
type Period struct {
	from, to atomic.Int64
	_        [112]byte // All event loops read a Period for each command, so it gets its own cache lines.
}

// NewPeriod returns a period that has not begun.
func NewPeriod() *Period {
	p := new(Period)
	p.from.Store(int64(smr.Never))
	return p
}

// Set sets the period to [from, to).
func (p *Period) Set(from, to smr.Time) {
	p.to.Store(int64(to))
	p.from.Store(int64(from))
}

// From returns the start of the period, or Never if it is not known yet.
func (p *Period) From() smr.Time { return smr.Time(p.from.Load()) }

// To returns the end of the period (exclusive).
func (p *Period) To() smr.Time { return smr.Time(p.to.Load()) }

// Has reports whether t lies in the period.
func (p *Period) Has(t smr.Time) bool {
	return int64(t) >= p.from.Load() && int64(t) < p.to.Load()
}
