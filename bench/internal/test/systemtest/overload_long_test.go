//go:build long

package systemtest

import (
	"context"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/cost"
	"github.com/consbench/consbench/bench/result"
)

// TestLongFlowCollapses repeats runs in which cores without flow control fill the links with their own
// retransmissions.
func TestLongFlowCollapses(t *testing.T) {
	goodput := func(least float64) func(*testing.T, *result.Run) {
		return func(t *testing.T, r *result.Run) {
			if r.Goodput < least {
				t.Errorf("goodput is %.0f/s, want at least %.0f/s", r.Goodput, least)
			}
			if share := repeatedShare(r, 0); share >= 0.1 {
				t.Errorf("%.1f%% of the bytes sent were repeats, want less than 10%%", 100*share)
			}
		}
	}
	for _, row := range []struct {
		name  string
		flags []string // names and values
		check func(*testing.T, *result.Run)
	}{
		// The burst leaves 2,090 commands, which an ideal link drains in 20 s. Commands are then
		// late for 22 s of the 40 s, and the goodput is 92/s.
		{"burst", []string{
			"bandwidth", "10Mbit/s", "size", "4KiB",
			"phase", "steady 200/s for 2s", "phase", "steady 1k/s for 3s", "phase", "steady 200/s for 35s",
		}, goodput(65)},
		// The commands of the first 1.8 s of the pause are late even on an ideal link.
		{"pause", []string{"bandwidth", "10Mbit/s", "rate", "2k/s", "duration", "20s", "fault", "pause all at 2s for 2s"}, goodput(1700)},
		// Without loss, the goodput is 787/s.
		{"loss", []string{"bandwidth", "20Mbit/s", "size", "2KiB", "rate", "800/s", "delay", "20ms", "loss", "2%", "duration", "30s"}, goodput(0.9 * 787)},
		// One command occupies the link for 210 ms, which is longer than some election timeouts.
		{"long message", []string{"size", "1MiB", "bandwidth", "40Mbit/s", "clients", "1"}, checkLongMessage},
		// With longer timeouts, the link carries up to 4.7 such commands per second.
		{"long message and timeouts", []string{"size", "1MiB", "bandwidth", "40Mbit/s", "clients", "1", "election-timeout", "1s-2s"}, goodput(4)},
	} {
		for _, p := range protocols {
			t.Run(row.name+"/"+p.Name, func(t *testing.T) {
				row.check(t, runReplayable(context.Background(), t, configFromFlags(t, append([]string{"protocol", p.Name}, row.flags...))))
			})
		}
	}
}

// checkLongMessage requires progress. A run with elections must also name the flag that prevents them.
func checkLongMessage(t *testing.T, r *result.Run) {
	if r.Goodput == 0 {
		t.Error("no command was answered in time")
	}
	if len(r.Elections) > 0 && !hasWarning(r, "--election-timeout") {
		t.Errorf("%d elections, but no warning names --election-timeout: %q", len(r.Elections), r.Warnings)
	}
}

// TestLongFlowConflictsAfterACrash has small commands on few keys. The queues after the crash cause conflicts,
// whose second rounds and chains of dependencies must not keep the links saturated.
func TestLongFlowConflictsAfterACrash(t *testing.T) {
	r := runReplayable(context.Background(), t, configFromFlags(t, []string{
		"protocol", "epaxos", "nodes", "5", "bandwidth", "1MB/s", "keys", "100", "rate", "7000/s",
		"warmup", "0s", "duration", "4s", "fault", "crash n1 at 500ms for 1s",
	}))
	if r.Goodput < 6000 {
		t.Errorf("goodput is %.0f/s, want at least 6,000/s", r.Goodput)
	}
}

// TestLongRivalsLeaveRoomForEachOther: replicas that all propose, each as much as its window
// takes, would fill a log that has room for two windows; acceptors would have to drop
// what they are asked to accept, and every slot would wait for retransmissions.
func TestLongRivalsLeaveRoomForEachOther(t *testing.T) {
	c := virtual("paxos")
	c.Proposers, c.Retain, c.Window = "all", 0, 8<<20
	c.Size, c.Rate, c.Clients = 64<<10, 20e3, 1024
	c.Duration, c.Warmup = 100*time.Millisecond, 0
	if r := run(t, c); r.Commands.Acknowledged != r.Commands.Offered || r.PerCommit.CatchUp > 10 {
		t.Errorf("%.1f messages a commit repeat others; %+v", r.PerCommit.CatchUp, r.Commands)
	}
}

// TestLongBasicPaxosOnAFullLink: where links are the limit, basic Paxos reaches nearly what Raft
// does, for prepares carry no payload. What is only queued must not be repeated.
func TestLongBasicPaxosOnAFullLink(t *testing.T) {
	sent := func(protocol string) (throughput float64) {
		c := virtual(protocol)
		c.Window, c.Retain = 8<<20, 16<<20
		c.Size, c.Duration, c.Faults = 16<<10, 8*time.Second, []string{"slow 2500kB/s all at 0s"}
		return run(t, c).Throughput
	}
	if raft, paxos := sent("raft"), sent("paxos"); paxos < .75*raft {
		t.Errorf("paxos %.1f/s, raft %.1f/s", paxos, raft)
	}
}

