package journal

import (
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/smr"
)

func TestJournalFindsEveryDifference(t *testing.T) {
	type step struct {
		node   smr.NodeID
		at     smr.Time
		output string
	}
	a, b := step{1, 10, "a\n"}, step{2, 20, "b\n"}
	for name, second := range map[string][]step{
		"same":         {a, b},
		"other output": {a, {2, 20, "c\n"}},
		"other node":   {a, {3, 20, "b\n"}},
		"other time":   {a, {2, 21, "b\n"}},
		"shorter":      {a},
		"longer":       {a, b, b},
	} {
		for _, limit := range []int64{1, maxJournal} {
			steps := []step{a, b}
			err := Twice(func(j *Journal) error {
				j.limit = limit
				for _, s := range steps {
					if err := j.Add(s.node, s.at, []byte(s.output)); err != nil {
						return err
					}
				}
				if kept := j.writer.Buffered(); limit == 1 && kept > len("a step of n1 at 10ns\na\n") {
					t.Errorf("%s: the journal keeps %d bytes, want only the first step", name, kept)
				}
				steps = second
				return nil
			})
			if name == "same" {
				if err != nil {
					t.Errorf("equal runs, limit %d: %v", limit, err)
				}
			} else if err == nil || !strings.Contains(err.Error(), "not deterministic") {
				t.Errorf("%s, limit %d: got the error %v, want a difference", name, limit, err)
			}
		}
	}
}
