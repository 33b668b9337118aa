package wording

import (
	"fmt"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/report/content/internal/contenttest"
	"github.com/consbench/consbench/bench/result"
)

// TestUsersOfCPUsGolden shows saturated CPUs that consbench, the servers or other programs have used most.
func TestUsersOfCPUsGolden(t *testing.T) {
	c := config.Defaults()
	c.Network, c.Exec = config.NetworkInproc, config.Described("server.yaml")
	var text strings.Builder
	for _, b := range []result.Bottleneck{
		{Resource: result.ResourceGenerator, Saturated: true, Busy: 0.95, Users: &result.CPUUsers{Own: 0.55, Servers: 0.4}},
		{Resource: result.ResourceSharedCPUs, Saturated: true, Busy: 1, Users: &result.CPUUsers{Own: 0.2, Servers: 0.7, Others: 0.1}},
		{Resource: result.ResourceUnknown, Busy: 0.19, Users: &result.CPUUsers{Own: 0.1, Servers: 0.09, Others: 0.8}},
	} {
		fmt.Fprintln(&text, Bottleneck(&c, &b)[0].Text())
	}
	contenttest.Golden(t, "users-of-cpus.txt", text.String())
}
