package host

import (
	"io"
	"os/exec"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/cluster/internal/processes"
	"github.com/consbench/consbench/bench/cluster/internal/usage"
	"github.com/consbench/consbench/bench/cluster/program/internal/gateway"
	"github.com/consbench/consbench/bench/cluster/program/internal/process"
	"github.com/consbench/consbench/bench/smr"
)

func startShell(command string) (*process.Process, error) {
	return process.Pool(nil).Get(processes.Spec{Commands: [][]string{process.InShell("", command)}}, io.Discard, processes.Start)
}

// TestUsageIncludesChildren runs a shell that holds 8 MB and has used CPU time behind several wrappers.
func TestUsageIncludesChildren(t *testing.T) {
	const size = 8_000_000
	t.Setenv("WORK", `x=$(head -c 8000000 /dev/zero | tr '\0' x); echo ready; read line <&4`)
	t.Setenv("BURN", `while read -r _ _ _ _ _ _ _ _ _ _ _ _ _ user system _ </proc/$$/stat &&
		[ $((user+system)) -lt 5 ]; do :; done`)
	for _, c := range []struct {
		name, script string
		cpu          time.Duration
		rss          int64
	}{
		{"itself", `eval "$BURN; $WORK"`, 50 * time.Millisecond, size},
		{"child", `sh -c "$BURN; $WORK"; true`, 50 * time.Millisecond, size},
		{"orphan", `(sh -c "$BURN; $WORK" &); read line`, 50 * time.Millisecond, size},
		{"orphan in another session", `(setsid sh -c "$BURN; $WORK" &); read line`, 50 * time.Millisecond, size},
		{"orphan that has exited", `pid=$(sh -c "$BURN" & echo $!); while kill -0 $pid; do sleep 0.01; done; echo; read line`,
			40 * time.Millisecond, 1},
		{"child that has exited", `sh -c "$BURN"; echo ready; read line`, 40 * time.Millisecond, 1},
		{"child in another group", `setsid sh -c "$BURN; $WORK"; true`, 50 * time.Millisecond, size},
	} {
		t.Run(c.name, func(t *testing.T) {
			if _, err := exec.LookPath("setsid"); err != nil {
				t.Skip(err)
			}
			p, err := startShell("sh -c 'exec 4<&0; " + c.script + "'")
			if err != nil {
				t.Fatal(err)
			}
			defer p.End()
			defer p.Stdin.Close()
			if !p.Lines.Scan() {
				t.Fatal(p.WhyClosed())
			}
			usage, err := usage.Read(p.Owner)
			if err != nil || usage.CPU < smr.Time(c.cpu) || usage.PeakRSS < c.rss {
				t.Errorf("got %+v and %v, want at least %v and %d bytes", usage, err, c.cpu, c.rss)
			}
		})
	}
}

func TestUsageSurvivesCrash(t *testing.T) {
	p, err := startShell("sh -c 'echo ready; read line'")
	if err != nil {
		t.Fatal(err)
	}
	p.Lines.Scan()
	c := &Host{Gateway: new(gateway.Gateway)}
	r := &Runner{host: c, Process: p}
	r.RecordUsage()
	p.End()
	if m := c.crashed.Total(); m == nil || m.CPU <= 0 || m.PeakRSS <= 0 {
		t.Errorf("the crashed incarnation used %+v", m)
	}
	r.RecordUsage()
	if c.crashed.Total() != nil {
		t.Error("the usage of a process that no longer exists is known")
	}
}
