package bench

import (
	"errors"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/local"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/wal"
)

// backend is one way to run the replicas of a protocol. The rest of a run asks it what it can do,
// and does not look at the kind of the protocol.
type backend struct {
	// check rejects the settings that the backend cannot honour. It is nil if Config.Validate
	// already covers them.
	check func(c plan, protocol string) error
	// start starts the system under test, without load.
	start func(*runner) (cluster.System, error)

	opaque bool           // the replicas do not report their messages, log records or elections
	hidden result.Aspects // what the run can neither observe nor control
}

// chooseBackend returns the backend that runs protocol p in this configuration.
func (c plan) chooseBackend(p *smr.Protocol) backend {
	switch {
	case p.Service != nil:
		return backend{start: startExternal, hidden: result.AllAspects()}
	case p.Library != nil:
		return backend{start: startLibrary, check: plan.checkLibrary, opaque: true}
	case p.Command != "":
		return backend{start: startProgram, hidden: result.Aspects{result.AspectStorage, result.AspectProcesses, result.AspectInternals}}
	case c.Network == NetworkSim:
		return backend{start: startSimulation}
	case c.Processes:
		return backend{start: startProcesses}
	}
	return backend{start: startInProcess}
}

// startSimulation starts a cluster in simulated time.
func startSimulation(r *runner) (cluster.System, error) {
	return system(local.NewSimulated(r.localOptions(), r.cfg.Seed))
}

// system converts s to a System. It returns a nil interface if err is not nil.
func system[S cluster.System](s S, err error) (cluster.System, error) {
	if err != nil {
		return nil, err
	}
	return s, nil
}

// checkLibrary rejects the settings that a third-party library would ignore, because it has its own
// goroutines, transport and log.
func (c plan) checkLibrary(name string) error {
	var errs []error
	for _, s := range []struct {
		set       bool
		flag, why string
	}{
		{c.Network == NetworkSim, "network", "runs only in real time: use --network inproc or --network tcp"},
		{c.Processes, "processes", "runs all its replicas in one process: remove this flag"},
		{c.Delay > 0 || c.Topology != "", "delay", "uses its own transport, which cannot be delayed: remove --delay and --topology"},
		{c.Loss > 0, "loss", "uses its own transport, which cannot be made to lose messages: remove this flag"},
		{c.Bandwidth > 0, "bandwidth", "uses its own transport, whose bandwidth cannot be limited: remove this flag"},
		{c.Storage == StorageDisk && c.Policy() != wal.Batch, "fsync", "uses its own log, which always syncs in batches: use --fsync batch"},
		{c.SyncLatency > 0, "sync-latency", "uses its own log, whose syncs cannot be delayed: remove this flag"},
		{c.ApplyLatency > 0, "apply-latency", "calls the state machine from its own goroutines, which cannot be delayed precisely: remove this flag"},
		{c.Meter, "meter", "is a third-party library, whose work cannot be counted: remove this flag"},
		{c.Transcript != nil, "transcript", "is a third-party library, whose internal events cannot be recorded: remove this flag"},
	} {
		if s.set {
			errs = append(errs, &FieldError{Flag: s.flag, Msg: name + " " + s.why})
		}
	}
	return errors.Join(errs...)
}
