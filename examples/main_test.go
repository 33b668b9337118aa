//go:build long && unix

package examples

import (
	"testing"

	"github.com/consbench/consbench/bench/support/testdir"
)

func TestMain(m *testing.M) { testdir.Tests{M: m}.Run() }
