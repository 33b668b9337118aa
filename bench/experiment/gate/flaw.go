package gate

import (
	"slices"
	"time"

	"github.com/consbench/consbench/bench/smr"
)

// Flaw is a regression that the self-test injects into a protocol to show that the gate detects
// it. No flag or environment variable selects a flaw.
type Flaw uint8

// Flaws.
const (
	None     Flaw = iota
	Chatty        // every event-loop iteration that replicates sends one message twice
	Wasteful      // every proposal allocates once more
	Slow          // every proposal uses an additional [Burn] of CPU time
	Leaky         // every proposal is kept forever
)

// Burn is the CPU time that [Slow] adds to a proposal.
const Burn = 20 * time.Microsecond

// With returns copies of the protocols that have the flaw.
func (f Flaw) With(known []smr.Protocol) []smr.Protocol {
	if f == None {
		return known
	}
	out := slices.Clone(known)
	for i, p := range known {
		out[i].New = func(c smr.Config) (smr.Core, error) {
			core, err := p.New(c)
			if err != nil {
				return nil, err
			}
			return &flawed{Wrapper: smr.Wrapper{Core: core}, flaw: f}, nil
		}
	}
	return out
}

// flawed is a core with a flaw.
type flawed struct {
	smr.Wrapper
	flaw  Flaw
	waste *[32]byte
	kept  [][]byte
}

func (c *flawed) Propose(now smr.Time, tag smr.Tag, data []byte) error {
	switch c.flaw {
	case Wasteful:
		c.waste = new([32]byte)
	case Leaky:
		c.kept = append(c.kept, slices.Clone(data))
	case Slow:
		for start := time.Now(); time.Since(start) < Burn; {
		}
	}
	return c.Core.Propose(now, tag, data)
}

func (c *flawed) Ready(now smr.Time, rd *smr.Ready) {
	c.Core.Ready(now, rd)
	if c.flaw == Chatty && len(rd.Frames) > 0 && rd.Frames[0].Kind == smr.Replication {
		rd.Frames = append(rd.Frames, rd.Frames[0])
	}
}
