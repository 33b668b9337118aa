// Package workers executes the simulated runs of a gate on all cores.
//
// A gate judges the heap and the allocations of a run, which Go counts only for a whole process. Each run therefore
// goes to a worker, which is a child process that executes one run at a time. A worker is this program, started with
// the same arguments and with [Env], so it also has the protocols of a user's own program.
//
// The unit of work is one run, which is one protocol of a configuration with one seed.
package workers

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"runtime"
	"runtime/debug"
	"slices"
	"sync"

	"golang.org/x/sync/semaphore"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/experiment/internal/parallel"
	"github.com/consbench/consbench/bench/machine"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/async"
	"github.com/consbench/consbench/bench/support/lists"
)

// Runner has the signature of [bench.Run].
type Runner = func(context.Context, bench.Config, []smr.Protocol, bench.Progress) (*result.File, error)

// Local returns a function that executes runs in this process. A result in which every run failed is not an error.
type Local func(bench.Options) Runner

// ErrLost is wrapped by the error of a run whose worker crashed or ran out of memory. Unlike a run that does not
// complete, it must end the gate.
var ErrLost = errors.New("a worker process stopped")

// Pool executes several runs at a time. It is safe for concurrent use.
type Pool struct {
	size      int
	local     Local
	protocols []string // which the workers must have
	stderr    io.Writer
	memory    budget
	slots     *semaphore.Weighted // A run takes one, or all if it needs all the memory.

	mu   sync.Mutex
	idle []*worker
}

// budget holds the limits on the memory of a process, in bytes.
type budget struct {
	hard int64 // a run stops before it takes more
	soft int64 // the garbage collector's limit, as in GOMEMLIMIT

	isShare bool // a run that reaches the hard limit gets another attempt with more memory
}

// ownBudget returns the limits that this process shares with its workers.
func ownBudget() budget {
	b := budget{hard: machine.MemoryLimits().Shared, soft: debug.SetMemoryLimit(-1)}
	if b.hard == 0 {
		b.hard = math.MaxInt64
	}
	return b
}

// workers returns how many workers fit. As in package parallel, they are expected to take half of the memory.
func (b budget) workers() int64 { return min(b.hard, b.soft) / (2 * parallel.Unmeasured) }

// share returns the limits of one of n workers. One more share remains for their parent.
func (b budget) share(n int) budget {
	bytes := min(b.hard, b.soft) / int64(n+1)
	return budget{hard: bytes, soft: bytes - bytes/4, isShare: true}
}

// Start returns a pool with a worker for each core, as far as memory allows. It returns nil if that would be only one,
// and an error if this program does not start as a worker with the known protocols. The caller should then execute
// the runs itself, one at a time. What the workers print goes to stderr.
func Start(ctx context.Context, local Local, known []smr.Protocol, stderr io.Writer) (*Pool, error) {
	return start(ctx, local, known, stderr, runtime.GOMAXPROCS(0), ownBudget())
}

func start(ctx context.Context, local Local, known []smr.Protocol, stderr io.Writer, cores int, memory budget) (*Pool, error) {
	size := min(int64(cores), memory.workers())
	if size <= 1 {
		return nil, nil
	}
	p := &Pool{
		size: int(size), local: local, protocols: coreNames(known), stderr: &async.Writer{To: stderr},
		memory: memory, slots: semaphore.NewWeighted(size),
	}
	first, err := p.startWorker(ctx, memory.share(p.size))
	if err != nil {
		return nil, err
	}
	p.put(first)
	return p, nil
}

// coreNames returns the names of the protocols that are part of the program, unlike that of --exec.
func coreNames(known []smr.Protocol) []string {
	return config.ProtocolNames(lists.Filter(known, func(p smr.Protocol) bool { return p.Command == "" }))
}

// Size returns the number of runs that p executes at a time.
func (p *Pool) Size() int { return p.size }

// Release ends the workers that have no run, and waits for them. A later run starts another.
func (p *Pool) Release() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, w := range p.idle {
		w.stop()
	}
	p.idle = nil
}

