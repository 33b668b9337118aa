package smrtest

import (
	"fmt"
	"testing"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/watch"
	"github.com/consbench/consbench/bench/support/lists"
)

// Wipe erases the log and snapshot of replica i, which must be down. The replica is a
// non-voter from then on.
func (w *World) Wipe(i int) {
	r := w.replicas[i]
	if r.up {
		w.fail(r, "Wipe was called on a running replica; call Crash first")
		return
	}
	r.disk = disk{}
	r.status, r.keep = smr.Status{}, 0
	w.tell(&watch.Event{Kind: watch.Wiped, Node: r.config.ID, At: w.now})
	r.config.NonVoter = true
}

// voters is how many replicas have never been wiped.
func (w *World) voters() int {
	return lists.Count(w.replicas, func(r *replica) bool { return !r.config.NonVoter })
}

// chosenByQuorum is like [World.Chosen], but leaves out final no-ops that may have needed no quorum.
func (w *World) chosenByQuorum() uint64 {
	if w.Protocol.Ordering() == smr.OwnedLog {
		return w.filled
	}
	return w.Chosen()
}

// wiping makes random schedules wipe crashed replicas, as long as a quorum of voters
// remains.
func wiping(s *settings) { s.wipes = true }

// wipe wipes replica i with some probability.
func (s *schedule) wipe(i int) {
	if s.operates {
		if s.replicas[i].config.ID == s.fragile && s.rng.IntN(3) == 0 {
			s.Wipe(i)
		}
	} else if s.wipes && (s.replicas[i].config.NonVoter || s.voters() > s.needed()) && s.rng.IntN(3) == 0 {
		s.Wipe(i)
	}
}

// NonVoters checks that a replica that has lost its log catches up but never counts toward
// a quorum. In a cluster of three with one non-voter and one voter down, no entry may be
// committed and no leader elected. NonVoters then runs n random schedules that erase logs,
// starting at seed first.
func NonVoters(t *testing.T, p smr.Protocol, first uint64, n int, opts ...Option) {
	t.Helper()
	s := settingsOf(p, opts)
	for _, lost := range []int{1, 2} {
		if err := withNonVoter(p, lost, s.allowed&smr.LeaderCrashes != 0); err != nil {
			t.Errorf("%s: %v", p.Name, err)
		}
	}
	if s.allowed&smr.LeaderCrashes != 0 {
		if err := lastCopy(p); err != nil {
			t.Errorf("%s: %v", p.Name, err)
		}
	}
	if s.allowed&smr.Crashes != 0 {
		Random(t, p, first, n, append(opts, wiping)...)
	}
}

// withNonVoter runs a cluster of three in which the follower at position leader+place loses
// its log.
func withNonVoter(p smr.Protocol, place int, leaderMayCrash bool) error {
	w, leader, err := calm(p, 3, 1e6, func(o *Options) { o.Config.CheckQuorum = place == 2 })
	if err != nil {
		return err
	}
	lost, other := (leader+place)%3, (leader+3-place)%3
	patience := 20 * w.replicas[0].config.ElectionMax
	commit := func(at int, n uint64) bool {
		goal := w.acked + n
		for w.acked < goal {
			before := w.acked
			if _, err := w.Propose(at, 64); err != nil || !w.RunUntil(w.now+patience, func() bool { return w.acked > before }) {
				return false
			}
		}
		return true
	}
	serves := func() bool { return w.awaitProposer(w.now+patience, &leader) }
	abreast := func() bool { return w.replicas[lost].applied == w.Chosen() }
	for range 2 { // A replica may lose its log more than once.
		if !commit(leader, 20) {
			return w.stuck("no progress")
		}
		w.Crash(lost, 0)
		w.Wipe(lost)
		w.Restart(lost)
		if !commit(leader, 20) || !w.RunUntil(w.now+patience, abreast) {
			return w.stuck("n%d did not catch up after losing its log", lost+1)
		}
	}
	if _, err := w.Propose(lost, 64); err != smr.ErrNotLeader {
		return fmt.Errorf("Propose on n%d, which has lost its log, returned %v instead of ErrNotLeader", lost+1, err)
	}

	w.Crash(other, 0)
	before := w.acked
	_, err = w.Propose(leader, 64) // The leader may already have stepped down.
	w.Run(w.now + patience)
	if w.acked > before {
		return fmt.Errorf("an entry was committed by only n%d and n%d, which has lost its log%v", leader+1, lost+1, w)
	}
	if leaderMayCrash && w.replicas[leader].config.CheckQuorum && w.Leader() >= 0 {
		return fmt.Errorf("n%d is still the leader, although its only running peer is n%d, which has lost its log%v", leader+1, lost+1, w)
	}
	w.Restart(other)
	if !serves() || err == nil && !w.RunUntil(w.now+patience, func() bool { return len(w.replicas[leader].open) == 0 }) {
		return w.stuck("no progress after the second voter restarted")
	}
	if !leaderMayCrash {
		return w.err
	}
	other = 3 - leader - lost
	w.Crash(leader, 0)
	chosen := w.chosenByQuorum()
	w.Run(w.now + patience)
	if l := w.Leader(); l >= 0 || w.chosenByQuorum() > chosen {
		return fmt.Errorf("n%d is the leader and %d entries were chosen, although only n%d and n%d, which has lost its log, are running%v", l+1, w.chosenByQuorum()-chosen, other+1, lost+1, w)
	}
	w.Restart(leader)
	if !serves() || !commit(leader, 1) || !w.RunUntil(w.now+patience, abreast) {
		return w.stuck("no progress after the former leader restarted")
	}
	return w.err
}

// lastCopy runs a cluster of three in which one follower acknowledges entries that only the
// leader also has, and then loses its log. While the leader is down, the other two must not
// commit anything, because they could overwrite those entries. When the leader returns, the
// cluster must make progress.
func lastCopy(p smr.Protocol) error {
	w, leader, err := calm(p, 3, 1e6, nil)
	if err != nil {
		return err
	}
	lost, other := (leader+1)%3, (leader+2)%3
	patience := 20 * w.replicas[0].config.ElectionMax
	w.Crash(other, 0)
	for range 10 {
		if _, err := w.Propose(leader, 64); err != nil {
			return err
		}
	}
	if !w.RunUntil(w.now+patience, func() bool { return w.acked >= 10 }) {
		return w.stuck("no progress with two of three replicas running")
	}
	w.Crash(leader, 0)
	w.Crash(lost, 0)
	w.Wipe(lost)
	w.Restart(lost)
	w.Restart(other)
	w.Run(w.now + patience/20)
	_, _ = w.Propose(other, 64) // Protocols with a leader refuse this.
	w.Run(w.now + patience)
	w.Restart(leader)
	if !w.RunUntil(w.now+patience, func() bool {
		last := w.Chosen()
		return w.replicas[0].applied == last && w.replicas[1].applied == last && w.replicas[2].applied == last && len(w.replicas[other].open) == 0
	}) {
		return w.stuck("no progress after the replica with the only copy of the entries restarted")
	}
	return w.err
}
