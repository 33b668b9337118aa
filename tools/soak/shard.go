package main

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/support/atomicfile"
	"github.com/consbench/consbench/bench/support/sample"
)

// A shard is a range of the seeds of one part. It runs in its own process, on one CPU.
type shard struct {
	part   part
	binary binary
	first  uint64
	seeds  int

	stem   string  // the path of its files, without their extensions
	result *result // nil until it has finished
}

// result is what is saved of a finished shard, beside its log.
type result struct {
	Failure string          `json:"failure,omitempty"`
	Reports []sample.Report `json:"reports,omitempty"`
	CPU     time.Duration   `json:"cpu_ns"`
	Elapsed time.Duration   `json:"elapsed_ns"`
}

// passingLine matches the lines of verbose output that only list the tests.
var passingLine = regexp.MustCompile(`(?m)^ *(=== [A-Z]+|--- PASS:) .*\n`)

func (s *shard) String() string {
	return fmt.Sprintf("%s, seeds %d to %d", s.part.name, s.first, s.first+uint64(s.seeds)-1)
}

func (s *shard) finished() bool { return s.result != nil }

// nominalTime returns the time that the shard should take on a quiet machine.
func (s *shard) nominalTime() time.Duration {
	return time.Minute * time.Duration(s.seeds) / time.Duration(s.part.perMinute)
}

func (s *shard) logPath() string { return s.stem + ".log" }

// pattern returns the value of -run that selects exactly the part's test.
func (s *shard) pattern() string { return "^" + strings.ReplaceAll(s.part.test, "/", "$/^") + "$" }

func (s *shard) flags() string {
	return strings.NewReplacer("{first}", fmt.Sprint(s.first), "{seeds}", fmt.Sprint(s.seeds)).Replace(s.part.flags)
}

// replay returns the command that runs the shard again.
func (s *shard) replay() string {
	return fmt.Sprintf("go test -C %s -tags long,nightly -run '%s' %s", s.part.dir, s.pattern(), s.flags())
}

// load chooses the names of the shard's files in dir, and reads its result if the same code has already run it.
func (s *shard) load(dir string) error {
	key := sha256.Sum256(fmt.Append(nil, s.binary.hash, s.replay()))
	s.stem = filepath.Join(dir, fmt.Sprintf("%s-%d-%x", strings.ReplaceAll(s.part.name, "/", "-"), s.first, key[:6]))
	saved, err := os.ReadFile(s.stem + ".json")
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	if err := json.Unmarshal(saved, &s.result); err != nil {
		return fmt.Errorf("%s.json: %w; delete the file to run the shard again", s.stem, err)
	}
	return nil
}

// run runs the shard with its temporary files in scratch, and saves its log and result. A failed test is a result.
// A process that was interrupted or killed has none, so the next soak runs it again.
func (s *shard) run(ctx context.Context, scratch string) error {
	args := append([]string{"-test.v", "-test.timeout=30m", "-test.run=" + s.pattern()}, strings.Fields(s.flags())...)
	test := exec.CommandContext(ctx, s.binary.path, args...)
	test.Dir = s.binary.dir
	test.Env = append(os.Environ(), "GOMAXPROCS=1", "TMPDIR="+scratch)
	start := time.Now()
	output, err := test.CombinedOutput()
	if ctx.Err() != nil {
		return ctx.Err()
	}
	if test.ProcessState == nil || !test.ProcessState.Exited() {
		return err
	}

	r := &result{CPU: test.ProcessState.UserTime() + test.ProcessState.SystemTime(), Elapsed: time.Since(start)}
	switch {
	case err != nil:
		r.Failure = "FAILED"
	case !regexp.MustCompile(`--- PASS: ` + s.part.test + ` \(`).Match(output):
		r.Failure = "FAILED, because " + s.part.test + " is missing or was skipped"
	}
	if r.Reports, err = sample.Reports(string(output)); err != nil {
		return err
	}
	return s.save(r, passingLine.ReplaceAll(output, nil))
}

func (s *shard) save(r *result, log []byte) error {
	if err := atomicfile.WriteFile(s.logPath(), log); err != nil {
		return err
	}
	text, err := json.Marshal(r)
	if err != nil {
		return err
	}
	s.result = r
	return atomicfile.WriteFile(s.stem+".json", text)
}
