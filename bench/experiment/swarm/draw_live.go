package swarm

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// LiveCluster describes a cluster in real time to [DrawSchedule].
type LiveCluster struct {
	Nodes    int           // at least 3
	Verbs    []fault.Verb  // those of [fault.Basic], [LiveDiskVerbs] and [fault.Operations] that it supports; they must include Pause
	Election time.Duration // its longest election timeout
	Delay    time.Duration // the longest one-way delay to add to all links; it ends with the other faults
	Heavy    bool          // it is under heavy load, which is expensive, so it gets only a few episodes
	Upgrades bool          // a restart gives a node a new version
}

// LiveDiskVerbs are the faults of a live case that need control of the disks. A cluster has all of them or none.
var LiveDiskVerbs = []fault.Verb{fault.PowerLoss, fault.DiskStall, fault.DiskSlow}

// liveElections is the time in which the episodes of a live case begin, in election timeouts.
const liveElections = 14

// liveDrawer draws a schedule for --fault. A fault in real time cannot wait for a step of a replica, and a search
// has time for only a few hundred cases. Random episodes therefore alternate with short scripts.
type liveDrawer struct {
	*drawer
	verbs    []fault.Verb
	election Time
	faults   []fault.Fault
}

// DrawSchedule returns the faults of a seed for a run in real time, and the duration of that run.
func DrawSchedule(cluster LiveCluster, seed uint64) ([]fault.Fault, time.Duration) {
	d := newLiveDrawer(cluster, seed)
	all := []func(at Time) (end Time){
		d.randomEpisode, d.randomEpisode, d.failover, d.failover, d.staleQuorum, d.restartAll,
		d.rivalCandidates, d.lateCandidates, d.catchUp, d.catchUp, d.longerButOlder, d.repairedLeader,
	}
	chosen := all
	if !oneIn(d, 3) { // As in simulation, a bug often needs the same thing to happen twice.
		d.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
		chosen = all[:3]
	}
	losesPower := d.supports(fault.PowerLoss)
	if losesPower { // Other cases cover the other faults, so most episodes of this one lose power.
		chosen = []func(at Time) (end Time){
			pick(d, chosen...), d.blackout, d.forgetfulQuorum, d.forgetfulQuorum, d.forgottenElection,
		}
	}
	reorders := d.supports(fault.Reorder)
	if reorders {
		chosen = append(chosen, d.lateMessages)
	}
	span := liveElections * d.election
	churns := oneIn(d, 4) && !losesPower && !cluster.Heavy
	if churns {
		span /= 7
	}
	at := d.around(d.election)
	if cluster.Heavy { // The nodes must answer the first requests of all clients before the faults begin.
		at += d.election
		span /= 3
	}
	for at < span {
		d.focus = pick(d, d.focus, d.node())
		at = pick(d, chosen...)(at)
		at += d.around(pick(d, d.trip(), d.election/2, d.election))
	}
	if churns {
		at = d.deposeLeaders(at)
	} else {
		at = d.handOver(at)
	}
	if oneIn(d, 3) {
		d.add(0, at, "%s %d%% all", pick(d, "loss", "loss", "duplicate", "reorder"), pick(d, 5, 15, 30))
	}
	if d.supports(fault.DiskSlow) && oneIn(d, 3) && !cluster.Heavy {
		d.add(0, at, "disk slow %v %s", d.around(d.election/40), pick(d, "all", "all", "any"))
	}
	if reorders && oneIn(d, 3) {
		d.delaySomeMessages(at)
	}
	if len(d.faults) == 0 {
		d.failover(d.election)
	}
	if longest := Time(cluster.Delay); longest > 0 { // Some libraries need a round trip for each entry that they repair.
		d.add(0, at, "delay %v-%v all", pick(d, longest/2, longest), longest)
	}
	at += d.election // Some writes must succeed, however hard the faults were.
	d.faults = slices.DeleteFunc(d.faults, func(f fault.Fault) bool { return f.At >= smr.Time(at) })
	slices.SortStableFunc(d.faults, func(a, b fault.Fault) int { return cmp.Compare(a.At, b.At) })
	return d.faults, time.Duration(wholeMilliseconds(at))
}

func newLiveDrawer(cluster LiveCluster, seed uint64) *liveDrawer {
	e := Time(cluster.Election)
	d := &liveDrawer{drawer: newDrawer(smr.Protocol{}, seed), verbs: cluster.Verbs, election: e}
	d.c.Nodes, d.c.ElectionMax, d.c.Heartbeat = cluster.Nodes, e, e/8
	d.c.DelayMax = min(max(Time(cluster.Delay), e/100), e/8)
	d.focus = d.node()
	d.moments = []Moment{""} // No fault gets a trigger.
	for _, k := range []Kind{Crash, PowerLoss, Pause, Isolate, Partition, Cut, Delay, Hold, Loss, Duplicate, Reorder} {
		if d.supports(kinds[k].verb) {
			d.kinds = append(d.kinds, slices.Repeat([]Kind{k}, kinds[k].weight)...)
		}
	}
	return d
}

