package command

import (
	"bytes"
	"slices"
	"testing"
)

func TestKeysHaveDistinctPlaces(t *testing.T) {
	for _, active := range []int{1, 2, 7, 64, 1000} {
		g, seen, sampled := Groups{Count: 1000, Active: active}, map[[2]int]bool{}, map[int]bool{}
		for key := uint32(1); key <= 50_000; key++ {
			place := [2]int{g.OfKey(key), int(g.LocalKey(key))}
			if seen[place] || place[0] >= active || place[1] < 1 {
				t.Fatalf("%d groups: key %d has the place %v", active, key, place)
			}
			if seen[place] = true; key%64 == 1 { // as in a sampled history
				sampled[place[0]] = true
			}
		}
		if len(sampled) < min(active, 400) {
			t.Errorf("every 64th key reaches only %d of %d groups", len(sampled), active)
		}
	}
}

func TestGroupOfResponses(t *testing.T) {
	plain := AppendValue(Answer{Status: NotLeader, From: 2, Node: 3}.Append(nil), 1, 2, 1<<40-1, 4, []byte("value"))
	data := slices.Concat(plain, plain)
	SetGroup(data[:len(plain)], MaxGroups-1)
	if group, first, rest := CutGroup(data, AnswerLen); group != MaxGroups-1 || !bytes.Equal(first, plain) || !bytes.Equal(rest, plain) {
		t.Errorf("got group %d, %x and %x; want twice %x", group, first, rest, plain)
	}
}
