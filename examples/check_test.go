//go:build long && unix

package examples

import (
	"bytes"
	"flag"
	"path/filepath"
	"regexp"
	"strconv"
	"testing"

	"github.com/consbench/consbench/bench/support/nightly"
)

var (
	checkSeeds  = flag.String("check.seeds", "30", "seeds for the unchanged Python example")
	checkShrink = flag.Bool("check.shrink", false, "also shrink and replay each failing case, which takes up to a minute")
)

func TestCheckIsClean(t *testing.T) {
	out := consbench(t, 0, "check", "--exec", python(t, pythonSource), "--seeds", *checkSeeds, "--shrink=false")
	if !bytes.Contains(out, []byte("SKIPPED    the contents of the logs")) {
		t.Errorf("the report does not list the skipped checks:\n%s", out)
	}
}

// TestCheckFindsBugs requires the default seeds to find each planted bug.
func TestCheckFindsBugs(t *testing.T) {
	for _, b := range bugs {
		t.Run(b.name, func(t *testing.T) {
			nightly.Cases(t, "older term committed by counting")
			node, saved := b.plant(t), filepath.Join(t.TempDir(), "case.json")
			t.Chdir(t.TempDir())
			want := "VIOLATION   linearizable"
			if b == voteNotPersisted {
				want = "VIOLATION   one leader per term"
			}
			out := consbench(t, 3, "check", "--exec", node, "--save", saved, "--shrink="+strconv.FormatBool(*checkShrink))
			if !bytes.Contains(out, []byte(want)) || !bytes.Contains(out, []byte(`{"type":`)) {
				t.Fatalf("want %q and messages of the node:\n%s", want, out)
			}
			if !*checkShrink {
				return
			}
			sizes := regexp.MustCompile(`SHRUNK +([\d,]+) events \(was ([\d,]+)\)`).FindSubmatch(out)
			if sizes == nil || bytes.Equal(sizes[1], sizes[2]) {
				t.Errorf("the case was not shrunk:\n%s", out)
			}
			consbench(t, 1, "check", "--replay", saved) // A file alone starts nothing.
			if out := consbench(t, 3, "check", "--exec", node, "--replay", saved); !bytes.Contains(out, []byte(want)) {
				t.Errorf("the saved case does not replay:\n%s", out)
			}
		})
	}
}