func (d *liveDrawer) supports(v fault.Verb) bool { return slices.Contains(d.verbs, v) }

// wholeMilliseconds rounds t up.
func wholeMilliseconds[T Time | smr.Time](t T) smr.Time {
	return smr.Time((Time(t) + ms - 1) / ms * ms)
}

// keep adds f to the schedule if the cluster supports it. Delays grow with the election timeout, so those of a slow
// cluster are cut to the longest that a fault may have.
func (d *liveDrawer) keep(f fault.Fault) {
	f.Amount.Min = min(f.Amount.Min, fault.MaxDelay)
	f.Amount.Max = min(f.Amount.Max, fault.MaxDelay)
	for _, t := range []*smr.Time{&f.At, &f.For, &f.Amount.Min, &f.Amount.Max} {
		*t = wholeMilliseconds(*t)
	}
	if d.supports(f.Verb) {
		d.faults = append(d.faults, f)
	}
}

// scripted returns the fault of an action and a target in the syntax of --fault.
func scripted(action string, at, length Time) fault.Fault {
	parsed, err := fault.Parse(action + " at 0s")
	if err != nil {
		panic(err) // The scripts of this file are the only input.
	}
	f := parsed[0]
	f.At, f.For = smr.Time(at), smr.Time(length)
	return f
}

// add adds a scripted fault if the cluster supports it. An argument of type Time is a delay, which is cut as in keep.
func (d *liveDrawer) add(at, length Time, format string, args ...any) {
	for i, arg := range args {
		if delay, isDelay := arg.(Time); isDelay {
			args[i] = min(delay, Time(fault.MaxDelay))
		}
	}
	d.keep(scripted(fmt.Sprintf(format, args...), at, length))
}

// outage draws a supported action that takes a target out of service.
func (d *liveDrawer) outage(target string) string {
	formats := []string{"crash %s", "crash %s", "pause %s", "isolate %s", "partition %s", "partition %s", "cut %s -> all",
		"power-loss %s", "disk stall %s"}
	actions := lists.Map(formats, func(format string) string { return fmt.Sprintf(format, target) })
	return pick(d, lists.Filter(actions, func(action string) bool { return d.supports(scripted(action, 0, 0).Verb) })...)
}

// others returns all nodes except the focus.
func (d *liveDrawer) others() fault.Target { return target(0, everyone(d.c.Nodes)&^(1<<(d.focus-1))) }

// halves divides all nodes except the focus into two groups.
func (d *liveDrawer) halves() (left, right fault.Target) {
	left, right = d.others(), d.others()
	middle := len(left.Nodes) / 2
	left.Nodes, right.Nodes = left.Nodes[:middle], right.Nodes[middle:]
	return left, right
}

// randomEpisode draws an episode like those of a simulated case.
func (d *liveDrawer) randomEpisode(at Time) (end Time) {
	d.c.Faults = nil
	d.shape = rand.New(rand.NewPCG(d.c.Seed, d.Uint64N(4)))
	length := d.episode(at)
	for _, f := range d.c.Faults {
		toItself := f.onLink() && f.Node != 0 && f.Side == 1<<(f.Node-1)
		if !toItself {
			d.keep(*f.scheduled(d.c.Nodes))
		}
	}
	return at + length
}

// loseAcknowledgements sometimes lets the leader's next entries be replicated without its knowledge.
func (d *liveDrawer) loseAcknowledgements(at Time) (end Time) {
	if !d.supports(fault.Cut) || !oneIn(d, 3) {
		return at
	}
	length := d.around(d.election / 3)
	d.add(at, length+d.trip(), "cut all -> leader")
	return at + length
}

// failover removes the leader until another one has probably committed. The old one may return just as its
// successor fails, with a log that is longer but older.
func (d *liveDrawer) failover(at Time) (end Time) {
	for range pick(d, 1, 1, 2, 3) {
		at = d.loseAcknowledgements(at)
		length := d.around(2 * d.election)
		d.add(at, length, "%s", d.outage(pick(d, "leader", "minority with leader")))
		at += length - pick(d, 0, d.trip())
	}
	return at
}

// deliverLate delays the messages that a link carries during a short time by one to two times delay. They may arrive
// twice. The caller must reorder all messages meanwhile, so that later ones can overtake these.
func (d *liveDrawer) deliverLate(at, length, delay Time, link string) {
	d.add(at, length, "delay %v %s", delay, link)
	if oneIn(d, 2) {
		d.add(at, length, "duplicate 100%% %s", link)
	}
}

