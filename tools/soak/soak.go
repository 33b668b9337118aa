package main

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/consbench/consbench/bench/support/lists"
)

// soak holds the options of one invocation.
type soak struct {
	parts []part
	root  string        // the root directory of the repository
	dir   string        // the directory of the saved results
	first uint64        // the first seed of each part
	limit time.Duration // no shard starts after this time; 0 means no limit
	jobs  int

	out      io.Writer // receives the summary
	progress io.Writer
	mu       sync.Mutex // guards the schedules and progress while shards run
}

// binary is the compiled tests of one package.
type binary struct {
	path string
	dir  string // the package's directory, in which its tests run
	hash [sha256.Size]byte
}

// run runs the missing shards, and prints the summary of all shards that this code has run so far.
func (s *soak) run(ctx context.Context) error {
	if err := os.MkdirAll(s.dir, 0o755); err != nil {
		return err
	}
	scratch, err := os.MkdirTemp("", "consbench-soak-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch)
	binaries, err := s.build(ctx, scratch)
	if err != nil {
		return err
	}
	shards, err := s.plan(binaries)
	if err != nil {
		return err
	}
	err = s.runMissing(ctx, shards, scratch)
	return errors.Join(err, summarize(s.out, s.parts, shards), checkCost(shards))
}

// build compiles the tests of all parts into scratch, and returns them by the directories of their packages.
// All are built at the start, so that the source may be edited during the soak.
func (s *soak) build(ctx context.Context, scratch string) (map[string]binary, error) {
	binaries := map[string]binary{}
	for _, p := range s.parts {
		if _, built := binaries[p.dir]; built {
			continue
		}
		fmt.Fprintln(s.progress, "building the tests of", p.dir)
		b := binary{
			path: filepath.Join(scratch, fmt.Sprint(len(binaries), ".test.exe")), // Windows needs the extension.
			dir:  filepath.Join(s.root, p.dir),
		}
		// Without the state of the repository, the binary's hash depends only on the code.
		build := exec.CommandContext(ctx, "go", "test", "-c", "-vet=off", "-tags=long,nightly", "-trimpath", "-buildvcs=false",
			"-ldflags=-w -buildid=", "-o", b.path)
		build.Dir = b.dir
		if out, err := build.CombinedOutput(); err != nil {
			return nil, fmt.Errorf("cannot build the tests of %s: %w\n%s", p.dir, err, out)
		}
		content, err := os.ReadFile(b.path)
		if err != nil {
			return nil, err
		}
		b.hash = sha256.Sum256(content)
		binaries[p.dir] = b
	}
	return binaries, nil
}

// plan returns all shards with their saved results. The first seed also chooses the part that comes first, so that
// short soaks of different commits skip different parts.
func (s *soak) plan(binaries map[string]binary) ([]*shard, error) {
	var shards []*shard
	firstPart := s.first / seedsPerCommit % uint64(len(s.parts))
	rotated := slices.Concat(s.parts[firstPart:], s.parts[:firstPart])
	// A part without seeds cannot be divided, and would delay the first shards of the others by minutes.
	divisible := lists.Filter(rotated, func(p part) bool { return p.seeds > 1 })
	whole := lists.Filter(rotated, func(p part) bool { return p.seeds == 1 })
	for _, p := range slices.Concat(divisible, whole) {
		for offset := 0; offset < p.seeds; offset += p.shardSeeds(offset) {
			next := &shard{
				part:   p,
				binary: binaries[p.dir],
				first:  s.first + uint64(offset),
				seeds:  p.shardSeeds(offset),
			}
			if err := next.load(s.dir); err != nil {
				return nil, err
			}
			shards = append(shards, next)
		}
	}
	return shards, nil
}

// runMissing runs the shards without a result until the time is up. A failed shard does not stop it. The parts that
// mostly wait run one after another in an additional job, so that they leave no CPU idle.
func (s *soak) runMissing(ctx context.Context, shards []*shard, scratch string) error {
	finished := lists.Count(shards, (*shard).finished)
	fmt.Fprintf(s.progress, "%d of %d shards have already run on this code\n", finished, len(shards))
	waiting := lists.Filter(shards, func(next *shard) bool { return next.part.mostlyWaits() })
	computing := lists.Filter(shards, func(next *shard) bool { return !next.part.mostlyWaits() })
	queues, ctx := errgroup.WithContext(ctx)
	queues.Go(func() error { return s.runQueue(ctx, newSchedule(computing), s.jobs, scratch) })
	queues.Go(func() error { return s.runQueue(ctx, newSchedule(waiting), 1, scratch) })
	return queues.Wait()
}

// runQueue runs the shards of a schedule, at most parallel at once.
func (s *soak) runQueue(ctx context.Context, turns *schedule, parallel int, scratch string) error {
	start := time.Now()
	jobs, ctx := errgroup.WithContext(ctx)
	jobs.SetLimit(parallel)
	for i := range len(turns.waiting) {
		jobs.Go(func() error {
			timeIsUp := s.limit != 0 && time.Since(start) >= s.limit
			if timeIsUp && i > 0 { // Every invocation makes progress.
				return nil
			}
			s.mu.Lock()
			next := turns.take()
			s.mu.Unlock()
			if err := next.run(ctx, scratch); err != nil {
				return fmt.Errorf("%v: %w", next, err)
			}
			s.mu.Lock()
			defer s.mu.Unlock()
			turns.finish(next)
			fmt.Fprintf(s.progress, "%v: %s (%.0f CPU-seconds)\n", next, cmp.Or(next.result.Failure, "ok"), next.result.CPU.Seconds())
			return nil
		})
	}
	return jobs.Wait()
}
