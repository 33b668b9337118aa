package main

import (
	"cmp"
	"slices"
	"time"
)

// shortestShard is the nominal time of a part's first shards. It lets a soak reach every part within minutes, even on
// a busy machine.
const shortestShard = 5 * time.Second

// shardSeeds returns the size of the shard that follows the given number of seeds. Shards grow to a minute, because
// each starts a process and repeats the pinned seeds. They grow slowly, so that no part gets far ahead of the others.
// The sizes do not depend on the time limit, so a soak with another limit finds the saved results.
func (p part) shardSeeds(before int) int {
	fewest := max(1, p.perMinute/int(time.Minute/shortestShard))
	grown := max(fewest, before/2)
	return min(grown, p.perMinute, p.seeds-before)
}

// A schedule divides the time equally among the parts that are incomplete. It is not safe for concurrent use.
type schedule struct {
	waiting []*shard
	used    map[part]time.Duration // includes the nominal time of the shards that are running
}

func newSchedule(shards []*shard) *schedule {
	s := &schedule{used: map[part]time.Duration{}}
	for _, next := range shards {
		if next.finished() {
			s.used[next.part] += next.result.Elapsed
		} else {
			s.waiting = append(s.waiting, next)
		}
	}
	return s
}

// take removes and returns the first waiting shard of the part that has had the least time. One must be waiting.
func (s *schedule) take() *shard {
	next := slices.MinFunc(s.waiting, func(a, b *shard) int { return cmp.Compare(s.used[a.part], s.used[b.part]) })
	s.waiting = slices.DeleteFunc(s.waiting, func(other *shard) bool { return other == next })
	s.used[next.part] += next.nominalTime()
	return next
}

// finish replaces the nominal time of a shard with the time that it took.
func (s *schedule) finish(done *shard) {
	s.used[done.part] += done.result.Elapsed - done.nominalTime()
}
