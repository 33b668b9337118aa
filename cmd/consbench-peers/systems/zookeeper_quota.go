package systems

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/go-zookeeper/zk"

	"github.com/consbench/consbench/bench/smr"
)

// A server keeps all znodes in its heap, and does not reveal how large that is.
const (
	zkAssumedHeap   = 512 << 20 // about half of the default; the rest is for requests and garbage
	zkZnodeOverhead = 512       // an upper estimate of the heap that a znode takes without its data
	zkRecentWrites  = 500       // a server keeps this many for its followers (commitLogCount)
	zkRecentCopies  = 2         // of each recent write: the request and the proposal
	zkHeapRegion    = 1 << 20   // the JVM gives whole regions to an array of half this size or more
)

// Space implements [smr.Limited]. It returns the assumed heap or the quota on the prepared prefix,
// whichever has room for fewer writes. Before Prepare no limit applies; the preflight asks again
// afterwards.
func (e *ensemble) Space(ctx context.Context) (smr.Space, error) {
	e.mu.Lock()
	top, stored := e.top, e.stored
	e.mu.Unlock()
	if top == "" {
		return smr.Space{}, nil
	}
	s, err := e.client.session(ctx)
	if err != nil {
		return smr.Space{}, err
	}
	quota, err := s.quota(ctx, top, e.valueSize)
	if err != nil && !errors.Is(err, smr.ErrRefused) { // the heap is a limit even if the quota is hidden
		return smr.Space{}, err
	}
	if stored == 0 { // only once, because mntr is expensive
		stored = max(e.heapInUse(ctx), 1)
		e.mu.Lock()
		e.stored = stored
		e.mu.Unlock()
	}
	heap := zkHeapSpace(stored, cmp.Or(e.limit, zkAssumedHeap), e.valueSize)
	tighter := tighterSpace(heap, quota)
	tighter.InPlace = heap.InPlace
	if quota.Quota == 0 { // for a limit on the number of znodes, a probe counts as much as any write
		tighter.PerProbe = (1 + zkRecentCopies) * (zkZnodeOverhead + smr.MaxProbeSize)
	}
	return tighter, nil
}

// heapInUse estimates the heap that the existing znodes take, according to the first server that
// responds. Their data counts only if that server allows the mntr command.
func (e *ensemble) heapInUse(ctx context.Context) uint64 {
	for _, address := range e.addresses {
		for _, word := range []string{"mntr", "srvr"} {
			step, cancel := surveyStep(ctx, zkStepLimit)
			text, err := e.command(step, address, word)
			cancel()
			if used := parseZKHeap(text); used > 0 {
				return used
			} else if err != nil {
				break
			}
		}
	}
	return 0
}

// parseZKHeap estimates the heap in use from the response to mntr or srvr.
func parseZKHeap(text string) (used uint64) {
	for line := range strings.Lines(text) {
		for name, bytes := range map[string]uint64{"zk_znode_count": zkZnodeOverhead, "Node count:": zkZnodeOverhead, "zk_approximate_data_size": 1} {
			if value, ok := strings.CutPrefix(line, name); ok {
				n, _ := strconv.ParseUint(strings.TrimSpace(value), 10, 48) // 0 for a metric with a longer name
				used += n * bytes
			}
		}
	}
	return used
}

// zkHeapSpace returns the heap as a limit. The copies of the recent writes count as used from the
// start. If they would take much of the heap, each write is charged for its copies instead, even if it
// overwrites a key, so that a short run with large values remains possible.
func zkHeapSpace(stored, limit uint64, valueSize int) smr.Space {
	size := uint64(valueSize) + zkZnodeOverhead
	if size >= zkHeapRegion/2 {
		size = (size + zkHeapRegion - 1) / zkHeapRegion * zkHeapRegion
	}
	s := smr.Space{Used: stored, Quota: limit, PerWrite: size, Assumed: true, Basis: "half of ZooKeeper's default heap, which holds all data"}
	if recent := zkRecentWrites * zkRecentCopies * size; recent <= limit/2 {
		s.Used, s.InPlace = stored+recent, true
	} else {
		s.PerWrite += zkRecentCopies * size
	}
	return s
}

// quota returns the quota on a znode or on one of its ancestors. ZooKeeper does not allow nested
// quotas, so there is at most one.
func (s *zkSession) quota(ctx context.Context, top string, valueSize int) (smr.Space, error) {
	for _, at := range zkLineage(top) {
		limits, _, err := s.get(ctx, "/zookeeper/quota"+at+"/zookeeper_limits")
		if errors.Is(err, zk.ErrNoNode) {
			continue
		} else if err != nil {
			return smr.Space{}, fmt.Errorf("could not read the quota of %s: %w", at, err)
		}
		usage, _, err := s.get(ctx, "/zookeeper/quota"+at+"/zookeeper_stats")
		if err != nil {
			return smr.Space{}, fmt.Errorf("could not read the quota usage of %s: %w", at, err)
		}
		return zkSpace(at, string(limits), string(usage), valueSize), nil
	}
	return smr.Space{}, nil
}

// zkSpace returns the limit that allows the fewest further writes. It includes soft limits, because
// the server logs a warning for each write that exceeds one. A limit on the number of znodes is
// converted to the size of that many values.
func zkSpace(at, limits, usage string, valueSize int) smr.Space {
	limit, used, size := zkQuotaFields(limits), zkQuotaFields(usage), uint64(max(valueSize, 1))
	var tightest smr.Space
	room := uint64(math.MaxUint64)
	for _, kind := range []struct {
		field, flag string
		counts      bool
	}{{"byteHardLimit", "-B", false}, {"countHardLimit", "-N", true}, {"bytes", "-b", false}, {"count", "-n", true}} {
		n, ok := limit[kind.field]
		if !ok {
			continue
		}
		s := smr.Space{Used: used["bytes"], Quota: max(n, 1), PerWrite: size, InPlace: true, Setting: fmt.Sprintf("setquota %s %d %s", kind.flag, n, at)}
		if kind.counts {
			// Each write may also create a bucket, so some of the free znodes count as used.
			buckets := min(uint64(len(zkBuckets)), (n-min(n, used["count"]))/2)
			s.Used, s.Quota = (used["count"]+buckets)*size, max(min(n, math.MaxInt32)*size, 1)
		}
		if free := s.Quota - min(s.Quota, s.Used); free < room {
			tightest, room = s, free
		}
	}
	return tightest
}

// zkQuotaFields parses text such as "count=-1,bytes=5=;byteHardLimit=9". It omits the fields that
// are not set, which the server writes as -1.
func zkQuotaFields(text string) map[string]uint64 {
	fields := map[string]uint64{}
	for field := range strings.FieldsFuncSeq(text, func(r rune) bool { return r == ',' || r == ';' }) {
		name, value, _ := strings.Cut(strings.TrimSuffix(field, "="), "=")
		if n, err := strconv.ParseUint(value, 10, 63); err == nil {
			fields[name] = n
		}
	}
	return fields
}
