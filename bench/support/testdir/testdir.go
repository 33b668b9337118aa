// Package testdir gives the tests of a package their own temporary directory. A run that is not CORRECT leaves its
// evidence there, and parallel tests cannot change the environment themselves. After a failure the directory stays, and
// .ci/pack-failures finds it by its name.
package testdir

import (
	"fmt"
	"os"
	"testing"
)

// Tests are the tests of a package, for use in its TestMain.
type Tests struct{ *testing.M }

// Run runs the tests and returns their exit status. It removes the directory if they have passed.
func (t Tests) Run() int {
	dir, err := os.MkdirTemp("", "test")
	if err != nil {
		panic(err)
	}
	os.Setenv("TMPDIR", dir)
	os.Setenv("TMP", dir) // Windows
	status := t.M.Run()
	if status == 0 {
		os.RemoveAll(dir)
	} else if os.Remove(dir) != nil { // It is not empty.
		fmt.Fprintln(os.Stderr, "the files of the failed tests are in", dir)
	}
	return status
}

// New is like [testing.T.TempDir], but keeps the directory if the test fails. It is for the files of a live run, whose
// failure may never recur.
func New(t testing.TB) string {
	t.Helper()
	dir, err := os.MkdirTemp("", "run")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if t.Failed() {
			t.Log("the files of this test are in", dir)
		} else if err := os.RemoveAll(dir); err != nil {
			t.Error(err)
		}
	})
	return dir
}
