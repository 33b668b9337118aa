package local

import (
	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/measure"
)

// States returns the names and the state machines of the first group.
func (c *Cluster) States() ([]string, []*replica.State) {
	names, groups := c.Groups()
	return names, groups[0].States
}

// Events returns the election events of the first group.
func (c *Cluster) Events() []*measure.EventLog {
	_, groups := c.Groups()
	return groups[0].Elections
}
