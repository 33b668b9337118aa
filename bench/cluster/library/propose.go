package library

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/internal/command"
	"github.com/consbench/consbench/bench/internal/replica"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/fifo"
)

// leaderPoll is how often a library is asked whether it is the leader.
const leaderPoll = 5 * time.Millisecond

// serve proposes commands to the library until ctx ends. When the library becomes the leader, serve
// notifies the clients, as the built-in replicas do. If reads is not nil, the Gets go there instead.
func (r *libraryReplica) serve(ctx context.Context, lib smr.Library, reads *reader, o *replica.Options) {
	poll := time.NewTicker(leaderPoll)
	defer poll.Stop()
	p := proposer{replica: r, lib: lib, batch: o.Batch, window: int64(o.Core.Inflight), inFlight: new(atomic.Int64)}
	var (
		led    uint64           // the last term announced to the clients
		rest   []byte           // without reads: commands that have left the mailbox and wait for room
		writes fifo.Queue[byte] // likewise with reads, which must not wait behind them
	)
	for {
		select {
		case <-ctx.Done():
			return
		case <-poll.C:
			s := lib.Status()
			if s.Role == smr.Leader && s.Term <= led {
				continue
			}
			p.inFlight = new(atomic.Int64) // The outcome of earlier proposals may never be known.
			if s.Role == smr.Leader {
				led = s.Term
				notice := command.Answer{Status: command.Serving, From: uint32(r.id), Term: led}
				r.clients[0].Send(notice.Append(nil))
			}
		case <-r.wake:
		}
		if reads != nil {
			reads.divert(r.box.Swap(), &writes)
			writes.Drop(p.propose(writes.Items()))
		} else if rest = rest[p.propose(rest):]; len(rest) == 0 {
			rest = r.box.Swap()
			rest = rest[p.propose(rest):]
		}
	}
}

// proposer batches commands into entries, and limits the bytes in flight as the built-in protocols
// do. A library would accept any amount. An overload would then fill gigabytes with its copies, and
// the run would measure page faults instead of the library.
type proposer struct {
	replica  *libraryReplica
	lib      smr.Library
	batch    int           // the maximum commands per entry
	window   int64         // the limit on inFlight, which one entry may exceed
	inFlight *atomic.Int64 // the bytes of the proposals that the library has not completed
}

// propose proposes commands from the start of data while there is room, and returns their size. The
// replica is woken when there is room again.
func (p *proposer) propose(data []byte) (proposed int) {
	inFlight := p.inFlight
	for proposed < len(data) && inFlight.Load() < p.window {
		rest := data[proposed:]
		n := cluster.FirstCommands(rest, p.batch, maxLibraryEntry)
		inFlight.Add(int64(n))
		p.lib.Propose(append([]byte(nil), rest[:n]...), func(answers []byte, err error) {
			p.replica.answer(p.lib, answers, err)
			if left := inFlight.Add(-int64(n)); left < p.window && left+int64(n) >= p.window {
				p.replica.wake.Wake()
			}
		})
		proposed += n
	}
	return proposed
}

// maxLibraryEntry bounds the bytes in an entry of several commands, as the message size does for
// the built-in replicas. Larger entries do not fit the processor's cache, and hashicorp's transport
// copies them again for every additional 256 KiB.
const maxLibraryEntry = 256 << 10

// answer reports the outcome of a proposal to the clients.
func (r *libraryReplica) answer(lib smr.Library, answers []byte, err error) {
	notice := command.Answer{From: uint32(r.id)}
	switch {
	case err == nil:
		r.clients[0].Send(answers)
		return
	case errors.Is(err, smr.ErrNotLeader):
		notice.Status, notice.Node = command.NotLeader, uint32(lib.Status().Leader)
	default:
		notice.Status = command.Lost
	}
	r.clients[0].Send(notice.Append(nil))
}
