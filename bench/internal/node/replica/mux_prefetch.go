package replica

import "github.com/consbench/consbench/bench/support/prefetch"

// leastPrefetched is the number of groups on a host from which they are prefetched. Fewer stay in the CPU cache, and
// prefetching them costs about 4% of the throughput.
const leastPrefetched = 128

// prefetcher loads the memory of the next group while the current one runs. With thousands of groups, most of the time
// is otherwise spent waiting for one cache miss after another. It has the main objects of each group, by index.
type prefetcher [][4]prefetch.Region

// newPrefetcher returns an empty prefetcher if there are few groups.
func newPrefetcher(groups []*Group) prefetcher {
	if len(groups) < leastPrefetched {
		return nil
	}
	p := make(prefetcher, len(groups))
	for i, g := range groups {
		p[i] = [...]prefetch.Region{prefetch.Of(g), prefetch.Of(g.core), prefetch.Of(g.log), prefetch.Of(g.state)}
	}
	return p
}

// load starts to load the group with the given index, if there is one.
func (p prefetcher) load(index int) {
	if index >= len(p) {
		return
	}
	for _, region := range &p[index] {
		region.Load()
	}
}
