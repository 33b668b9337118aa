package collect

import (
	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/result"
)

// Health converts the health of an external cluster's members to its form in a result.
func Health(members []cluster.MemberHealth) (health result.Health) {
	for _, m := range members {
		health = append(health, result.MemberHealth(m))
	}
	return health
}
