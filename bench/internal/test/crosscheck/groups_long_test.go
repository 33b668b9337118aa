//go:build long

package crosscheck

import "testing"

// TestLongGroupMeasurements runs the test of make test, which has more seeds in this build.
func TestLongGroupMeasurements(t *testing.T) { TestGroupMeasurements(t) }
