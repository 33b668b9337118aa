//go:build long

package local_test

import (
	"testing"

	"github.com/consbench/consbench/bench/support/nightly"
)

func TestLongPowerLoss(t *testing.T) {
	nightly.Only(t)
	losePower(t, 8, true)
}
