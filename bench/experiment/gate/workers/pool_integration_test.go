//go:build long && unix

package workers

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"regexp"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/machine"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/raft"
)

// hogBytes is the memory that a run of the protocol hog takes.
const hogBytes = 200 << 20

// protocols are Raft, and copies of it for which [local] does something else.
var protocols = []smr.Protocol{
	raft.Protocol, renamed("twin"), renamed("crash"), renamed("hog"), renamed("endless"), renamed("deaf"),
	refusing("refuses"), refusing("refuses2"),
}

func renamed(name string) smr.Protocol {
	p := raft.Protocol
	p.Name = name
	return p
}

func refusing(name string) smr.Protocol {
	p := renamed(name)
	p.New = func(smr.Config) (smr.Core, error) { return nil, errors.New("no core") }
	return p
}

func local(o bench.Options) Runner {
	return func(ctx context.Context, cfg bench.Config, known []smr.Protocol, p bench.Progress) (*result.File, error) {
		name, _, _ := cfg.Repetition(max(o.OnlyRun-1, 0))
		if os.Getenv(Env) != "" {
			fmt.Printf("process %d runs %s\nand does not end this line", os.Getpid(), name)
		}
		switch name {
		case "crash":
			panic("a bug in the protocol")
		case "endless":
			<-ctx.Done()
		case "deaf":
			time.Sleep(time.Hour)
		case "hog":
			hog := strings.Repeat("x", hogBytes)
			defer runtime.KeepAlive(hog)
			if allowed, _ := strconv.Atoi(os.Getenv(Env)); allowed < hogBytes {
				<-ctx.Done()
			}
		}
		file, err := o.Run(ctx, cfg, known, p)
		if errors.Is(err, bench.ErrAllFailed) {
			err = nil
		}
		return file, err
	}
}

func TestMain(m *testing.M) {
	if os.Getenv(Env) == "" {
		os.Exit(m.Run())
	}
	fmt.Println("a banner")
	if err := Serve(local, protocols, "use less", os.Stdin, os.Stdout); err != nil {
		panic(err)
	}
}

var unlimited = budget{hard: math.MaxInt64, soft: math.MaxInt64}

// output collects what the workers print, and calls onRun when one begins a run.
type output struct {
	strings.Builder
	onRun func()
}

func (o *output) Write(data []byte) (int, error) {
	if o.onRun != nil && strings.Contains(string(data), " runs ") {
		o.onRun()
	}
	return o.Builder.Write(data)
}

// processes returns how many workers have begun a run, and how many of them still exist.
func (o *output) processes() (started, left int) {
	seen := map[int]bool{}
	for _, match := range regexp.MustCompile(`process (\d+) runs`).FindAllStringSubmatch(o.String(), -1) {
		pid, _ := strconv.Atoi(match[1])
		if !seen[pid] && syscall.Kill(pid, 0) == nil {
			left++
		}
		seen[pid] = true
	}
	return len(seen), left
}

// newPool returns a pool of two workers, none of which may outlive its release.
func newPool(t *testing.T, out *output) *Pool {
	p, err := start(t.Context(), local, protocols, out, 2, unlimited)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		p.Release()
		if started, left := out.processes(); started == 0 || left > 0 {
			t.Errorf("%d of %d workers are left", left, started)
		}
	})
	return p
}

func configOf(protocols ...string) bench.Config {
	c := bench.Defaults()
	c.Protocols, c.Repeat = protocols, 2
	c.Rate, c.Duration = 500, time.Second
	c.Faults = []string{"crash leader at 200ms for 300ms"}
	return c
}

// seeded returns the part of a result that the seeds determine.
func seeded(t *testing.T, file *result.File) string {
	if file == nil {
		return ""
	}
	file.Started = ""
	for i := range file.Runs {
		r := &file.Runs[i]
		r.Wall, r.Heap = 0, nil
		r.PerCommit.Allocs, r.PerCommit.CPU = 0, 0
		r.PerOperation = nil
	}
	var text strings.Builder
	if err := result.Write(&text, file); err != nil {
		t.Fatal(err)
	}
	return text.String()
}

func TestRaceSameResultAsInProcess(t *testing.T) {
	out := new(output)
	pool, o := newPool(t, out), bench.Options{Heap: true}
	for _, names := range [][]string{{"raft", "twin"}, {"refuses", "raft"}, {"refuses", "refuses2"}, {"unknown"}} {
		cfg := configOf(names...)
		want, wantErr := local(o)(t.Context(), cfg, protocols, nil)
		got, err := pool.Runner(o)(t.Context(), cfg, protocols, nil)
		if fmt.Sprint(err) != fmt.Sprint(wantErr) || (got == nil) != (want == nil) {
			t.Fatalf("%v: got the error %v, want %v", names, err, wantErr)
		}
		if got != nil {
			a, b := got.Runs[3].Heap, want.Runs[3].Heap
			if a == nil || math.Abs(float64(a.Live-b.Live)) > 64<<10 || a.Operations != b.Operations {
				t.Errorf("%v: got the heap %+v, want %+v", names, a, b)
			}
		}
		if got, want := seeded(t, got), seeded(t, want); got != want {
			t.Errorf("%v: got\n%s\nwant\n%s", names, got, want)
		}
	}
	if started, _ := out.processes(); started > pool.Size() {
		t.Errorf("a pool of %d has started %d workers", pool.Size(), started)
	}
}

func TestIntegrationInterruptionEndsTheWorkers(t *testing.T) {
	for _, name := range []string{"endless", "deaf"} {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		pool := newPool(t, &output{onRun: cancel})
		if _, err := pool.Runner(bench.Options{})(ctx, configOf(name, "raft"), protocols, nil); err != bench.ErrInterrupted {
			t.Errorf("%s: got the error %v", name, err)
		}
	}
}

func TestIntegrationCrashOfAWorker(t *testing.T) {
	out := new(output)
	run := newPool(t, out).Runner(bench.Options{})
	_, err := run(t.Context(), configOf("raft", "crash"), protocols, nil)
	if !errors.Is(err, ErrLost) || !strings.Contains(out.String(), "panic: a bug in the protocol") {
		t.Errorf("got the error %v and the output\n%s", err, out)
	}
	if _, err := run(t.Context(), configOf("raft"), protocols, nil); err != nil {
		t.Errorf("the next run: %v", err)
	}
}

func TestIntegrationLargeRunGetsAllMemory(t *testing.T) {
	if testing.Short() {
		t.Skip("the race detector multiplies the memory of a run")
	}
	for whole, fits := range map[int64]bool{2 * hogBytes: true, hogBytes / 2: false} {
		pool := newPool(t, new(output))
		pool.Release()
		pool.memory.hard = whole + machine.ResidentMemory()
		file, err := pool.Runner(bench.Options{})(t.Context(), configOf("hog", "raft"), protocols, nil)
		if fits && (err != nil || len(file.Runs) != 4) || !fits && !isShortage(err) {
			t.Errorf("with %d MiB: got the error %v", whole>>20, err)
		}
	}
}

func TestIntegrationOtherProtocolsAreRefused(t *testing.T) {
	if pool, err := start(t.Context(), local, protocols[:1], io.Discard, 2, unlimited); pool != nil || !errors.Is(err, ErrLost) {
		t.Errorf("got the pool %v and the error %v", pool, err)
	}
}
