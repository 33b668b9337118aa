package main

import (
	"fmt"
	"os/exec"
	"strconv"

	"github.com/consbench/consbench/bench/support/child"
)

// seedsPerCommit is the size of the largest part, so that the seeds of different commits do not overlap.
const seedsPerCommit = 100_000

// firstSeedOf returns the first seed for the commit with the given hash. It uses five digits of the hash, which give
// a million ranges of seeds that are still short enough to type.
func firstSeedOf(commit string) (uint64, error) {
	number, err := strconv.ParseUint(fmt.Sprintf("%.5s", commit), 16, 64)
	return number*seedsPerCommit + 1, err
}

// firstSeedIn returns the first seed for the commit that is checked out in dir.
func firstSeedIn(dir string) (uint64, error) {
	commit, err := child.Output(exec.Command("git", "-C", dir, "rev-parse", "HEAD"))
	if err != nil {
		return 0, err
	}
	return firstSeedOf(string(commit))
}
