package service

import (
	"context"
	"fmt"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/internal/processes"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// shortestSilence is the least time without a response from which a member counts as silent.
const shortestSilence = smr.Time(2 * memberEvery)

// faultNames names the kinds of fault, and the flags with the commands that start them.
var faultNames = map[cluster.FaultKind]struct{ noun, begin string }{
	cluster.ReplicaCrash: {"crash", "--kill"},
	cluster.ReplicaPause: {"pause", "--pause"},
	cluster.LinkFailure:  {"isolation", "--disconnect"},
}

// span is the time of an active fault.
type span struct{ called, began smr.Time } // before and after the call of Servers.Strike

// verifyEffect checks that a fault that is about to end was visible from outside. A command can
// succeed without doing anything, or act on another server.
func (c *Cluster) verifyEffect(k downKey, s span) {
	if servers, started := c.opts.Servers.(startedServers); started {
		if k.kind == cluster.ReplicaCrash && servers.Listens(k.id) { // An orderly restart leaves no time for a poll.
			ctx, cancel := context.WithTimeout(c.ctx, memberLimit)
			defer cancel()
			if c.opts.Service.Members(ctx)[k.id-1].Err == nil {
				c.fail(processes.Survived(k.id, "restart"))
			}
		}
		c.findSurvivor()
		return
	}
	m, now, names := c.members.list()[k.id-1], c.Now(), faultNames[k.kind]
	// A command may return before it has taken effect, so only the second half of the fault counts.
	half := s.began + (now-s.began)/2
	worked, observable := m.answered, m.answered != 0
	if k.kind == cluster.LinkFailure { // an isolated server may respond, but it cannot reach a quorum
		worked, observable = c.lastQuorum(k.id)
	}
	switch {
	case m.answered != 0 && m.silent > s.called:
	case worked > max(half, now-2*smr.Time(memberLimit)) && (now-worked < 2*shortestSilence || k.kind == cluster.ReplicaCrash):
		c.ineffective = append(c.ineffective, cluster.Ineffective{
			Kind: k.kind, Node: k.id, At: s.began,
			Why: fmt.Sprintf("%s kept working after the command of %s", m.describe(k.id), names.begin),
		})
	case !observable || now-max(worked, s.began) < shortestSilence || k.kind == cluster.ReplicaCrash && worked > s.began:
		c.unverified[k] = true
	}
}

// findSurvivor ends the run if a server that was started for it has told its status during a crash or a pause.
func (c *Cluster) findSurvivor() {
	for k, s := range c.down {
		if c.members.list()[k.id-1].answered > s.began+smr.Time(processes.SignalDelay) {
			c.fail(processes.Survived(k.id, faultNames[k.kind].noun))
		}
	}
}

// lastQuorum returns when the latest request began that a member could answer only with the help of a
// quorum. ok is false if the member gets no such requests.
func (c *Cluster) lastQuorum(id smr.NodeID) (at smr.Time, ok bool) {
	if !c.perEndpoint() || c.opts.Read != nil && !c.opts.Read.Linearizable {
		return 0, false
	}
	for i, e := range c.endpoints {
		if c.members.behind(i) == id {
			at, ok = max(at, e.evidence().worked), true
		}
	}
	return at, ok
}

// faultResults adds to o what is known about the effect and the end of the faults.
func (c *Cluster) faultResults(o *cluster.Outcome) {
	o.Faults = &cluster.FaultEffects{Ineffective: c.ineffective, Unhealed: c.unhealed}
	for i, m := range c.members.list() {
		id := smr.NodeID(i + 1)
		if at := c.restored[id]; at != 0 && m.answered != 0 && m.answered < at && m.silent > at {
			o.Faults.Unhealed = append(o.Faults.Unhealed, fmt.Sprintf("%s has not responded in the %v since its fault ended: %v",
				m.describe(id), time.Duration(c.Now()-at).Round(100*time.Millisecond), m.Err))
		}
		for _, kind := range []cluster.FaultKind{cluster.ReplicaCrash, cluster.ReplicaPause, cluster.LinkFailure} {
			if c.unverified[downKey{id, kind}] {
				o.Warn(result.WarnExternalCluster, fmt.Sprintf("the %s of %s could not be verified, because it was too short or the server cannot be observed from this machine", faultNames[kind].noun, m.describe(id)))
			}
		}
	}
	o.Warn(result.WarnExternalCluster, o.Faults.Unhealed...)
}

// verifyReconnection checks the end of each isolation against the health of the members. An isolated
// server still responds to status requests, so faultResults cannot tell that it has not returned.
func (c *Cluster) verifyReconnection(o *cluster.Outcome) {
	for _, id := range c.reconnected {
		m := c.members.list()[id-1]
		for _, h := range c.health {
			if h.Name == m.Name && h.Worse() && m.Err == nil {
				text := fmt.Sprintf("%s has not recovered since the command of --reconnect: %s", m.describe(id), h.Problem)
				o.Faults.Unhealed = append(o.Faults.Unhealed, text)
				o.Warn(result.WarnExternalCluster, text)
			}
		}
	}
}
