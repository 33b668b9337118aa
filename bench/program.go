//go:build !js

package bench

import (
	"cmp"
	"errors"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/program"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/inject"
)

// startProgram starts the nodes of --exec. A simulation first runs once without a result, and the system
// that is returned fails as soon as it differs from that run.
func startProgram(r *runner) (cluster.System, error) {
	if r.cfg.Network != NetworkSim {
		return r.startNodes(nil)
	}
	journal, err := program.NewJournal(r.cfg.Dir)
	if err != nil {
		return nil, err
	}
	r.journal = journal
	quiet := *r.cfg.Config
	quiet.Transcript, quiet.Watch = nil, nil
	first := newRunner(&quiet, r.protocol, r.report.progress)
	first.backend.start = func(r *runner) (cluster.System, error) { return r.startNodes(journal) }
	err = first.runPhases(r.caller)
	if _, stalled := errors.AsType[*stallError](err); stalled {
		err = nil // The second run stalls too, and writes the transcript.
	}
	err = first.diagnose(err)
	first.close(nil)
	if err = cmp.Or(r.caller.Err(), err, journal.Rewind()); err != nil {
		return nil, err
	}
	return r.startNodes(journal)
}

// auditEvery is [program.Options.Audit] in a benchmark. It adds at most 2% to the requests.
const auditEvery = 50

// startNodes starts the nodes of --exec once.
func (r *runner) startNodes(journal *program.Journal) (cluster.System, error) {
	c := r.cfg
	o := program.Options{
		Options: r.clusterOptions(), Hardware: r.hardware(), Links: c.links(), Distance: c.distances(),
		Simulated: c.Network == NetworkSim, Dir: c.Dir, First: c.FirstLeader(), Audit: auditEvery, Journal: journal, Tell: r.tell,
		Maelstrom: c.Maelstrom,
	}
	o.NeedsCallers = o.Links != nil || o.Link.Bandwidth > 0
	if c.Loss > 0 {
		o.NeedsMessages = "--loss"
	}
	for _, f := range r.schedule {
		if f.Verb == fault.Loss || f.Verb == fault.Duplicate || f.Verb == fault.Reorder {
			o.NeedsMessages = "--fault"
		}
		o.NeedsCallers = o.NeedsCallers || inject.KindOf(f.Verb) == cluster.LinkFailure
		o.NeedsRestarts = o.NeedsRestarts || f.Verb == fault.Crash && (f.For > 0 || f.UntilHealed)
	}
	o.NeedsNetwork = o.NeedsCallers || !o.Link.Perfect()
	return system(program.New(o))
}
