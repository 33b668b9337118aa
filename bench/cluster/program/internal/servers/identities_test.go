package servers

import (
	"slices"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/internal/described"
)

func TestIdentitiesShowOnlyChangesOfServer(t *testing.T) {
	at := func(second int) time.Time { return time.Unix(1000+int64(second), 0) }
	answer := func(id string, second int) described.Identity { return described.Identity{ID: id, Asked: at(second)} }
	process := func(id string, second, started int) described.Identity {
		return described.Identity{ID: id, Asked: at(second), StartedBy: at(started)}
	}
	type answers = []described.Identity
	for name, tc := range map[string]struct {
		survey, later answers
		changes       []string
		obstacle      string
	}{
		"the same server":         {answers{answer("a", 0)}, answers{answer("a", 9)}, nil, ""},
		"a failback":              {answers{answer("a", 0)}, answers{answer("b", 5), answer("a", 20)}, []string{"a>b", "b>a"}, ""},
		"a restart with a new ID": {answers{process("a", 0, -60)}, answers{process("a", 4, -60), process("b", 9, 5)}, nil, ""},
		"a promotion after a restart": {
			answers{process("a", 0, -60)}, answers{process("b", 9, 5), process("c", 20, -60)}, []string{"b>c"}, "",
		},
		"a balancer": {answers{answer("a", 0), answer("b", 0)}, answers{answer("a", 9)}, nil, severalServers},
		"a balancer that the start has missed": {
			answers{answer("a", 0)}, answers{answer("b", 1), answer("a", 2), answer("b", 9)}, []string{"a>b"}, severalServers,
		},
	} {
		var w identities
		w.survey(tc.survey, "")
		var changes []string
		for _, identity := range tc.later {
			if former, hasChanged := w.note(identity); hasChanged {
				changes = append(changes, former.ID+">"+identity.ID)
			}
		}
		if !slices.Equal(changes, tc.changes) || w.whyUnconfirmed() != tc.obstacle {
			t.Errorf("%s: the changes are %q, and the obstacle is %q", name, changes, w.whyUnconfirmed())
		}
	}
}
