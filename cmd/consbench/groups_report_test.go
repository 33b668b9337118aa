package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

const crashWithGroups = " --rate 200/s -d 1s --warmup 0s --fault 'crash leader at 100ms'"

func TestPageOfGroups(t *testing.T) {
	path := filepath.Join(t.TempDir(), "groups.html")
	succeeds(t, append(words("run --groups 4 --active-groups 5"+crashWithGroups), "--html", path)...)
	page, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"Groups without a leader", "5 has no effect"} {
		if !strings.Contains(string(page), want) {
			t.Errorf("the page lacks %q", want)
		}
	}
}
