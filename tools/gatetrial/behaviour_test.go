package main

import (
	"slices"
	"testing"
)

func TestJudgedChangesApply(t *testing.T) {
	for _, c := range slices.Concat(judgedChanges, reseedings(1)) {
		if files, err := c.edit(root); err != nil || len(files) == 0 || c.harmful() != (c.harm != "") {
			t.Errorf("%s edits %d files and expects the harm %q: %v", c.name, len(files), c.harm, err)
		}
	}
}