// delaySomeMessages delivers about a tenth of all messages late, some of them after the next election.
func (d *liveDrawer) delaySomeMessages(end Time) {
	e := d.election
	d.add(0, end, "reorder 100%% all")
	for at := d.around(e); at < end-e; at += d.around(e / 2) {
		d.deliverLate(at, d.around(e/20), d.around(pick(d, e/10, e/3, e)), "all")
	}
}

// lateMessages lets old requests of the leader, and old replies to it, arrive just after it has been cut off. A node
// that takes them for current ones can discard or commit entries wrongly, and the leader cannot repair that.
func (d *liveDrawer) lateMessages(at Time) (end Time) {
	e := d.election
	at += e // The previous episode may have left no leader.
	held := d.around(e / 8)
	cutOff := at + held + d.around(e/6) + d.trip() // Newer entries commit until then.
	delay := cutOff - at
	d.add(at-ms, delay+2*ms, "reorder 100%% all")
	d.deliverLate(at, held, delay, "leader -> all")
	if oneIn(d, 2) {
		d.deliverLate(cutOff-held/2, held/2, held, "all -> leader")
	}
	end = cutOff + 2*e
	d.add(cutOff, end-cutOff, "isolate leader")
	if oneIn(d, 2) { // A state machine that has applied the discarded entries would hide their loss.
		d.add(cutOff+held+delay, ms, "crash all")
		return end + e/2
	}
	d.add(end-ms, 2*e, "isolate leader") // The old leader returns to an election, with its uncommitted entries.
	return end + 2*e
}

// staleQuorum lets followers fall behind, and removes the leader when they return. Only a bare majority then has
// the latest writes, and it may have to recover them from its files.
func (d *liveDrawer) staleQuorum(at Time) (end Time) {
	lag := d.around(pick(d, d.election/2, 2*d.election, 3*d.election))
	d.add(at, lag, "%s", d.outage("minority without leader"))
	at += lag + pick(d, -d.trip()/2, 0, d.around(2*d.trip()), d.around(d.election))
	length := d.around(2 * d.election)
	d.add(at, length, "%s", d.outage("leader"))
	if oneIn(d, 2) {
		d.add(at, ms, "crash all")
	}
	return at + length
}

// restartAll crashes all nodes at once. The leader may return last, and a second crash may interrupt the recovery.
func (d *liveDrawer) restartAll(at Time) (end Time) {
	if !d.supports(fault.Crash) {
		return d.failover(at)
	}
	if oneIn(d, 2) {
		d.add(at, d.around(2*d.election), "crash leader")
	}
	d.add(at, ms, "crash all")
	if oneIn(d, 3) {
		at += fraction(d.Rand, 2*d.election)
		d.add(at, ms, "crash all")
	}
	return at + 2*d.election
}

// blackout cuts the power of all nodes at once. Their disks may stall first, so that more writes are at stake.
func (d *liveDrawer) blackout(at Time) (end Time) {
	if oneIn(d, 2) {
		stall := d.around(d.election)
		d.add(at, stall, "disk stall all")
		at += stall
	}
	d.add(at, ms, "power-loss all")
	return at + 3*d.election
}

// forgetfulQuorum cuts the power of a majority that has acknowledged the leader's latest entries, and removes the
// leader. The next leader has those entries only if its voters had synced them.
func (d *liveDrawer) forgetfulQuorum(at Time) (end Time) {
	at += d.election // The syncs are held before that, and a write must commit meanwhile.
	away := 2*d.election + d.around(d.election)
	d.add(at, d.trip(), "power-loss majority without leader")
	d.add(at, away, "%s leader", pick(d, "crash", "pause"))
	return at + away
}

// forgottenElection holds an election while no sync completes, and then cuts the power. A node that acts on a term or
// a vote before it is durable lets that term have a second leader. The winner stays away, so that it cannot win again.
func (d *liveDrawer) forgottenElection(at Time) (end Time) {
	idle := at + 2*d.trip() + d.election/10 // The followers have synced the last entries by then.
	lost := idle + d.election + d.around(d.election/2)
	d.add(at, lost-at+d.trip(), "crash leader")
	d.add(idle, lost-idle, "disk stall all")
	d.add(lost, 3*d.election, "crash leader")
	d.add(lost, ms, "power-loss all")
	return lost + 4*d.election
}

