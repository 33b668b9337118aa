package service

import (
	"io"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
)

func TestWhichCommandsLeaveAnEndpointAfterFailedReads(t *testing.T) {
	for _, test := range []struct {
		err           error
		took          time.Duration
		count         int
		reads, writes string // where new ones go
	}{
		{smr.ErrNotApplied, time.Millisecond, 15, "own", "own"},
		{smr.ErrNotApplied, time.Millisecond, 16, "other", "own"},
		{smr.ErrNotApplied, time.Second, 1, "other", "other"},
		{io.EOF, time.Millisecond, 1, "other", "other"},
	} {
		c := &Cluster{shared: true}
		c.recovered.Store(new(make(chan struct{})))
		own := c.addEndpoint("own")
		c.addEndpoint("other")
		read := &call{Command: command.Command{Op: command.Read}}
		write := &call{Command: command.Command{Op: command.Write}}
		c.updateTolerance(own, write, 0, nil)
		for range test.count {
			c.updateTolerance(own, read, test.took, test.err)
		}
		own.failing.Store(true)
		reads, writes := c.choose(t.Context(), read, 0).address, c.choose(t.Context(), write, 0).address
		if reads != test.reads || writes != test.writes {
			t.Errorf("%+v: reads go to %q and writes to %q", test, reads, writes)
		}
		read.failed = true
		if c.accepts(own, read) {
			t.Errorf("%+v: a retry does not wait for a trial", test)
		}
	}
}
