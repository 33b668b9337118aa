package swarm

import (
	"slices"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/invariant"
)

// skipLeaders is for a protocol that may prefer some replicas as its leaders.
var skipLeaders = invariant.Skip{Check: "every voter can lead", Reason: "that is required only if the protocol survives crashes of its leader, and sets LogMatching or Transfers"}

// voterAttempts is how often a voter gets the chance to serve. Even if all of ten voters are equally
// likely to win an election, one loses that many with a probability below 10^-13.
const voterAttempts = 300

// everyVoter requires each voter of the healed cluster to commit a command of its own, which takes an
// election if there is a leader. Progress by some quorum would not reveal a replica that is stuck.
func (r *run) everyVoter() error {
	p := &r.protocol
	if !r.EveryVoter {
		return nil
	}
	if p.Routing().HasLeader() && (p.CannotSurvive&(smr.Crashes|smr.LeaderCrashes) != 0 || !p.LogMatching && !p.Transfers) {
		r.out.Skipped = append(r.out.Skipped, skipLeaders)
		return nil
	}
	r.served = smr.Set{}
	next := command.Command{Session: uint32(r.Sessions)} // No client uses this session.
	for _, id := range cluster.Members(r.Nodes) {
		served := func() bool { return r.served.Has(int(id) - 1) }
		for attempt := 0; !served(); attempt++ {
			if err := r.quiesce(r.cluster.Settled); err != nil {
				return err
			}
			replicas := r.cluster.Replicas()
			if s := &replicas[id-1]; s.Gone || s.NonVoter || !cluster.Membership(replicas).Votes(id) {
				break
			}
			if attempt == voterAttempts {
				duty := "serve a command"
				if p.Routing().HasLeader() {
					duty = "lead"
				}
				r.fail(invariant.Progress, id, "is a voter, but could not %s in %d attempts after all faults were healed: %s",
					duty, attempt, cluster.Describe(replicas))
			}
			if leader := r.cluster.Leader(); !p.Routing().MayPropose(id, leader) {
				if err := r.reelect(leader, id); err != nil {
					return err
				}
				continue
			}
			r.local.Submit(id, next, make([]byte, r.Size))
			next.Seq++
			if _, err := r.await(r.cluster.Now()+smr.Time(r.ElectionMax), served); err != nil {
				return err
			}
		}
	}
	return nil
}

// reelect restarts the leader, and lets the election timer of the favorite expire just as those of the
// others could. No lease is left that this jump of its clock could break.
func (r *run) reelect(leader, favorite smr.NodeID) error {
	r.record.operation(r.cluster.Now(), "%v is restarted, so that %v can lead", leader, favorite)
	r.local.Crash(leader)
	r.restart(leader)
	_, err := r.await(r.cluster.Now()+smr.Time(r.ElectionMin), nil)
	if !slices.ContainsFunc(r.cluster.Replicas(), func(s cluster.ReplicaStatus) bool { return s.Up && s.View.Role != smr.Follower }) {
		r.local.Jump(favorite, smr.Time(r.ElectionMax))
	}
	return err
}
