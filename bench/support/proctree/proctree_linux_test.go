package proctree

import (
	"os"
	"slices"
	"testing"
)

func TestSearchFindsOnlyChildren(t *testing.T) {
	self := os.Getpid()
	if siblings := searchChildren(os.Getppid()); !slices.Contains(siblings, self) {
		t.Errorf("the children of the parent are %v, without %d", siblings, self)
	}
	if children := searchChildren(self); len(children) > 0 {
		t.Errorf("found the children %v, but started none", children)
	}
}
