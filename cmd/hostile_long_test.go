//go:build long

package cmd

import (
	"testing"

	"github.com/consbench/consbench/bench/support/nightly"
)

func TestLongHostile(t *testing.T) {
	nightly.Only(t)
	checkHostile(t, 1)
}
