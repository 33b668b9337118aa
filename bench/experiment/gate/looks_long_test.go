//go:build long

package gate

import (
	"testing"

	"github.com/consbench/consbench/bench/support/nightly"
)

func TestLongLooksKeepTheLevel(t *testing.T) {
	nightly.Only(t)
	looksKeepTheLevel(t, 2000)
}

func TestLongSeesIsCaught(t *testing.T) {
	nightly.Only(t)
	seesIsCaught(t, 1000)
}
