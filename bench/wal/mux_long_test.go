//go:build long

package wal

import "testing"

// TestLongGroupsAgainstAModel has more seeds in this build.
func TestLongGroupsAgainstAModel(t *testing.T) { TestGroupsAgainstAModel(t) }
