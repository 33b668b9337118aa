package main

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"
)

// TestHTMLFlag checks that --html writes the page that consbench report writes for the saved result, and
// that the page starts with the finding.
func TestHTMLFlag(t *testing.T) {
	dir := t.TempDir()
	saved, direct, later := filepath.Join(dir, "r.json"), filepath.Join(dir, "direct.html"), filepath.Join(dir, "later.html")
	for command, finding := range map[string]string{
		"run -d 1s --clients 2 --fault 'crash leader at 200ms for 300ms'": "Three simulated Raft replicas ",
		"elections --figure16 --trials 20":                                "The results match ",
		"elections --trials 50":                                           "Median time until a new leader",
	} {
		// So few trials need not match the published figure, which gives status 99.
		if status, out := consbench(append(words(command), "--quiet", "-o", saved, "--html", direct)...); status != 0 && status != 99 {
			t.Fatalf("%s: status %d\n%s", command, status, out)
		}
		succeeds(t, "report", saved, "--quiet", "--html", later)
		got, err := os.ReadFile(direct)
		if err != nil {
			t.Fatal(err)
		}
		want, err := os.ReadFile(later)
		if err != nil {
			t.Fatal(err)
		}
		if !bytes.Equal(got, want) {
			t.Errorf("%s: --html and consbench report write different pages", command)
		}
		if !bytes.Contains(got, []byte("</h1>\n<p class=\"finding\">"+finding)) {
			t.Errorf("%s: the page does not start with %q", command, finding)
		}
	}
}
