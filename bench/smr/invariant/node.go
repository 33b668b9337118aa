package invariant

import (
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/watch"
	"github.com/consbench/consbench/bench/smr/window"
)

// node is the judge's view of one replica, across all its incarnations.
type node struct {
	*Judge
	id      smr.NodeID
	pos     int
	votes   bool // the core implements smr.Voter
	builtIn bool // the core implements PeerAuditor
	status  smr.Status

	life      int
	started   bool
	committed uint64 // the last index returned in Ready.Committed
	tags      map[smr.Tag]request
	contract
	reads reads
	view  view // only if the membership may change

	incarnation incarnation // the last one that has started

	written      []slot       // written[i-1] is the entry last written to index i
	durable      []slot       // the same, for writes known to be durable
	base         uint64       // all entries up to here are durable in a snapshot, or were before a crash
	saved        uint64       // index of the newest durable snapshot
	pending      []written    // not yet known to be durable, in order of Number
	unsure       []written    // what was pending when the last incarnation ended; the log may have kept it
	durableVote  loggedVote   // as of the last durable Ready
	pendingVotes []loggedVote // not yet known to be durable, in order of Number
	highestTerm  uint64       // the highest term or ballot that it made durable before any loss of its log
	sentTerm     uint64       // its term or ballot when it last sent a message
	lastDurable  uint64       // Status.Durable after the last Ready
	checked      uint64       // Status.Durable has been verified up to here
	sought       uint64       // the term or ballot of its last campaign
	heard        smr.Set      // the peers it has heard from since that campaign began
	lost         bool         // it has lost its log and no longer counts toward quorums

	// adopted maps an index to the ballot that the replica had promised when it stored a proposal of
	// a lower ballot there. A Paxos candidate does that with the values that it learns in phase 1.
	adopted map[uint64]uint64
}

type slot struct {
	ballot  uint64
	sum     uint32
	unknown bool // there is an entry, but its ballot and sum are not known
}

type written struct {
	number   uint64
	index    uint64
	proposal int32
	slot
}

// loggedVote is the term and vote that a Ready has logged.
type loggedVote struct {
	number   uint64
	term     uint64
	vote     smr.NodeID
	promises promises // only without a leader
}

func (n *node) tell(e *watch.Event) {
	n.obeys(e)
	if n.partial != nil {
		n.partial.tell(n, e)
	}
	switch e.Kind {
	case watch.Created:
		n.begin(e.Life)
		_, n.builtIn = smr.As[PeerAuditor](e.Core)
	case watch.Wiped: // Earlier durable state no longer binds this replica.
		n.lost = true
		n.durable, n.pending, n.unsure = n.durable[:0], n.pending[:0], n.unsure[:0]
		n.base, n.saved, n.lastDurable, n.durableVote = 0, 0, 0, loggedVote{}
	case watch.Restored:
		n.restored(e.Index)
	case watch.Started:
		n.started, n.votes, n.status = true, e.Vote != nil, e.Status
		if n.protocol.LogMatching && !n.votes { // Paxos has promises instead of votes.
			n.skip(skipVotes)
		}
		if n.life > 1 && n.partial == nil {
			n.returned(e)
		}
		if n.members != nil {
			n.settlesMembers(e)
		}
	case watch.Received:
		n.heard.Add(int(e.Peer) - 1)
		n.hears(e)
		n.solicited(e)
	case watch.Refused:
		n.fail(Contract, n.id, "rejected a valid message from %v: %v", e.Peer, e.Err)
	case watch.Proposed:
		n.requests(e.Tag, valueOf(e.Data))
	case watch.IndexRequested:
		n.requestsRead(e)
	case watch.Persisted:
		n.persisted(e.Number)
	case watch.Saved:
		n.base, n.saved = max(n.base, e.Index), max(n.saved, e.Index)
	case watch.Installed:
		n.base, n.saved, n.committed = max(n.base, e.Index), max(n.saved, e.Index), max(n.committed, e.Index)
	case watch.Output:
		n.says(e)
	}
	if e.Running {
		n.auditsRestart(e)
	}
}

// begin starts the next incarnation.
func (n *node) begin(life int) {
	n.life, n.started, n.contract, n.reads, n.view = life, false, contract{}, reads{}, view{}
	n.tags = make(map[smr.Tag]request)
	n.unsure = append(n.unsure[:0], n.pending...)
	n.pending, n.pendingVotes = n.pending[:0], n.pendingVotes[:0]
	n.written = append(n.written[:0], n.durable...)
	n.committed, n.checked = 0, 0
	n.status = smr.Status{}
}

// ballotAt is the term or ballot of the entry last written at index, 0 if unknown.
func (n *node) ballotAt(index uint64) uint64 {
	if index == 0 || index <= n.base || index > uint64(len(n.written)) {
		return 0
	}
	return n.written[index-1].ballot
}

