package finding

import (
	"slices"

	"github.com/consbench/consbench/bench/config"
)

// Condition is a circumstance under which sides that are otherwise equal often differ.
type Condition uint8

// Conditions.
const (
	Faults Condition = iota
	Regions
	LimitedCPU
)

// untried returns the conditions that none of the configurations has. It returns nil if a configuration is unknown.
func untried(configs []config.Config) (conditions []Condition) {
	some := func(has func(config.Config) bool) bool { return slices.ContainsFunc(configs, has) }
	if len(configs) == 0 || some(func(c config.Config) bool { return c.Nodes == 0 }) {
		return nil
	}
	if !some(func(c config.Config) bool { return len(c.Faults) > 0 }) {
		conditions = append(conditions, Faults)
	}
	if !some(func(c config.Config) bool { return c.Topology != "" }) {
		conditions = append(conditions, Regions)
	}
	if !some(func(c config.Config) bool { return c.RanksThroughput() }) {
		conditions = append(conditions, LimitedCPU)
	}
	return conditions
}
