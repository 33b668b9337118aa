package config

import (
	"testing"

	"github.com/consbench/consbench/bench/smr"
)

func withoutCore(smr.Config) (smr.Core, error) { return nil, nil }

var quorumProtocols = []smr.Protocol{{Name: "multi", Flexible: true, New: withoutCore}, {Name: "raft", New: withoutCore}}

func TestRefusalNamesTheGivenQuorum(t *testing.T) {
	for _, flag := range []string{"q1", "q2"} {
		_, err := NewInput(RunSettings).With("protocol", "raft", "rate", "1k/s", flag, "1").Config(quorumProtocols)
		if len(Flatten(err)) != 1 || !isAbout(err, flag) {
			t.Errorf("--%s 1 gives the error %v", flag, err)
		}
	}
}

// A size of 0 means a majority, as in stored configurations.
func TestQuorumsIntersectByDefault(t *testing.T) {
	for _, test := range []struct {
		flags  []string
		q1, q2 int
	}{
		{nil, 0, 0},
		{[]string{"q2", "1"}, 8, 1},
		{[]string{"q2", "3"}, 6, 3},
		{[]string{"q2", "4"}, 0, 4},
		{[]string{"q2", "8"}, 0, 8},
		{[]string{"q1", "2"}, 2, 7},
		{[]string{"q1", "7"}, 7, 0},
		{[]string{"q1", "8", "q2", "3"}, 8, 3},
	} {
		in := NewInput(RunSettings).With("protocol", "multi", "nodes", "8", "rate", "1k/s").With(test.flags...)
		if c, err := in.Config(quorumProtocols); err != nil || c.Q1 != test.q1 || c.Q2 != test.q2 {
			t.Errorf("%v: got the sizes %d and %d and the error %v, want %d and %d", test.flags, c.Q1, c.Q2, err, test.q1, test.q2)
		}
	}
}