// keeps reports whether an entry would survive a crash of this replica.
func (n *node) keeps(index uint64, sum uint32) bool {
	var kept slot
	if 0 < index && index <= uint64(len(n.durable)) {
		kept = n.durable[index-1]
	}
	matches := kept.unknown || (kept != slot{} && kept.sum == sum)
	return !n.lost && (index <= n.base || matches)
}

func (n *node) restored(index uint64) {
	if index < n.saved {
		n.fail(Regression, n.id, "restarted with a snapshot at index %d, but one at index %d was durable", index, n.saved)
	}
	if index > n.saved {
		n.lastDurable = min(n.lastDurable, index) // It crashed while installing a peer's snapshot, which may discard later entries (Raft paper, section 7).
	}
	n.base, n.saved, n.committed = index, index, index
}

// returned checks the state that a replica recovered after a crash.
func (n *node) returned(e *watch.Event) {
	st := &n.status
	if st.Term < n.durableVote.term && n.hasLeader { // In a leaderless protocol, Term is the highest ballot of many slots.
		if n.sentTerm <= st.Term { // No peer can rely on the lost term.
			n.fail(Contract, n.id, "restarted in %s, but its records of %v were durable; a Ready with records must log a new term, and Replay must restore it", n.termed(st.Term), ballot(n.durableVote.term))
		}
		n.fail(Regression, n.id, "restarted in %s, but %v was durable", n.termed(st.Term), ballot(n.durableVote.term))
	}
	if st.Durable < n.lastDurable && n.partial == nil {
		n.fail(Regression, n.id, "restarted with entries up to index %d, but index %v was durable", st.Durable, entry(n.lastDurable))
	}
	if v := e.Vote; n.votes && v.Term == n.durableVote.term && n.durableVote.vote != smr.None && v.To != n.durableVote.vote {
		n.regresses(n.hasWon(v.To, v.Term), "voted for %v in %v, but reports a vote for %v after a restart", n.durableVote.vote, ballot(v.Term), v.To)
	}
	n.keptPromises(e)
	// The log may have kept writes that Persisted had not yet confirmed.
	if st.Term > n.durableVote.term {
		n.durableVote = loggedVote{term: st.Term}
	}
	if n.votes && st.Term == n.durableVote.term {
		n.durableVote.term, n.durableVote.vote = e.Vote.Term, e.Vote.To
	}
	n.countVote(&n.durableVote)
	if e.Slots == nil {
		n.skip(skipEntries)
		for _, w := range n.unsure {
			if w.index <= st.Durable {
				n.mayHaveKept(w)
			}
		}
		n.base = max(n.base, st.First-1)
		n.written = append(n.written[:0], n.durable...)
		return
	}
	held := make(map[uint64]slot, len(e.Slots))
	for _, s := range e.Slots {
		held[s.Index] = slot{ballot: s.Ballot, sum: s.Sum}
	}
	for i := max(n.base+1, st.First); i <= uint64(len(n.durable)); i++ {
		was := n.durable[i-1]
		if was == (slot{}) {
			continue
		}
		switch is, ok := held[i]; {
		case !ok && n.protocol.LogMatching: // truncated since
		case n.owned.isNoop(i) && (!ok || is.sum == 0): // A chosen no-op needs no entry of its own.
		case !ok:
			n.fail(Regression, n.id, "lost index %v of %v in a restart, although it was durable", entry(i), ballot(was.ballot))
		case is.ballot < was.ballot && !n.protocol.LogMatching:
			n.regresses(n.isChosenAt(place{i, is.ballot}, is.sum), "had index %v durable under %v, but recovered it under %v", entry(i), ballot(was.ballot), ballot(is.ballot))
		case is.ballot == was.ballot && is.sum != was.sum:
			n.fail(Regression, n.id, "recovered a different entry at index %v of %v", entry(i), ballot(is.ballot))
		}
	}
	// Unconfirmed writes that survived the crash are now durable too. Entries below First
	// have been chosen and applied, and their terms are unknown.
	n.base = max(n.base, st.First-1)
	n.durable = n.durable[:min(uint64(len(n.durable)), max(st.Last, n.base))]
	for _, s := range e.Slots {
		if s.Index > n.base {
			*grown(&n.durable, s.Index) = slot{ballot: s.Ballot, sum: s.Sum}
			if id := n.places[place{s.Index, s.Ballot}]; n.owned == nil || n.all[id].sum == s.Sum {
				n.accepted(id)
			}
		}
	}
	n.written = append(n.written[:0], n.durable...)
}

