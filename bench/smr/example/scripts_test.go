package mine

import (
	"testing"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/smrtest"
)

// writesFirst is a core that sends nothing while it has unsynced records.
type writesFirst struct {
	*core
	held []smr.Frame
}

func (c *writesFirst) Ready(now smr.Time, rd *smr.Ready) {
	c.core.Ready(now, rd)
	c.held, rd.Frames = append(c.held, rd.Frames...), nil
	if c.synced == c.number {
		rd.Frames, c.held = c.held, nil
	}
}

// The contract lets a leader send entries before they are durable, but does not require it.
func TestLeaderMayWriteBeforeSending(t *testing.T) {
	p := Protocol
	p.New = func(cfg smr.Config) (smr.Core, error) {
		c, err := New(cfg)
		return &writesFirst{core: c.(*core)}, err
	}
	smrtest.Script(t, p, "../smrtest/testdata/leader/unsynced.txt")
}
