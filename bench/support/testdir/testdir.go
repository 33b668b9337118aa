// Package testdir gives the tests of a package their own temporary directory. A run that is not CORRECT leaves its
// evidence there, and parallel tests cannot change the environment themselves.
package testdir

import (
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
	}
	return status
}
