package systems

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/consbench/consbench/bench/smr"
)

// A server does not reveal the size of its heap. In version 3.8.0, these classes hold values there:
//
//   - DataTree holds the data of every znode.
//   - ZKDatabase.committedLog holds three copies of each recent write: the client's bytes in
//     Request.request, the transaction, and the serialized proposal. The znode shares the transaction's
//     copy until it is overwritten. Leader.outstandingProposals holds the same for a write in progress.
//   - LearnerHandler.queuedPackets holds each proposal that the leader has not yet sent to a follower.
//     The followers share one copy. The queue has no size limit, and is cleared when the connection
//     closes: after syncLimit ticks of silence, or initLimit ticks while the follower catches up.
//   - LearnerHandler.syncFollower fills that queue from the log on disk when a follower returns. Its size
//     limit ignores the first log file, because FileTxnIterator.getStorageSize counts only unopened files.
//   - A follower holds one copy of each write that it has not applied, also without a size limit, in
//     FollowerZooKeeperServer.pendingTxns or Learner.syncWithLeader.
//   - ResponseCache holds the last 400 znodes that were read. It is not counted, because it fits into
//     the fifth of the heap that a run leaves free.
const (
	zkAssumedHeap   = 512 << 20 // for the stored data: about half of the default heap
	zkZnodeOverhead = 512       // an upper estimate of the heap that a znode takes without its data
	zkRecentWrites  = 500       // ZKDatabase.DEFAULT_COMMIT_LOG_COUNT
	zkLogWrites     = 100_000   // the most writes in one log file, with the default snapCount
	zkRecentCopies  = 2         // of each recent write, in addition to the transaction
	zkHeapRegion    = 1 << 20   // G1 divides a heap of up to 2 GiB into regions of this size

	// zkAssumedDrop is twice the syncLimit of the sample configuration.
	zkAssumedDrop = smr.Time(20 * time.Second)
)

// Space implements [smr.Limited]. It returns the assumed heap or the quota on the prepared prefix,
// whichever has room for fewer writes. Before Prepare no limit applies; the preflight asks again
// afterwards.
func (e *ensemble) Space(ctx context.Context) (smr.Space, error) {
	e.mu.Lock()
	top, stored, dropAfter := e.top, e.stored, e.dropAfter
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
		stored = max(e.figure(ctx, parseZKHeap, "mntr", "srvr"), 1) // only mntr includes the data
		dropAfter = cmp.Or(smr.Time(e.figure(ctx, parseZKDrop, "conf")), zkAssumedDrop)
		e.mu.Lock()
		e.stored, e.dropAfter = stored, dropAfter
		e.mu.Unlock()
	}
	heap := zkHeapSpace(stored, cmp.Or(e.limit, zkAssumedHeap), e.valueSize)
	tighter := tighterSpace(heap, quota)
	tighter.InPlace = heap.InPlace
	tighter.Memory = zkMemory(heap, e.valueSize, dropAfter)
	if quota.Quota == 0 { // for a limit on the number of znodes, a probe counts as much as any write
		tighter.PerProbe = (1 + zkRecentCopies) * (zkZnodeOverhead + smr.MaxProbeSize)
	}
	return tighter, nil
}

// figure returns the first number other than 0 that parse finds in a server's response to one of the
// commands. It returns 0 if no server allows them.
func (e *ensemble) figure(ctx context.Context, parse func(string) uint64, words ...string) uint64 {
	for _, address := range e.addresses {
		for _, word := range words {
			step, cancel := surveyStep(ctx, zkStepLimit)
			text, err := e.command(step, address, word)
			cancel()
			if n := parse(text); n > 0 {
				return n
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

// parseZKDrop returns the nanoseconds after which a leader drops a silent follower, according to the
// response to conf. It adds a tick, because the leader checks only periodically.
func parseZKDrop(text string) uint64 {
	settings := map[string]uint64{}
	for line := range strings.Lines(text) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), "=")
		settings[name], _ = strconv.ParseUint(value, 10, 20) // 0 if it is not a number
	}
	return (settings["syncLimit"] + 1) * settings["tickTime"] * uint64(time.Millisecond)
}

// zkMemory describes the whole heap, of which data is the half for the stored data.
func zkMemory(data smr.Space, valueSize int, dropAfter smr.Time) smr.Memory {
	size := zkCopySize(valueSize)
	if size < zkHeapRegion { // an array cannot span two regions, so the end of each is wasted
		size = zkHeapRegion / (zkHeapRegion / size)
	}
	allCopies := (1 + zkRecentCopies) * size
	m := smr.Memory{
		Limit: 2 * data.Quota, Basis: "a heap of twice the storage limit",
		Base: data.Used - data.Reserved, PerStored: allCopies, PerQueued: size, DropAfter: dropAfter, MaxReplayed: zkLogWrites,
	}
	if data.InPlace { // otherwise each write is charged for all its copies when it is sent
		m.Base += zkRecentWrites * allCopies
		m.PerStored, m.PerPending = size, allCopies
		m.MaxPending = 2 * zkMaxOutstanding // once for the leader's clients, and once for those of all followers
	}
	return m
}

// zkCopySize returns the heap for one copy of a write. An array of half a region or more takes whole regions.
func zkCopySize(valueSize int) uint64 {
	size := uint64(valueSize) + zkZnodeOverhead
	if size < zkHeapRegion/2 {
		return size
	}
	return (size + zkHeapRegion - 1) / zkHeapRegion * zkHeapRegion
}

// zkHeapSpace returns the limit for the stored data. The copies of the recent writes are reserved from the
// start. If they would take much of the heap, each write is charged for its copies instead, even if it
// overwrites a key, so that a short run with large values remains possible.
func zkHeapSpace(stored, limit uint64, valueSize int) smr.Space {
	size := zkCopySize(valueSize)
	s := smr.Space{Used: stored, Quota: limit, PerWrite: size, Assumed: true, Basis: "half of ZooKeeper's default heap, which holds all data"}
	if recent := zkRecentWrites * zkRecentCopies * size; recent <= limit/2 {
		s.Used, s.Reserved, s.InPlace = stored+recent, recent, true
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
