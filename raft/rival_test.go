package raft

import (
	"testing"

	"github.com/consbench/consbench/bench/smr"
)

// The leader of term 4 has its no-op at index 4. Server 2 votes for it, and server 3 campaigns.
func TestDeposedLeaderCampaignsOnlyAgainstARival(t *testing.T) {
	stored := func(l *lone) { l.step(2, (&appendReply{term: 4, seq: 1, match: 3, last: 4}).encode(nil)) }
	rejected := func(l *lone) { l.step(2, (&appendReply{term: 4, seq: 1, rejected: true, last: 3}).encode(nil)) }
	request := func(term, lastTerm uint64) func(*lone) {
		return func(l *lone) { l.requestVote(3, term, 4, lastTerm, false) }
	}
	rivalLeads := func(l *lone) { l.appendIn(5, 3, 3, 3, 0) }
	for name, test := range map[string]struct {
		inputs []func(*lone)
		want   smr.Role
	}{
		"the reply comes first":       {[]func(*lone){stored, request(5, 3)}, smr.Candidate},
		"the request comes first":     {[]func(*lone){request(5, 3), stored}, smr.Candidate},
		"no voter has the no-op":      {[]func(*lone){request(5, 3), rejected}, smr.Follower},
		"the rival has won":           {[]func(*lone){request(5, 3), rivalLeads, stored}, smr.Follower},
		"the candidate has the no-op": {[]func(*lone){stored, request(5, 4)}, smr.Follower},
		"the term is a later one":     {[]func(*lone){stored, request(6, 3)}, smr.Follower},
	} {
		l := candidateWithLog(t)
		l.win()
		for _, input := range test.inputs {
			input(l)
		}
		if got := l.status().Role; got != test.want {
			t.Errorf("%s: the server is a %v, want a %v", name, got, test.want)
		}
	}
}
