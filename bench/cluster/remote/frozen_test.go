package remote

import (
	"net"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/consbench/consbench/bench/cluster/remote/control"
)

// A node that is cut off for a minute is named within 10 s. The connection survives, and the result
// gets a warning.
func TestSilenceThatEnds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ours, theirs := net.Pipe()
		conn := control.NewConn(ours, func(control.Kind, []byte) error { return nil })
		defer conn.Close()
		notices := make(chan string, 2)
		r := &Cluster{opts: Options{Notify: func(text string) { notices <- text }}}
		r.tolerateSilence(conn, "n2")

		time.Sleep(10 * time.Second)
		if len(notices) != 1 {
			t.Errorf("got %d notices within 10 s, want 1", len(notices))
		}
		time.Sleep(50 * time.Second)
		if err := control.Write(theirs, control.Message{Kind: control.Own}); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Second)
		want := []string{"n2 was frozen or unreachable for 1m0s and then resumed; the results may include that time"}
		if got := r.silences.list(); conn.Err() != nil || !slices.Equal(got, want) {
			t.Errorf("got %v with the warnings %q, want no error and %q", conn.Err(), got, want)
		}
	})
}
