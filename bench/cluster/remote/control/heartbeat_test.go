package control

import (
	"errors"
	"io"
	"net"
	"testing"
	"testing/synctest"
	"time"
)

// A request to a frozen peer fails within 10 s, even if the peer does not read it.
func TestFrozenPeer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ours, theirs := net.Pipe()
		defer theirs.Close()
		start := time.Now()
		_, err := NewConn(ours, ignore).Call(Clock, nil)
		if took := time.Since(start); !errors.Is(err, ErrFrozen) || took < SilenceLimit || took > 10*time.Second {
			t.Errorf("after %v: %v", took, err)
		}
	})
}

// A peer is not frozen if it only takes long to respond, or if this end is slow to read.
func TestSlowPeer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ours, theirs := net.Pipe()
		c := NewConn(ours, func(Kind, []byte) error {
			time.Sleep(3 * SilenceLimit)
			return nil
		})
		defer c.Close()
		go func() { // the only writer, because simulated time stops while a goroutine waits for a mutex
			m, _ := Read(theirs, nil)
			ready := make(chan struct{})
			time.AfterFunc(3*SilenceLimit, func() { close(ready) })
			sendHeartbeats(ready, func(m Message) { _ = Write(theirs, m) })
			_ = Write(theirs, Message{0, tell, nil})
			_ = Write(theirs, Message{m.ID, Done, nil})
		}()
		if _, err := c.Call(repeat, nil); err != nil {
			t.Error(err)
		}
	})
}

// Time in which nothing is being read does not count as silence.
func TestNotReading(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		done := make(chan struct{})
		time.AfterFunc(3*SilenceLimit, func() { close(done) })
		(&watchedReader{r: io.MultiReader()}).watch(done, func() { t.Error("the sender was reported as frozen") })
	})
}
