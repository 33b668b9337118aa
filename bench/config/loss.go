package config

import (
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/fault"
)

// HasRandomLoss reports whether --loss or a fault drops a share of the messages or packets of a link. A fault
// that drops all of them is a cut.
func (c *Config) HasRandomLoss() bool {
	faults, _ := fault.Parse(strings.Join(c.Faults, "; ")) // Schedule reports syntax errors.
	dropsSome := func(f fault.Fault) bool { return f.Verb == fault.Loss && f.Amount.Probability() < 1 }
	return c.Loss > 0 || slices.ContainsFunc(faults, dropsSome)
}
