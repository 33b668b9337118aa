// Command soak runs the randomized tests on many more seeds than CI does.
//
//	make soak                                # about 45 minutes on two CPUs
//	make soak SOAK=-long TIME=1h             # continue the long soak for an hour
//	make soak SOAK='-only flow -first 5001'  # some of the parts, on other seeds
//
// Each part in parts.go is divided into shards of at most about a minute, and all parts get the same time. The first
// seed follows from the commit. The result of a shard is saved under the hash of its test binary and arguments, so a
// later soak of the same code and seeds runs only what is missing.
//
// The exit status is 0 if nothing has failed, even if parts are incomplete. It is 1 if a shard or a part has failed,
// or if the default soak has used more than two CPU-hours. It is 2 for a usage error, and 130 after an interruption.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"regexp"
	"runtime"
	"syscall"

	"github.com/consbench/consbench/bench/support/lists"
)

func main() {
	s, err := parseFlags(os.Args[1:])
	if err != nil {
		fmt.Fprintln(os.Stderr, "soak:", err)
		os.Exit(2)
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	err = s.run(ctx)
	switch {
	case ctx.Err() != nil:
		fmt.Fprintln(os.Stderr, "soak: interrupted; the same command continues after the shards that have finished")
		os.Exit(130)
	case err != nil:
		fmt.Fprintln(os.Stderr, "soak:", err)
		os.Exit(1)
	}
}

func parseFlags(args []string) (*soak, error) {
	s := &soak{out: os.Stdout, progress: os.Stderr}
	flags := flag.NewFlagSet("soak", flag.ExitOnError)
	flags.DurationVar(&s.limit, "time", 0, "time to divide among the parts, such as 10m (default: run all shards)")
	flags.IntVar(&s.jobs, "jobs", runtime.GOMAXPROCS(0), "number of shards to run in parallel")
	flags.Uint64Var(&s.first, "first", 0, "first seed of each part (default: derived from the commit)")
	long := flags.Bool("long", false, "run the long soak, which takes about five hours on two CPUs")
	only := flags.String("only", "", "run only the parts whose names match this regular `expression`")
	root := flags.String("root", "..", "root `directory` of the repository")
	if err := flags.Parse(args); err != nil {
		return nil, err
	}
	switch {
	case flags.NArg() > 0:
		return nil, fmt.Errorf("unexpected argument %q; use -only to select parts", flags.Arg(0))
	case s.limit < 0:
		return nil, errors.New("-time must be positive, such as 30m")
	case s.jobs < 1:
		return nil, errors.New("-jobs must be at least 1")
	}
	selected, err := regexp.Compile(*only)
	if err != nil {
		return nil, fmt.Errorf("-only: %w", err)
	}
	s.parts = lists.Filter(allParts(*long), func(p part) bool { return selected.MatchString(p.name) })
	if len(s.parts) == 0 {
		return nil, fmt.Errorf("-only: no part matches %q; tools/soak/parts.go lists their names", *only)
	}
	if s.first == 0 {
		if s.first, err = firstSeedIn(*root); err != nil {
			fmt.Fprintln(s.progress, "soak: the commit is unknown, so the first seed is 1; -first selects another:", err)
			s.first = 1
		}
	}
	s.root, err = filepath.Abs(*root)
	s.dir = filepath.Join(s.root, "bin", "soak")
	return s, err
}
