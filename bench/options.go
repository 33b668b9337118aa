package bench

import (
	"context"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/internal/node/client"
	"github.com/consbench/consbench/bench/result"
)

// Options say how the caller observes a run. Except for Explore and EndWhenHealed, they do not change what the cluster does.
type Options struct {
	// Notify receives urgent messages, for example that a node has stopped responding. Unlike [Progress],
	// it is also called while the run is blocked, so it must be safe for concurrent use. It may be nil.
	Notify func(text string)

	// Waiting, if it is not nil, is told what the start of described servers has been waiting for since several seconds.
	// It serves callers that do not show [Update.Start]. It may be called repeatedly, and from any goroutine.
	Waiting func(text string)

	// Announce, if it is not nil, is told what a run will write to a running cluster and how to remove that, and what the
	// run still does after an interruption. It may be called from any goroutine.
	Announce func(text string)

	// CommandFlags are the flags of consbench run that are no settings of the run, for a command in an error message.
	CommandFlags []config.Flag

	// Events, if it is not nil, receives faults, operations and the ends of outages as they happen. It is called from
	// the same goroutine as [Progress], whose updates then include recent response times.
	Events func(Event)

	// Follower, if it is not nil, receives the figures of each second and the events while the run lasts.
	Follower Follower

	// Interim, if it is not nil, receives a result as soon as the load on a cluster at Config.Endpoints has ended, because
	// the final checks can take as long as the load. That result is marked as interrupted, and its verdict and its lost
	// writes are unknown. It is valid only during the call.
	Interim func(*result.File)

	// Heap measures the retained memory of simulated runs; see result.Heap. That forces garbage collections
	// and reads the heap of the whole process, so the caller must do nothing else meanwhile. Runs that
	// overlap get no such figures.
	Heap bool

	// OnlyRun, if it is not 0, selects one of the runs of the configuration, so that several processes can share them.
	// The runs count from 1, in the order of [result.File.Runs].
	OnlyRun int

	// EvidenceDir is the path of the evidence folder, for a configuration with one run. If it is empty, the folder
	// goes beside the result or into the temporary directory.
	EvidenceDir string
	// KeepEvidence writes that folder even if the run is CORRECT.
	KeepEvidence bool
	// DataDir is where a live run that is INCORRECT, or in which a node dies, leaves the data directories of its nodes.
	// It must be a new name on the file system of Config.Dir. If it is empty, the run chooses a name in Config.Dir.
	DataDir string

	// KeepPartial keeps the figures of a run that a node has ended in or after its measured period, for example by
	// exiting. The run still fails; see [result.Run.FailedPartway].
	KeepPartial bool

	// Explore, if it is not nil, makes the run a case of a search for bugs, and receives what the run saw. The
	// nodes then get additional requests, so the figures are not those of a benchmark. Faults may lack a target.
	Explore *Exploration

	// Failovers, if it is not nil, replaces the times of the fault schedule.
	Failovers *Failovers

	// EndWhenHealed ends the measured period a second after the last fault, which must last "until healed".
	EndWhenHealed bool

	// Trace receives the events of each command in a simulation. It is meant for the tests of this module.
	Trace client.Trace
}

// wantsEvents reports whether anybody receives the events of a run.
func (o Options) wantsEvents() bool { return o.Events != nil || o.Follower != nil }

// Exploration is what a search for bugs needs to know about a run, in addition to its result.
type Exploration struct {
	Extensions []string // of the node protocol, that all nodes of --exec declared
	Operations int      // the answered operations in the checked history
	Failure    error    // of the nodes of --exec, if it showed too late to be the error of the run

	// LeaderChanges is how often a poll found another leader, from the start of the measured period to the end of the run.
	LeaderChanges int

	EndState *result.EndState // of described servers, if the run has failed and so has no result
}

type optionsKey struct{}

// optionsOf returns the options that [WithHeap] and [WithNotices] have set.
func optionsOf(ctx context.Context) Options {
	o, _ := ctx.Value(optionsKey{}).(Options)
	return o
}

// WithHeap returns a context that makes [Run] set [Options.Heap]. New code should call [Options.Run].
func WithHeap(ctx context.Context) context.Context {
	o := optionsOf(ctx)
	o.Heap = true
	return context.WithValue(ctx, optionsKey{}, o)
}

// WithNotices returns a context that makes [Run] set [Options.Notify]. New code should call [Options.Run].
func WithNotices(ctx context.Context, notify func(text string)) context.Context {
	o := optionsOf(ctx)
	o.Notify = notify
	return context.WithValue(ctx, optionsKey{}, o)
}