// TestLongABacklogIsNotLoggedOverAndOver: links that carry a fraction of the load leave a
// leader with a full window of open entries, several times what is logged between two
// snapshots. Each snapshot's Baseline has all of them in it, and is no reason for the
// next snapshot: a command is logged at three replicas, by Baselines about twice at each.
func TestLongABacklogIsNotLoggedOverAndOver(t *testing.T) {
	for _, p := range protocols {
		c := virtual(p.Name)
		c.Retain, c.Window = 0, 4<<20
		c.Size, c.Rate, c.Clients = 16<<10, 2000, 1024
		c.Duration, c.Warmup = 300*time.Millisecond, 0
		c.Faults = []string{"slow 8MB/s all at 0s"}
		r := run(t, c)
		if command := float64(c.Size); r.PerCommit.LogBytes > 3*3.5*command || r.PerCommit.LogBytes < 3*command {
			t.Errorf("%s: a command of %d bytes takes %.0f bytes of three logs", p.Name, c.Size, r.PerCommit.LogBytes)
		}
	}
}

// TestLongKnee: at rising rate throughput follows the rate up to what the busiest replica
// can do, and no further; response times are flat before and climb beyond; and the
// report says that this was the limit.
func TestLongKnee(t *testing.T) {
	m := cost.Model{Propose: 4000, Apply: 1000} // frames cost nothing: backlog shares them
	capacity := 1e9 / (m.Propose + m.Apply)
	for _, protocol := range withLeader {
		var before int64
		for _, load := range []float64{.3, .7, 2} {
			c := open(costly(protocol, m), load*capacity)
			c.Duration, c.Timeout, c.Window = 300*time.Millisecond, 10*time.Second, 256<<10
			have := run(t, c)
			warned := strings.Contains(strings.Join(have.Warnings, "; "), "saturates the leader's CPU")
			p50 := *have.Latency.Response.P50
			switch {
			case load < 1 && (math.Abs(have.Throughput/(load*capacity)-1) > .05 || warned):
				t.Errorf("%s at %.1f of its capacity: %.0f/s of %.0f/s; warnings %q", protocol, load, have.Throughput, load*capacity, have.Warnings)
			case load < 1 && before > 0 && p50 > before*5/4:
				t.Errorf("%s at %.1f of its capacity: response p50 went from %d to %d", protocol, load, before, p50)
			case load > 1 && (have.Throughput > 1.02*capacity || have.Throughput < .9*capacity || !warned || p50 < 3*before):
				t.Errorf("%s at %.1f of its capacity of %.0f/s: %.0f/s, p50 %d after %d; warnings %q", protocol, load, capacity, have.Throughput, p50, before, have.Warnings)
			}
			before = p50
		}
	}
}

// TestLongBusiestReplicaBounds: what the busiest replica does for a command, at its prices,
// is a service time S; a closed loop of many clients gets 1/S, and no more. Replicas that
// do less could do more: the bound is that of the busiest.
func TestLongBusiestReplicaBounds(t *testing.T) {
	m := cost.Model{Turn: 900, Receive: 2000, ReceiveByte: .5, Send: 3000, SendByte: .7, Propose: 400, ProposeByte: .2, Entry: 800, Apply: 300, ApplyByte: .1}
	for _, protocol := range withLeader {
		for _, n := range []int{1, 3, 5} {
			c := costly(protocol, m)
			c.Nodes, c.Clients, c.Size, c.Batch, c.Duration, c.Delay = n, 3000, 64, 8, 200*time.Millisecond, 50*time.Microsecond
			r := run(t, c)
			commands := r.Throughput * c.Duration.Seconds()
			least := math.Inf(1) // of the bounds of all replicas
			for i, w := range r.Cost.Replicas {
				d := w.Done
				service := (m.Turn*float64(d.Turns) + m.Receive*float64(d.Received) + m.ReceiveByte*float64(d.ReceivedBytes) +
					m.Send*float64(d.Sent) + m.SendByte*float64(d.SentBytes) + m.Propose*float64(d.Proposed) + m.ProposeByte*float64(d.ProposedBytes) +
					m.Entry*float64(d.Entries) + m.Apply*float64(d.Applied) + m.ApplyByte*float64(d.AppliedBytes)) / commands
				least = min(least, 1e9/service)
				if off := float64(w.Busy)/(service*commands) - 1; math.Abs(off) > .02 { // turns at the ends of the period
					t.Errorf("%s, %d nodes: n%d was busy for %v, its work costs %v", protocol, n, i+1, w.Busy, service*commands)
				}
			}
			if r.Throughput > 1.02*least || r.Throughput < .95*least {
				t.Errorf("%s, %d nodes: %.0f/s, the busiest replica can do %.0f/s", protocol, n, r.Throughput, least)
			}
		}
	}
}