// mayHaveKept records an unconfirmed write at an index that the replica has recovered. If the write has replaced
// another entry, the length of the log does not show which of them survived.
func (n *node) mayHaveKept(w written) {
	kept := grown(&n.durable, w.index)
	if *kept == (slot{}) || *kept == w.slot {
		*kept = w.slot
	} else {
		*kept = slot{unknown: true}
	}
	n.accepted(w.proposal)
}

// regresses handles a replica that replaces a vote or an accepted proposal. That is safe only if the
// replacement is already decided: the winner of the term, or the proposal that a quorum has chosen.
func (n *node) regresses(decided bool, format string, args ...any) {
	if !decided {
		n.fail(Regression, n.id, format, args...)
	}
	n.unusual(format, args...)
}

func (n *node) persisted(number uint64) {
	done := 0
	for ; done < len(n.pending) && n.pending[done].number <= number; done++ {
		w := &n.pending[done]
		*grown(&n.durable, w.index) = w.slot
		n.accepted(w.proposal)
	}
	n.pending = append(n.pending[:0], n.pending[done:]...)
	done = 0
	for ; done < len(n.pendingVotes) && n.pendingVotes[done].number <= number; done++ {
		if p := &n.pendingVotes[done]; p.term != n.durableVote.term || p.vote != n.durableVote.vote {
			n.countVote(p)
		}
		n.durableVote = n.pendingVotes[done]
	}
	n.pendingVotes = append(n.pendingVotes[:0], n.pendingVotes[done:]...)
}

// accepted records a durable acceptance. It ignores a replica that has lost its log, even
// one that considers itself a voter, because that replica may contradict its earlier
// replies.
func (n *node) accepted(proposal int32) {
	if !n.lost {
		n.Judge.accepted(proposal, n.pos)
		if n.owned != nil {
			n.owned.accepted(n, &n.all[proposal])
		}
	}
}

// countVote records a durable vote or promise.
func (n *node) countVote(s *loggedVote) {
	if !n.lost && n.hasLeader {
		n.addSupporter(support{s.term, s.vote}, n.pos)
		n.highestTerm = max(n.highestTerm, s.term)
	}
}

// says checks a Ready.
func (n *node) says(e *watch.Event) {
	rd, was := e.Ready, n.status
	n.status, n.votes = e.Status, e.Vote != nil
	if n.started {
		n.monotonic(&was)
	}
	switch {
	case len(rd.Records) == 0:
	case n.partial != nil:
		n.partial.logs(n, rd)
	default:
		n.logs(e)
	}
	if n.started { // During recovery, Durable covers only what has been replayed so far.
		n.lastDurable = n.status.Durable
	}
	n.honest()
	n.checkTermDurable(rd)
	if len(rd.Frames) > 0 {
		n.sentTerm = n.status.Term
	}
	for _, d := range rd.Decided {
		n.decided(d)
	}
	for i := range rd.Committed {
		n.commits(&rd.Committed[i])
	}
	for i := range rd.Events {
		n.event(n, &rd.Events[i])
	}
	for _, tag := range rd.Lost {
		n.ends(tag)
	}
	if n.owned != nil && n.started {
		n.owned.asks(n, e)
	}
	n.resolvesReads(e)
	n.ready(e)
	if n.members != nil && n.started {
		n.answers(rd)
		n.solicits(rd)
		if !rd.More {
			n.settlesMembers(e)
		}
	}
}

// monotonic checks the status against the previous one of the same incarnation.
func (n *node) monotonic(was *smr.Status) {
	st := &n.status
	switch {
	case st.Term < was.Term && (!n.hasLeader || st.Term >= n.durableVote.term):
		n.fail(Contract, n.id, "went back from %v to %s; Status.Term must not decrease within an incarnation", ballot(was.Term), n.termed(st.Term))
	case st.Term < was.Term:
		n.fail(Regression, n.id, "went back from %v to %s", ballot(was.Term), n.termed(st.Term))
	case st.Commit < was.Commit:
		n.fail(Contract, n.id, "lowered its commit index from %v to %d; Status.Commit must not decrease within an incarnation", entry(was.Commit), st.Commit)
	case st.Commit > st.Last && st.Commit > n.base:
		n.fail(Contract, n.id, "reports commit index %d, but its log ends at index %d; Status.Commit must not exceed Status.Last", st.Commit, st.Last)
	}
}

