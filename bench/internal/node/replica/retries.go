package replica

import (
	"fmt"

	"github.com/consbench/consbench/bench/internal/encoding/command"
)

// retryFilter keeps a command from being proposed twice by the same replica. After a stall, clients may
// resend commands that are still queued here, and replicating them again would add to the backlog.
// The filter only saves work: the session table ignores any duplicate that it lets through.
type retryFilter struct {
	sessions []admitted // by session number
	epoch    uint32     // the number of calls of forget; the bits of earlier epochs count as zero

	// competes is set if the replica keeps its backlog when its clients leave, and competes with their new
	// replica for the same slots; see [Group.skipApplied].
	competes bool

	// stride is the size of each command in Group.inbound, or 0 if the sizes differ or there are Gets. It
	// saves [Group.batch] a second pass over the commands.
	stride int
}

// admitted describes the commands of a session that this replica has received.
type admitted struct {
	next  uint64 // the highest number plus one
	bits  uint64 // Bit i is set if command next-1-i was queued in this epoch.
	epoch uint32
}

// forget lets retries of the queued commands pass. Call it whenever a queued or proposed command may
// go unanswered.
func (f *retryFilter) forget() { f.epoch++ }

// isNew records a command if it is later than all others of its session, and reports whether it is.
func (f *retryFilter) isNew(session uint32, seq uint64) bool {
	if int(session) >= len(f.sessions) {
		return true
	}
	a := &f.sessions[session]
	if a.epoch != f.epoch {
		a.epoch = f.epoch
		a.bits = 0
	}
	if seq < a.next {
		return false
	}
	a.bits = a.bits<<(seq+1-a.next) | 1
	a.next = seq + 1
	return true
}

// admitRetry reports whether the first command in data, which is not new, must be proposed. If it is
// already applied, admitRetry repeats the response. If it is still queued, the response is yet to come.
// The next retry then passes, so that a command which a core drops without notice is only delayed.
func (g *Group) admitRetry(data []byte) bool {
	c, _, applied := g.answerIfApplied(data)
	if applied {
		return false
	}
	a := &g.retries.sessions[c.Session]
	bit := uint64(1) << (a.next - 1 - c.Seq)
	queued := a.bits&bit != 0
	a.bits ^= bit
	return !queued
}

// answerIfApplied decodes the first command in data, and answers it from the session table if it is there.
func (g *Group) answerIfApplied(data []byte) (c command.Command, size int, applied bool) {
	c, size, err := command.Next(data)
	if err != nil {
		panic(g.malformed())
	}
	if c.Op == command.Get {
		return c, size, false
	}
	result, applied := g.state.resultIfApplied(&c)
	if applied {
		g.answers = command.AppendDone(g.answers, uint32(g.id), c.Session, c.Seq, result)
	}
	return c, size, applied
}

// skipApplied answers and removes the first queued command if another replica has committed it meanwhile.
// Otherwise, a failover would commit the whole backlog twice.
func (g *Group) skipApplied() bool {
	_, size, applied := g.answerIfApplied(g.inbound)
	if applied {
		g.inbound = g.inbound[size:]
	}
	return applied
}

// admit removes from data, in place, the retries that need not be proposed. It keeps all Gets, which
// are small and are numbered separately.
func (g *Group) admit(data []byte) []byte {
	f := g.retries
	kept, stride := f.admitInOrder(data)
	for at := kept; at < len(data); {
		session, seq, op, size, ok := command.Head(data[at:])
		if !ok {
			panic(g.malformed())
		}
		if op == command.Get || size != stride {
			stride = 0
		}
		if op == command.Get || f.isNew(session, seq) || g.admitRetry(data[at:]) {
			if kept != at {
				copy(data[kept:], data[at:at+size])
			}
			kept += size
		}
		at += size
	}
	f.stride = stride
	return data[:kept]
}

// admitInOrder is the fast path of [Group.admit]. It records the commands at the start of data that are
// not Gets, have the size of the first one, and are each the next of their session.
func (f *retryFilter) admitInOrder(data []byte) (bytes, stride int) {
	_, _, _, stride, _ = command.Head(data)
	sessions := f.sessions
	epoch := f.epoch
	rest := data
	for {
		session, seq, op, size, ok := command.Head(rest)
		if !ok || op == command.Get || size != stride || int(session) >= len(sessions) {
			break
		}
		a := &sessions[session]
		if a.next != seq {
			break
		}
		if a.epoch != epoch {
			a.epoch = epoch
			a.bits = 0
		}
		a.next = seq + 1
		a.bits = a.bits<<1 | 1
		rest = rest[stride:]
	}
	return len(data) - len(rest), stride
}

// malformed returns the message of the panic for a command that cannot be decoded.
func (g *Group) malformed() string {
	return fmt.Sprintf("replica: %v: a client sent a malformed command", g.id)
}
