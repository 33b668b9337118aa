//go:build long

package window

import "testing"

// TestLongAgainstModel has more seeds in this build.
func TestLongAgainstModel(t *testing.T) { TestAgainstModel(t) }