// logs records and checks what a Ready writes to the log.
func (n *node) logs(e *watch.Event) {
	logged := loggedVote{number: e.Ready.Number, term: n.status.Term}
	if n.votes {
		logged.term, logged.vote = e.Vote.Term, e.Vote.To
		before := n.durableVote
		if k := len(n.pendingVotes); k > 0 {
			before = n.pendingVotes[k-1]
		}
		if before.term == logged.term && before.vote != smr.None && before.vote != logged.vote {
			n.regresses(n.hasWon(logged.vote, logged.term), "voted for %v in %v after voting for %v", logged.vote, ballot(logged.term), before.vote)
		}
	}
	if !n.hasLeader {
		logged.promises = promisesOf(e)
	}
	n.pendingVotes = append(n.pendingVotes, logged)
	for i := range e.Slots {
		s := &e.Slots[i]
		if s.Index == 0 || s.Index > uint64(len(n.written))+1<<20 {
			n.fail(Contract, n.id, "logged an entry at the invalid index %v", entry(s.Index))
		}
		if window.Sum(s.Data) != s.Sum {
			n.fail(Contract, n.id, "logged index %v with data that does not match its checksum %08x", entry(s.Index), s.Sum)
		}
		if was := grown(&n.written, s.Index).ballot; s.Ballot < was && !n.protocol.LogMatching {
			n.regresses(n.isChosenAt(place{s.Index, s.Ballot}, s.Sum), "accepted slot %v under %v after accepting it under the higher %v", entry(s.Index), ballot(s.Ballot), ballot(was))
		}
		id := n.write(n, s)
		if !n.protocol.LogMatching && s.Ballot < logged.term && s.Ballot != grown(&n.written, s.Index).ballot {
			if n.adopted == nil {
				n.adopted = map[uint64]uint64{}
			}
			n.adopted[s.Index] = logged.term
		}
		*grown(&n.written, s.Index) = slot{ballot: s.Ballot, sum: s.Sum}
		n.checked = min(n.checked, s.Index-1)
		n.pending = append(n.pending, written{e.Ready.Number, s.Index, id, slot{ballot: s.Ballot, sum: s.Sum}})
	}
}

// honest checks Status.Durable: the current version of each entry up to it must have been
// logged and confirmed by Persisted.
func (n *node) honest() {
	for i := max(n.checked, n.base) + 1; i <= min(n.status.Durable, uint64(len(n.written))); i++ {
		if n.owned != nil && (n.written[i-1] == slot{} || n.owned.isNoop(i)) {
			continue // A skipped or revoked slot needs no entry.
		}
		if i > uint64(len(n.durable)) || (n.durable[i-1] != n.written[i-1] && !n.durable[i-1].unknown) {
			n.fail(Contract, n.id, "reports index %v as durable, but its last write there is not durable yet; Status.Durable must cover only writes that Persisted has confirmed", entry(i))
		}
	}
	n.checked = n.status.Durable
}

// checkTermDurable checks that a replica sends nothing but pre-votes until its term or ballot is durable.
// The judge cannot read messages, so this rule also covers a harmless one that carries an earlier term.
func (n *node) checkTermDurable(rd *smr.Ready) {
	if !n.hasLeader || n.status.Term <= n.durableVote.term {
		return // In a leaderless protocol, each slot has its own promise.
	}
	// A former voter may use a pre-vote to find out whether it is still needed, even without PreVote.
	preVotes := n.cfg.PreVote || n.members != nil && n.status.Role == smr.PreCandidate
	for i := range rd.Frames {
		if f := &rd.Frames[i]; !preVotes || f.Kind != smr.Election {
			n.fail(Contract, n.id, "sent a message to %v while its Status reports %v and only %s is durable; a core must send nothing but pre-votes until its current term is durable", f.To, ballot(n.status.Term), n.termed(n.durableVote.term))
		}
	}
}

func (n *node) commits(e *smr.Entry) {
	if e.Index != n.committed+1 {
		n.fail(Contract, n.id, "committed index %v directly after index %d; Ready.Committed must have no gaps or repeats", entry(e.Index), n.committed)
	}
	n.committed = e.Index
	if v := valueOf(e.Data); v.sum != e.Sum {
		broken := OneValue
		if _, proposed := n.proposed[v]; proposed && e.Sum == 0 {
			broken = Contract // The data is intact, and the core has not set Entry.Sum.
		}
		n.fail(broken, n.id, "committed index %v with data that does not match its checksum %08x", entry(e.Index), e.Sum)
	}
	if !n.started {
		n.recovered(e)
	}
	switch {
	case n.partial != nil:
		n.partial.executes(n, e)
	case e.Instance != 0:
		n.fail(Contract, n.id, "committed index %v with an instance, but the protocol has no partial order", entry(e.Index))
	default:
		n.commit(n, e)
	}
	if e.Tag != 0 {
		n.commitsTag(e)
	}
}

// recovered handles an entry that was committed during replay and whose write had not been
// confirmed before the crash. It records the entry as durable now, because the core may
// discard it before Start.
func (n *node) recovered(e *smr.Entry) {
	for _, w := range n.unsure {
		if w.index == e.Index && w.sum == e.Sum {
			*grown(&n.durable, w.index) = w.slot
			n.accepted(w.proposal)
		}
	}
}
