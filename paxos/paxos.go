package paxos

import (
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/paxos/internal/basic"
	"github.com/consbench/consbench/paxos/internal/multi"
)

// Basic is the protocol "paxos": a log of single-decree Paxos instances, each run as in Paxos Made
// Simple, section 2. Every slot takes both phases, and any replica may propose.
var Basic smr.Protocol = basic.Protocol

// Multi is the protocol "multipaxos": a stable leader runs phase 1 once for all slots and pipelines
// phase 2 (Paxos Made Simple, section 3).
var Multi smr.Protocol = multi.Protocol

// NewBasic returns an empty replica of basic Paxos, or an error if cfg is invalid. Call Restore,
// Replay and Start next.
func NewBasic(cfg smr.Config) (smr.Core, error) { return basic.New(cfg) }

// MultiPaxos is one replica of a Multi-Paxos log. It is always an acceptor and a learner, and it is
// a proposer while it campaigns or leads. It implements [smr.Core], [smr.Inspector], [smr.Reader],
// [smr.Gatherer], [smr.ReadIndexer], [smr.Reconfigurer], [smr.Transferer] and [smr.ProgressReporter].
type MultiPaxos = multi.MultiPaxos

// NewMulti returns an empty replica of Multi-Paxos, or an error if cfg is invalid. Call Restore,
// Replay and Start next.
func NewMulti(cfg smr.Config) (*MultiPaxos, error) { return multi.New(cfg) }
