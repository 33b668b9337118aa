package process

import (
	"io"

	"github.com/consbench/consbench/bench/cluster/internal/processes"
)

// Pool keeps the idle processes of one command that has the extension [extension.Reuse], for later incarnations and
// clusters. It is safe for concurrent use. A nil Pool keeps nothing.
type Pool chan *Process

// NewPool returns an empty pool.
func NewPool() Pool { return make(Pool, 256) }

// Get returns an idle process or a new one. Only a process that will not be reused copies its stderr to log.
func (pool Pool) Get(spec processes.Spec, log io.Writer, start Starter) (*Process, error) {
	if pool != nil {
		log = io.Discard
	}
	select {
	case p := <-pool:
		return p, nil
	default:
		return startProcess(spec, log, start)
	}
}

// Put keeps an idle process, or kills it if there is no room.
func (pool Pool) Put(p *Process) {
	select {
	case pool <- p:
	default:
		p.End()
	}
}

// Close kills the idle processes. No cluster may still use the pool.
func (pool Pool) Close() {
	for len(pool) > 0 {
		(<-pool).End()
	}
}