// Runner returns a function that gives the same results as that of [Local] for o, but reports no progress of
// simulations. It must get the protocols that [Start] got, or those of programs. Live runs stay in this process.
func (p *Pool) Runner(o bench.Options) Runner {
	return func(ctx context.Context, cfg bench.Config, known []smr.Protocol, progress bench.Progress) (*result.File, error) {
		if cfg.Network != bench.NetworkSim {
			return p.local(o)(ctx, cfg, known, progress)
		}
		cfg = cfg.Completed()
		if err := cfg.Validate(known); err != nil {
			return nil, err
		}
		parts := make([]part, len(cfg.Protocols)*cfg.Repetitions())
		var running sync.WaitGroup
		for i := range parts {
			if p.slots.Acquire(ctx, 1) != nil {
				parts[i].err = bench.ErrInterrupted
				break
			}
			one := o
			one.OnlyRun = i + 1
			running.Go(func() { parts[i].file, parts[i].err = p.run(ctx, one, cfg, known) })
		}
		running.Wait()
		return combine(&cfg, parts)
	}
}

// run executes the run that o selects, and releases the slot that the caller has acquired for it.
func (p *Pool) run(ctx context.Context, o bench.Options, cfg bench.Config, known []smr.Protocol) (*result.File, error) {
	name, _, _ := cfg.Repetition(o.OnlyRun - 1)
	if !slices.Contains(p.protocols, name) { // The nodes of a program are processes, and its heap is not measured.
		defer p.slots.Release(1)
		return p.local(o)(ctx, cfg, known, nil)
	}
	r := request{Config: cfg, Evidence: cfg.Evidence, Floors: bench.Floors(cfg.Dir), Run: o.OnlyRun, Heap: o.Heap}
	file, err := p.runShared(ctx, r)
	p.slots.Release(1)
	if isShortage(err) {
		return p.runAlone(ctx, r)
	}
	return file, err
}

// isShortage reports whether a run was stopped because it reached the limit of its worker's memory.
func isShortage(err error) bool {
	_, isMemory := errors.AsType[*machine.MemoryError](err)
	return isMemory && errors.Is(err, ErrLost)
}

// runShared executes a run in a worker that has a share of the memory.
func (p *Pool) runShared(ctx context.Context, r request) (_ *result.File, err error) {
	w := p.take()
	if w == nil {
		if w, err = p.startWorker(ctx, p.memory.share(p.size)); err != nil {
			return nil, err
		}
	}
	file, err := w.run(ctx, r)
	if !w.stopped {
		p.put(w)
	}
	return file, err
}

// runAlone executes a run in a worker that has all the memory, when the other runs have ended.
func (p *Pool) runAlone(ctx context.Context, r request) (*result.File, error) {
	if p.slots.Acquire(ctx, int64(p.size)) != nil {
		return nil, bench.ErrInterrupted
	}
	defer p.slots.Release(int64(p.size))
	p.Release()
	own := machine.ResidentMemory()
	w, err := p.startWorker(ctx, budget{hard: max(p.memory.hard-own, 1), soft: max(p.memory.soft-own, 1)})
	if err != nil {
		return nil, err
	}
	defer w.stop()
	return w.run(ctx, r)
}

// take returns an idle worker, or nil if there is none.
func (p *Pool) take() *worker {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.idle) == 0 {
		return nil
	}
	w := p.idle[0]
	p.idle = p.idle[1:]
	return w
}

func (p *Pool) put(w *worker) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.idle = append(p.idle, w)
}

// part is the outcome of one run of a configuration.
type part struct {
	file *result.File // may be nil
	err  error
}

// combine returns what [Local] returns if it executes all parts of cfg in turn.
func combine(cfg *bench.Config, parts []part) (*result.File, error) {
	var all *result.File
	var interrupted error
	for _, p := range parts {
		if errors.Is(p.err, bench.ErrInterrupted) {
			interrupted = p.err
		} else if p.err != nil {
			return nil, p.err
		}
		if all == nil {
			all = p.file
		} else if p.file != nil {
			all.Runs = append(all.Runs, p.file.Runs...)
		}
	}
	if all == nil {
		return nil, interrupted
	}
	all.Environment = bench.Describe(cfg) // A worker has only one processor.
	all.Environment.Floors = bench.Floors(cfg.Dir)
	all.Interrupted = interrupted != nil
	hasFinding := func(r result.Run) bool { return r.Fingerprint != "" || r.Stalled != "" }
	if all.Interrupted || slices.ContainsFunc(all.Runs, hasFinding) {
		return all, interrupted
	}
	return nil, errors.Join(lists.Map(all.Runs, func(r result.Run) error { return errors.New(r.Error) })...)
}

// lost returns the error of a run whose worker has stopped for the given reason.
func lost(reason error) error { return fmt.Errorf("%w: %w", ErrLost, reason) }
