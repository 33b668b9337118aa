//go:build unix

package program_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// evidenceOf simulates a node, and returns a function that reads a file of the only evidence folder.
func evidenceOf(t *testing.T, traits string, settings ...string) (read func(name string) string) {
	t.Helper()
	dir := t.TempDir()
	settings = append(settings, "network=sim", "delay=1ms", "rate=200/s", "keys=10", "storage=disk", "dir="+dir)
	r, err := run(node("+simulation +status +data_dir "+traits), settings...)
	if err == nil {
		err = r.Err()
	}
	left, _ := os.ReadDir(dir)
	if len(left) != 1 {
		t.Fatalf("the run left %v, want one folder; its error is %v", left, err)
	}
	folder := filepath.Join(dir, left[0].Name())
	wantText(t, err, folder)
	return func(name string) string {
		text, err := os.ReadFile(filepath.Join(folder, name))
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
}

func TestEvidenceHasOneClock(t *testing.T) {
	read := evidenceOf(t, "stale verbose", "duration=1s", "fault=isolate node 1 at 10ms")
	explanation := read("explanation.txt")
	wantText(t, explanation, "stale read", "add --read-mode stale", `"isolate n1" from 10.000ms to 1000.000ms`, "cannot be ordered")
	match := regexp.MustCompile(`from n1 at (\d+\.\d\d)`).FindStringSubmatch(explanation)
	if match == nil {
		t.Fatalf("the explanation does not name the node: %s", explanation)
	}
	for name, pattern := range map[string]string{"n1.log": ` %s\dms  reads`, "history.csv": `,%s\d+,1,n1,read,`} {
		if !regexp.MustCompile(fmt.Sprintf(pattern, match[1])).MatchString(read(name)) {
			t.Errorf("%s has no read at %sms:\n%s", name, match[1], read(name))
		}
	}
	wantText(t, read("timeline.txt"), " 10.000ms  FAULT: isolate n1", "n2 is a leader in term 1")
	wantText(t, read("linearizability.html"), "by n1")
}

func TestEvidenceOfDataLoss(t *testing.T) {
	for _, at := range []string{"100ms for 10ms", "290ms"} { // The node stores nothing.
		read := evidenceOf(t, "", "fault=crash all at "+at)
		wantText(t, read("explanation.txt"), "data loss", "answered by n2", "later reported absent", `"crash `)
		if strings.Contains(read("explanation.txt"), "add --read-mode stale") {
			t.Error("the explanation suggests stale reads, which would not excuse the loss")
		}
	}
}

func TestEvidenceOfANodeThatDies(t *testing.T) {
	read := evidenceOf(t, "dies", "fault=crash node 3 at 100ms for 10ms")
	wantText(t, read("explanation.txt"), "n3 ended by itself", `"crash n3", had ended at 110.000ms`)
	wantText(t, read("timeline.txt"), " 110.000ms  n3 ended by itself")
	wantText(t, read("n3.log"), " 110.000ms  started")
	wantText(t, read("history.csv"), ",n2,write,")
}

func TestEvidenceHasTheErrors(t *testing.T) {
	wantText(t, evidenceOf(t, "rejects dies", "fault=crash node 3 at 200ms for 10ms")("history.csv"), ",refused,code 11")
}

// The simulation runs twice, but only one cluster may remain.
func TestDataDirectoriesAreKept(t *testing.T) {
	dir := t.TempDir()
	r := simulate(t, "+data_dir", "CORRECT", "keep=true", "dir="+dir)
	kept, _ := filepath.Glob(filepath.Join(dir, "*", "*"))
	want := []string{filepath.Join(r.DataDir, "n1"), filepath.Join(r.DataDir, "n2"), filepath.Join(r.DataDir, "n3")}
	if !slices.Equal(kept, want) {
		t.Errorf("the run left %q, want %q", kept, want)
	}
}
