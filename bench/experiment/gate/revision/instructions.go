package revision

import (
	"context"
	"errors"
	"fmt"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/support/textfile"
)

// ErrNoValgrind reports that [Instructions] cannot count on this machine.
var ErrNoValgrind = errors.New("valgrind is not on the PATH")

// Instructions returns the CPU instructions per command that the old and the new binary execute in a
// simulated run of one protocol. Unlike times, these counts vary by less than 1% on a busy machine. After an
// increase of 1.5 to 5%, it counts again and returns the lowest count of each side.
//
// The run takes place under valgrind, because most virtual machines do not expose the hardware counters
// that perf needs. named has the same meaning as in [Binary.Program].
func Instructions(ctx context.Context, cfg bench.Config, named []string, old, now *Binary) (sides [2]float64, _ error) {
	sides = [2]float64{math.Inf(1), math.Inf(1)}
	for range maxCounts {
		for i, b := range []*Binary{old, now} {
			count, err := b.countInstructions(ctx, cfg, named)
			if err != nil {
				return sides, err
			}
			sides[i] = min(sides[i], count)
		}
		if growth := sides[1]/sides[0] - 1; growth < 0.015 || growth > 0.05 {
			break
		}
	}
	return sides, nil
}

// countInstructions runs cfg once under valgrind, whose log is written next to the binary.
func (b *Binary) countInstructions(ctx context.Context, cfg bench.Config, named []string) (perCommand float64, _ error) {
	valgrind, err := exec.LookPath("valgrind")
	if err != nil {
		return 0, ErrNoValgrind
	}
	dir, err := os.MkdirTemp(filepath.Dir(b.Path), "valgrind-")
	if err != nil {
		return 0, err
	}
	log := filepath.Join(dir, "instructions.txt")
	command := []string{valgrind, "--tool=cachegrind", "--cache-sim=no", "--cachegrind-out-file=/dev/null", "--log-file=" + log}
	// Valgrind does not support RDTSCP, and asynchronous preemption would make the count vary.
	// GOGC=off covers process startup, before cfg.GOGC takes effect.
	env := []string{"GOMAXPROCS=1", "GOGC=off", "GODEBUG=cpu.rdtscp=off,asyncpreemptoff=1"}
	cfg.GOGC = 100_000 // avoid garbage collection, whose cost depends on timing
	cfg.Repeat = 1
	file, err := b.runUnder(ctx, command, env, named, cfg)
	if err != nil {
		return 0, err
	}
	if len(file.Runs) != 1 || file.Runs[0].Totals.Commits == 0 {
		return 0, fmt.Errorf("%s committed no commands under valgrind", b.name)
	}
	total, err := readInstructions(log)
	return total / float64(file.Runs[0].Totals.Commits), err
}

// maxCounts is how often [Instructions] counts each side if noise could explain an increase.
const maxCounts = 3

// totalLine matches the instruction total in cachegrind's log.
var totalLine = regexp.MustCompile(`I\s+refs:\s+([0-9,]+)`)

func readInstructions(log string) (float64, error) {
	text, err := textfile.Tail(log, 1<<20)
	if err != nil {
		return 0, err
	}
	found := totalLine.FindSubmatch(text)
	if found == nil {
		return 0, errors.New("valgrind reported no instruction count")
	}
	n, err := strconv.ParseFloat(strings.ReplaceAll(string(found[1]), ",", ""), 64)
	if err == nil && n < 10e6 { // a normal run executes about 100 million
		err = errors.New("the count is so low that process startup dominates it")
	}
	return n, err
}