// rivalCandidates starts an election in which two halves of the cluster can reach only the focus. The votes of the
// focus arrive late, and it may restart between them.
func (d *liveDrawer) rivalCandidates(at Time) (end Time) {
	if !d.supports(fault.Partition) {
		return d.failover(at)
	}
	e := d.election
	left, right := d.halves()
	d.add(at, ms, "crash leader")
	d.add(at+d.trip(), 2*e, "partition %v | %v", left, right)
	d.add(at, 2*e, "delay %v node %d -> all", d.around(e/4), d.focus)
	if !oneIn(d, 4) {
		for after := d.around(e / 2); after < 3*e/2; after += d.around(e / 4) {
			d.add(at+after, ms, "crash node %d", d.focus)
		}
	}
	return at + 2*e
}

// lateCandidates lets one half of the cluster win an election but send nothing as the leader. The focus then restarts,
// and the other half campaigns without having heard of that election. A node campaigns as soon as a long pause ends,
// which makes the times of both elections known.
func (d *liveDrawer) lateCandidates(at Time) (end Time) {
	if !d.supports(fault.Partition) || !d.supports(fault.Crash) {
		return d.failover(at)
	}
	e := d.election
	left, right := d.halves()
	paused := at + e/3
	first := paused + e
	second := first + e
	end = second + e
	d.add(at, ms, "crash leader")
	d.add(at, e, "crash node %d", d.focus)
	d.add(paused, first-paused, "pause %v", left)
	d.add(paused, second-paused, "pause %v", right)
	d.add(paused, end-paused, "partition %v | %v", left, right)
	d.add(first-ms, e/2, "delay %v node %d -> all", e/4, d.focus)
	d.add(first+e/5, end-first, "cut %v -> all", left)
	d.add(second-e/3, ms, "crash node %d", d.focus)
	return end + e/5
}

// catchUp lets the focus fall far behind, catch up from the log or from a snapshot, and then lead.
func (d *liveDrawer) catchUp(at Time) (end Time) {
	at = d.loseAcknowledgements(at)
	lag := d.around(3 * d.election)
	d.add(at, lag, "%s", d.outage(target(d.focus, 0).String()))
	return d.handOver(at + lag + d.around(2*d.election))
}

// strandLeader gives the leader many entries that no other node has. Its clients stay with it, because at first no
// other leader can be elected. It returns when the leader is reconnected, shortly after another one has committed.
func (d *liveDrawer) strandLeader(at Time) (end Time) {
	alone := d.around(5 * d.election / 2)
	replaced := d.election + fraction(d.Rand, d.election/2) + 2*d.trip()
	d.add(at, alone+replaced, "isolate minority with leader")
	d.add(at, alone, "isolate all")
	return at + alone + replaced
}

// longerButOlder holds an election between a stranded leader and the followers of its successor.
func (d *liveDrawer) longerButOlder(at Time) (end Time) {
	if !d.supports(fault.Isolate) {
		return d.failover(at)
	}
	at = d.strandLeader(at)
	d.add(at-ms, 3*d.election, "isolate leader")
	if !oneIn(d, 4) { // A follower that knows its commit index may refuse to overwrite entries, which hides the loss.
		d.add(at, ms, "crash all")
	}
	return at + 3*d.election
}

// repairedLeader leaves the focus with uncommitted entries, of which its successor keeps some and replaces the others.
// The focus then leads again, which exposes a mistake in the repair of its log.
func (d *liveDrawer) repairedLeader(at Time) (end Time) {
	if !d.supports(fault.Isolate) || !d.supports(fault.Cut) {
		return d.failover(at)
	}
	at = d.handOver(at)
	unacknowledged := d.around(d.election / 2)
	d.add(at, unacknowledged+ms, "cut all -> leader")
	at = d.strandLeader(at + unacknowledged)
	return d.handOver(at + 2*d.election)
}

// handOver makes the focus the likely next leader, without restarting it. Many nodes answer only while they lead,
// so damage to the state of a follower would otherwise stay hidden.
func (d *liveDrawer) handOver(at Time) (end Time) {
	if !d.supports(fault.Crash) || oneIn(d, 5) {
		return d.failover(at)
	}
	d.add(at, d.around(d.election/2), "crash %v", d.others())
	return at + 5*d.election/2
}

// deposeLeaders removes every leader soon after its election, so that uncommitted entries of several terms meet.
// An isolated leader remains the target until it has a successor, so overlapping faults keep it away until then.
func (d *liveDrawer) deposeLeaders(at Time) (end Time) {
	step := max(d.around(pick(d, d.trip(), 2*d.trip(), 4*d.trip())), d.election/10)
	action, length := d.outage("leader"), max(2*step, d.around(d.election))
	if d.supports(fault.Isolate) && !oneIn(d, 4) {
		action, length = "isolate leader", 3*step/2
	}
	for end = at + liveElections*d.election; at < end; at += step {
		d.add(at, length, "%s", action)
	}
	return end + 2*d.election
}
