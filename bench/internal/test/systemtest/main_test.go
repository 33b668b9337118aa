package systemtest

import (
	"runtime"
	"testing"

	"github.com/consbench/consbench/bench/support/testdir"
)

func TestMain(m *testing.M) {
	// Each run starts with a garbage collection. This unused memory prevents further ones, and keeps
	// the runtime from returning pages to the system between runs.
	ballast := make([]byte, 64<<20)
	testdir.Tests{M: m}.Run()
	runtime.KeepAlive(ballast)
}
