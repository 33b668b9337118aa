package raft

import (
	"slices"
	"strings"
	"testing"
)

// candidateWithLog returns a candidate of term 4 whose entries have the terms 1, 3 and 3.
func candidateWithLog(t *testing.T) *lone {
	l := newLone(t, plain(3))
	l.append(2, 0, 0, 0, 1, 3, 3)
	l.campaign()
	l.sent()
	return l
}

// grantWithLog delivers the reply of a real server 3 whose entries have the given terms.
func (l *lone) grantWithLog(terms ...uint64) {
	cfg := l.cfg
	cfg.ID = 3
	voter := newLone(l.t, cfg)
	if len(terms) > 0 {
		voter.append(2, 0, 0, 0, terms...)
		voter.sent()
	}
	voter.step(1, (&requestVote{term: 4, round: l.core.round, lastIndex: 3, lastTerm: 3}).encode(nil))
	voter.drain()
	l.step(3, voter.frames[0].Head)
	l.drain()
}

// expectAppendsTo3 proposes a command, and checks the appends to server 3 since the last check.
func (l *lone) expectAppendsTo3(want ...string) {
	l.t.Helper()
	l.propose(1, "x")
	var got []string
	for _, message := range l.sent() {
		if fields := strings.Fields(message); fields[0] == "n3" {
			got = append(got, fields[4]+" "+fields[5])
		}
	}
	if !slices.Equal(got, want) {
		l.t.Errorf("sent %q, want %q", got, want)
	}
}

func TestVoteReplacesProbe(t *testing.T) {
	const probe, command = "prev=3/3 n=1", "prev=4/4 n=1"
	for name, test := range map[string]struct {
		terms []uint64
		late  bool // the vote arrives after the election
		want  []string
	}{
		"equal":            {[]uint64{1, 3, 3}, false, []string{probe, command}},
		"equal and late":   {[]uint64{1, 3, 3}, true, []string{probe, command}},
		"shorter":          {[]uint64{1, 3}, false, []string{"prev=2/3 n=2", command}},
		"shorter and late": {[]uint64{1, 3}, true, []string{probe, "prev=2/3 n=2", command}},
		"conflicting":      {[]uint64{1, 2, 2}, false, []string{probe}},
		"longer":           {[]uint64{1, 3, 3, 3}, true, []string{probe, command}},
		"empty":            {nil, false, []string{"prev=0/0 n=4", command}},
	} {
		t.Run(name, func(t *testing.T) {
			l := candidateWithLog(t)
			if test.late {
				l.grant(2)
			}
			l.grantWithLog(test.terms...)
			l.expectAppendsTo3(test.want...)
			if match := l.core.peers[2].match; match != 0 {
				t.Errorf("the vote has acknowledged the entries up to %d", match)
			}
		})
	}
}

func TestRejectionThatShowsAMatchEndsProbing(t *testing.T) {
	for conflictTerm, want := range map[uint64][]string{
		1: {"prev=1/1 n=3", "prev=4/4 n=1"},
		2: {"prev=0/0 n=4"},
	} {
		l := candidateWithLog(t)
		l.grant(2)
		l.sent()
		seq := l.core.peers[2].link.Seq()
		m := appendReply{term: 4, seq: seq, rejected: true, last: 2, conflictTerm: conflictTerm, conflictIndex: 1}
		l.step(3, m.encode(nil))
		l.drain()
		l.expectAppendsTo3(want...)
	}
}

func TestReconnectionResumesAfterTheVotersLog(t *testing.T) {
	l := candidateWithLog(t)
	l.grantWithLog(1, 3, 3)
	l.sent()
	l.core.Peer(l.now, 3, true)
	l.expectAppendsTo3("prev=3/3 n=2")
}

func TestIdleConnectionThatIsDownGetsNoEntries(t *testing.T) {
	l := candidateWithLog(t)
	l.grant(3)
	l.ack(3, 4)
	l.sent()
	l.core.Peer(l.now, 3, false)
	l.expectAppendsTo3()
	l.core.Peer(l.now, 3, true)
	l.expectAppendsTo3("prev=4/4 n=2")
}

func TestReconnectionRepeatsVoteRequest(t *testing.T) {
	l := candidateWithLog(t)
	l.core.Peer(l.now, 3, true)
	l.expect("n3 election vote? pre=false term=4 last=3/3")
}

func TestNewLeaderTakesOneEntryUntilItServesOnSlowLinks(t *testing.T) {
	for bandwidth, waits := range map[int64]bool{0: false, 1 << 30: true} {
		cfg := plain(3)
		cfg.Bandwidth = bandwidth
		l := newLone(t, cfg)
		l.campaign()
		l.win()
		first := l.core.Room()
		l.propose(1, "x")
		second := l.core.Room()
		l.sent()
		l.ack(2, 1)
		if third := l.core.Room(); first == 0 || (second == 0) != waits || third == 0 {
			t.Errorf("bandwidth %d: the room is %d, %d after a proposal, and %d once it serves", bandwidth, first, second, third)
		}
	}
}
