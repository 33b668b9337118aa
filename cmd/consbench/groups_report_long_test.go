//go:build long

package main

import (
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/support/nightly"
)

func TestLongSweepOverGroupsShowsRecovery(t *testing.T) {
	nightly.Only(t)
	text := succeeds(t, words("sweep --over groups=1,4"+crashWithGroups)...)
	for _, row := range []string{"unavailable", "groups.recovery.last"} {
		if !strings.Contains(text, "\n "+row+"\n") {
			t.Errorf("the table lacks %s:\n%s", row, text)
		}
	}
}
