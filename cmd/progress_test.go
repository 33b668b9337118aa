//go:build !js

package cmd

import (
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
)

func TestFinalReadsShowTheirProgress(t *testing.T) {
	u := bench.Update{Name: "a.yaml", Phase: bench.Proving, Elapsed: time.Second, Of: time.Minute, Answered: 26}
	if got, want := describe(u, true), "a.yaml  final reads  26 answered, the last 1s ago"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestStalledProofNamesItsNode(t *testing.T) {
	u := bench.Update{Name: "a.yaml", Phase: bench.Proving, Elapsed: 8 * time.Second, Of: time.Minute, Answered: 26, Awaited: "n2"}
	if got, want := describe(u, true), "a.yaml  final reads  26 answered, the last 8s ago  waiting up to 1m for n2"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestStartShowsItsNodes(t *testing.T) {
	u := bench.Update{
		Name: "a.yaml", Phase: bench.Electing, Elapsed: 12 * time.Second, Of: time.Minute,
		Start: "joined: n1; started: n2\nwaiting: n2 has not joined the cluster",
	}
	var out strings.Builder
	p := newProgress(&out, false, func() bool { return false })
	p.last = time.Time{}
	p.update(u)
	const line = "a.yaml  starting  12s elapsed, timeout 1m  joined: n1; started: n2  waiting: n2 has not joined the cluster\n"
	if out.String() != line {
		t.Errorf("a pipe got %q, want %q", &out, line)
	}

	out.Reset()
	p.columns = 24
	p.update(u)
	p.update(bench.Update{Name: "a.yaml", Phase: bench.WarmingUp})
	p.update(u)
	p.done()
	const rows = "\ra.yaml  starting  12s e" + eraseRight + "\n\rjoined: n1; started: n2" + eraseRight +
		"\n\rwaiting: n2 has not joi" + eraseRight + cursorUp + cursorUp
	const screen = rows + "\ra.yaml  warm-up" + eraseRight + eraseBelow + rows + "\r" + eraseBelow
	if out.String() != screen {
		t.Errorf("a terminal got %q, want %q", &out, screen)
	}
}
