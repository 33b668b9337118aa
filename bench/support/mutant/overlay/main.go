// Command overlay inserts the mutants into copies of the source files, so that the
// files themselves contain no deliberate bugs. It writes the
// copies to bin/overlay and prints the path of a file for the go command's -overlay flag.
// Run it from the root of the repository, and again after every change to the source:
//
//	go run -tags mutants -overlay "$(go run ./bench/support/mutant/overlay)" ./cmd/consbench mutants
//
// # Format
//
// Every *.pairs file in this directory holds search-and-replace pairs in the format of package
// bench/support/pairs. To add the mutants of another layer, add a file.
//
//	# A comment.
//	@@ raft/follower.go
//	- case c.vote != smr.None:
//	+ case c.vote != smr.None && !mutant.On(mutant.RaftVotesTwice):
//
//	@@ raft/recovery.go
//	  c.term, c.vote = r.term, r.vote
//	+ if mutant.On(mutant.RaftForgetsVote) { c.vote = smr.None }
//
// The replacement must guard its bug with mutant.On, or with mutant.Strike if the bug acts once.
// It must behave like the original while the mutant is off. One build therefore holds all mutants.
// The import of package mutant is added automatically.
//
// The tests of this package are part of the ordinary test suite. They fail if a pair no
// longer matches, if a mutant has no pair, or if a production file imports package mutant.
package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
)

func main() {
	path, err := write()
	if err != nil {
		fmt.Fprintln(os.Stderr, "overlay:", err)
		os.Exit(1)
	}
	fmt.Println(path)
}

// write stores the mutated files in bin/overlay, and returns the path of the overlay file that lists them.
func write() (string, error) {
	root, err := os.Getwd()
	if err != nil {
		return "", err
	}
	files, err := mutate(root)
	if err != nil {
		return "", err
	}
	dir := filepath.Join(root, "bin", "overlay")
	overlay := struct{ Replace map[string]string }{map[string]string{}}
	for name, text := range files {
		// The suffix keeps "go build ./..." from treating the copies as packages.
		path := filepath.Join(dir, name+".txt")
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			return "", err
		}
		if err := update(path, []byte(text)); err != nil {
			return "", err
		}
		overlay.Replace[filepath.Join(root, name)] = path
	}
	data, err := json.MarshalIndent(overlay, "", "\t")
	if err != nil {
		return "", err
	}
	path := filepath.Join(dir, "overlay.json")
	return path, update(path, data)
}

// update writes a file unless it already has the content, because another stage of CI may be compiling it.
func update(path string, content []byte) error {
	if old, err := os.ReadFile(path); err == nil && bytes.Equal(old, content) {
		return nil
	}
	return os.WriteFile(path, content, 0o644)
}
