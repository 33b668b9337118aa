package launch

import (
	"errors"
	"fmt"
	"net"
	"os"
	"strings"
	"syscall"
	"testing"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/internal/run/plan"
	"github.com/consbench/consbench/netsim/tcp"
)

// A connection that the machine denies ends a run, with the reason; one that a stranger was
// refused does not.
func TestConnectionDenied(t *testing.T) {
	c := config.Defaults()
	var s Connections
	s.report(fmt.Errorf("n1 was called: %w", tcp.ErrRefused))
	s.report(&net.OpError{Op: "dial", Err: os.NewSyscallError("connect", syscall.ECONNREFUSED)})
	if err := s.Err(plan.Of(&c)); err != nil {
		t.Errorf("ended by %v", err)
	}
	s.report(&net.OpError{Op: "dial", Err: os.NewSyscallError("socket", syscall.EMFILE)})
	s.report(syscall.ENFILE)
	if err := s.Err(plan.Of(&c)); !errors.Is(err, syscall.EMFILE) || !strings.Contains(err.Error(), "ulimit -n") {
		t.Errorf("ended by %v", err)
	}
}

// The reason of the end that rejected a handshake is preferred, whichever end reports first, and
// also when the other end's error arrives as text from a replica process.
func TestReasonOfRejectingEndIsPreferred(t *testing.T) {
	own := fmt.Errorf("%w: the certificate has expired", tcp.ErrRefused)
	peer := fmt.Errorf("n2: %w: bad certificate", tcp.ErrRefusedByPeer)
	text := errors.New(peer.Error())
	for _, errs := range [][]error{{own, peer}, {peer, own}, {own, text}, {text, own}, {peer}} {
		var s Connections
		for _, err := range errs {
			s.report(err)
		}
		want := own
		if len(errs) == 1 {
			want = peer
		}
		if got := s.Refused(); got != "; "+want.Error() {
			t.Errorf("after %q: got %q, want %q", errs, got, want)
		}
	}
}
