package remote

import (
	"encoding/json"
	"errors"
	"time"

	"github.com/consbench/consbench/bench/cluster/driver"
	"github.com/consbench/consbench/bench/cluster/remote/control"
	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/smr"
)

// Request implements [cluster.Administrator]. It does not wait for the process, which may be far
// away. If the process is killed in the meantime, the request is lost like any other that a leader
// had not acted on.
func (r *Cluster) Request(id smr.NodeID, q replica.Request) error {
	if !r.opts.Replica.Operations {
		return errors.New("the replicas were started without replica.Options.Operations")
	}
	r.member(id).host.Ask(msgRequest, control.Encode(q))
	return nil
}

// request passes the body of a msgRequest to the replica.
func (n *remoteNode) request(body []byte) error {
	var q replica.Request
	if err := json.Unmarshal(body, &q); err != nil {
		return err
	}
	n.driver.Do(0, func() { n.replica.Request(q) })
	n.driver.Waker(0).Wake()
	return nil
}

// progressReportEvery is the shortest interval between the reports of a learner's progress, or of the
// number of groups that a node leads.
const progressReportEvery = smr.Time(time.Millisecond)

// changeWatch decides when an operation needs a report before the next periodic one. It belongs to
// the event loop.
type changeWatch struct {
	due  driver.WakeChannel // holds an element while a report is due
	seen replica.View       // the status when a report last became due
	at   smr.Time           // when that was
}

// check examines the status of replica id after an iteration. It returns when it must be called
// again, even if the replica is idle.
func (w *changeWatch) check(now smr.Time, id smr.NodeID, v replica.View) (wake smr.Time) {
	isLearner := v.Members.Voters.Len() > 0 && !v.Members.Votes(id)
	progressed := isLearner && v.Applied != w.seen.Applied || v.Leads != w.seen.Leads
	switch {
	case v.Serving != w.seen.Serving || v.Members != w.seen.Members:
	case !progressed:
		return smr.Never
	case now < w.at+progressReportEvery:
		return w.at + progressReportEvery
	}
	w.seen, w.at = v, now
	w.due.Wake() // A report that is already due will include this change.
	return smr.Never
}

// reportChanges sends the reports that n.changes asks for, until the process ends.
func (n *remoteNode) reportChanges() {
	for {
		select {
		case <-n.finished:
			return
		case <-n.changes.due:
		}
		n.out.Lock()
		err := n.writeReport(false, !n.cfg.Replica.Groups.Many())
		n.out.Unlock()
		if err != nil {
			return
		}
	}
}
