package collect

import (
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/result"
)

func TestUsersOfCPUsCoverAllSaturatedPeriods(t *testing.T) {
	saturated := func(from, until int64, own float64) result.Period {
		return result.Period{Limit: &result.Bottleneck{
			Resource: result.ResourceSharedCPUs, Saturated: true, Busy: 1, From: from, Until: until, Length: until - from,
			Users: &result.CPUUsers{Own: own, Servers: 1 - own},
		}}
	}
	limit := limitOfPeriods([]result.Period{saturated(0, 1, 0.4), saturated(1, 4, 0.2)}, result.ResourceClients)
	if got, want := inPercent(limit.Users), []int{25, 75, 0}; !slices.Equal(got, want) {
		t.Errorf("the users of the CPUs are %v, want %v", got, want)
	}
}
