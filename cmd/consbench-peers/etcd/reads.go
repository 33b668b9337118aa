package etcd

import (
	"encoding/binary"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"

	"github.com/consbench/consbench/bench/smr"
)

// The library identifies a read request by an opaque context, which it repeats in heartbeats and in
// its response. Here a context has three little-endian numbers of eight bytes:
//
//	incarnation  tag  serial
//
// The first two identify the request on the replica that made it. The leader sets the serial number
// each time that a request arrives. Without it, a duplicated request would reuse a context, and
// delayed responses to old heartbeats would confirm it along with all reads that are queued before it.
const contextSize = 24

// reads tracks the read requests of this replica. Tags are cumulative, so three of them describe all
// requests.
type reads struct {
	requested smr.ReadTag // the newest request of the driver
	asked     smr.ReadTag // the newest request that the library has seen
	resolved  smr.ReadTag // the newest request that has a result

	deadline smr.Time    // when the unresolved requests are refused; Never if there are none
	timed    smr.ReadTag // the newest request when the deadline was set
	dropped  bool        // the leader or the term has changed, so the library has forgotten them
	serial   uint64      // of the last request that this replica handled as the leader
}

// RequestRead implements [smr.ReadIndexer].
func (c *core) RequestRead(tag smr.ReadTag) { c.reads.requested = tag }

// canAsk reports whether a request is waiting to be passed to the library. A leader holds requests
// until it has committed an entry of its term. The library does that too, except in a cluster of one
// replica, whose commit index can be too low after a restart.
func (c *core) canAsk() bool {
	return c.reads.requested > c.reads.asked && (c.role != smr.Leader || c.serving)
}

// askRead passes all new requests to the library as one. The library drops requests silently, so
// askRead also refuses those that will get no response.
func (c *core) askRead(now smr.Time, rd *smr.Ready) {
	r := &c.reads
	dropped := r.dropped && r.asked > r.resolved
	r.dropped = false
	switch {
	case r.requested == r.resolved:
		return
	case dropped || now >= r.deadline || c.leader == smr.None || c.role != smr.Leader && (c.cfg.ReadMode != smr.ReadFollower || !c.isMember(c.cfg.ID)):
		rd.Reads = append(rd.Reads, smr.ReadResult{Tag: r.requested, Refused: true})
		r.asked, r.resolved, r.deadline = r.requested, r.requested, smr.Never
		return
	case r.deadline == smr.Never:
		r.deadline, r.timed = now+c.readTimeout(), r.requested
	}
	if c.canAsk() {
		r.asked = r.requested
		context := make([]byte, contextSize)
		binary.LittleEndian.PutUint64(context, c.cfg.Seed)
		binary.LittleEndian.PutUint64(context[8:], uint64(r.asked))
		c.setSerial(context)
		c.node.ReadIndex(context)
	}
}

// readTimeout is the time for resolving all requests that are open when the deadline is set. A later
// request falls under the next deadline, so none waits for more than twice this time.
func (c *core) readTimeout() smr.Time { return 2 * c.cfg.ElectionMax }

// setSerial gives a context the next serial number.
func (c *core) setSerial(context []byte) {
	c.reads.serial++
	binary.LittleEndian.PutUint64(context[16:], c.reads.serial)
}

// stepRead handles a follower's request or the leader's response. In a frame, the context is in the
// Context field. The library expects it in an entry.
func (c *core) stepRead(now smr.Time, m pb.Message) {
	if m.Type == pb.MsgReadIndex {
		if c.role != smr.Leader {
			return // the library would forward it, but frames do not carry the original sender
		}
		if !c.serving && c.cfg.Reconfigures && isSingleVoter(c.members.current()) {
			return // see canAsk
		}
		c.setSerial(m.Context)
	}
	m.Entries, m.Context = []pb.Entry{{Data: m.Context}}, nil
	c.step(now, m)
}

// resolveReads reports the read indexes that the library has confirmed.
func (c *core) resolveReads(now smr.Time, rd *smr.Ready, states []raft.ReadState) {
	r := &c.reads
	for _, s := range states {
		incarnation, tag := binary.LittleEndian.Uint64(s.RequestCtx), smr.ReadTag(binary.LittleEndian.Uint64(s.RequestCtx[8:]))
		if incarnation != c.cfg.Seed || tag <= r.resolved || tag > r.asked {
			continue
		}
		rd.Reads = append(rd.Reads, smr.ReadResult{Tag: tag, Index: s.Index})
		r.resolved = tag
		if tag == r.requested {
			r.deadline = smr.Never
		} else if tag >= r.timed {
			r.deadline, r.timed = now+c.readTimeout(), r.requested
		}
	}
}

// isReadIndex reports whether a message is a read request or its response.
func isReadIndex(m *pb.Message) bool {
	return m.Type == pb.MsgReadIndex || m.Type == pb.MsgReadIndexResp
}

// isForRead reports whether a message has the context of a read.
func isForRead(m *pb.Message) bool { return len(m.Context) == contextSize }

// validContext reports whether a message from a frame has the kind of context that its type allows.
func validContext(m *pb.Message) bool {
	if len(m.Context) == 0 {
		return !isReadIndex(m)
	}
	return isTransferVote(m) || isForRead(m) && (isReadIndex(m) || messageKinds[m.Type] == smr.Heartbeat)
}
