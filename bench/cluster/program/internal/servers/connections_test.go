package servers

import (
	"errors"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/internal/described"
	"github.com/consbench/consbench/bench/result"
)

func TestRejectedLoginsReplaceTheAdviceToAddConnections(t *testing.T) {
	s, d := new(connectionCounts), &described.Description{UsesSQL: true, Connections: 32}
	s.queued.Add(5)
	s.rejectedLogins.add(1, errors.New("ERROR 1040 (08004): Too many connections"), 0)
	var o cluster.Outcome
	s.report(&o, d, 95)
	if w := o.Warnings; len(w) != 1 || w[0].Code != result.WarnNodeErrors || !strings.Contains(w[0].Text, "ERROR 1040") {
		t.Errorf("got the warnings %v, want only one that quotes the server", w)
	}
}

func TestAbandonedSessionsAreBlamedInsteadOfTheLimit(t *testing.T) {
	s, d := new(connectionCounts), &described.Description{UsesSQL: true, Connections: 32}
	for _, abandoned := range []int{70, 93} {
		s.rejectedLogins.add(2, errors.New("ERROR 53300: too many clients"), abandoned)
	}
	var o cluster.Outcome
	s.report(&o, d, 100)
	if w := o.Warnings; len(w) != 1 || w[0].Code != result.WarnLoadGenerator || !strings.Contains(w[0].Text, " 93 ") {
		t.Errorf("got the warnings %v, want only one about the clients' 93 sessions", w)
	}
}

func TestFrequentWaitsForConnectionsHaveTheirOwnCode(t *testing.T) {
	for queued, want := range map[uint64]result.WarningCode{9: result.WarnLoadGenerator, 10: result.WarnConnections} {
		s, d := new(connectionCounts), &described.Description{UsesSQL: true}
		s.queued.Store(queued)
		var o cluster.Outcome
		s.report(&o, d, 100-queued)
		if len(o.Warnings) != 1 || o.Warnings[0].Code != want {
			t.Errorf("with %d waits in 100 requests, the warnings are %v", queued, o.Warnings)
		}
	}
}
