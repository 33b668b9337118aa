//go:build long

package systemtest

import (
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/result"
)

func TestLongGroupResultWarnings(t *testing.T) {
	for flags, want := range map[string]bool{
		"clients,29": true, "clients,30": false, "clients,1000,keys,1": true, "clients,1000,keys,3000": false,
		"clients,1000,keys,3000,groups,32,nodes,17,fault,crash node 1 at 10ms,duration,150ms": false,
	} {
		if r := groupsResult(t, strings.Split("duration,20ms,"+flags, ",")...); r.Warned(result.WarnGroupLoad) != want {
			t.Errorf("%s: warnings %q", flags, r.Warnings)
		}
	}
}
