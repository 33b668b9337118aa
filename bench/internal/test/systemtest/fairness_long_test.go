//go:build long

package systemtest

import (
	"testing"
	"time"

	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/result"
)

// These tests check that a difference between protocols, or a poor result, is not an accident of the implementation.

// TestLongBurstFillsTheMailbox sends more than a replica's queues hold, from regions other than the leader's.
func TestLongBurstFillsTheMailbox(t *testing.T) {
	const burst = "topology,wan5,size,64KiB,warmup,300ms,phase,steady 2500/s for 1s,phase,steady 100/s for 6s"
	r := runFlags(t, burst)
	if p99 := time.Duration(*r.Latency.Response.P99); p99 >= time.Second {
		t.Errorf("p99 is %v, want less than 1s", p99)
	}
	wantNothingDropped(t, r)
}

// TestLongBurstFillsTheWritesBesideReads fills the queue in which a replica separates writes from reads.
func TestLongBurstFillsTheWritesBesideReads(t *testing.T) {
	wantNothingDropped(t, runFlags(t, "delay,20ms,size,64KiB,keys,10,read-mode,index,read-ratio,10%,warmup,0s,"+
		"phase,burst 2000 every 1s for 100ms,phase,steady 100/s for 3s"))
}

func wantNothingDropped(t *testing.T, r *result.Run) {
	t.Helper()
	if r.Commands.Retried > 0 || r.Totals.Overflowed > 0 {
		t.Errorf("%d commands were retried and %d messages dropped without a fault, want none", r.Commands.Retried, r.Totals.Overflowed)
	}
}

// TestLongHandoverAvoidsASlowStateMachine hands over when node 3 has the log, but needs seconds to apply it.
func TestLongHandoverAvoidsASlowStateMachine(t *testing.T) {
	const lagging = "leader,1,rate,500/s,apply-latency,1ms,duration,20s,fault,pause node 3 at 1s for 8s; "
	for _, p := range builtin.WithLeader() {
		for operation, waits := range map[string]bool{
			"drain node 1 at 9.2s":                false,
			"drain node 1 at 9.2s,groups,2":       false,
			"remove node 1 at 9.2s":               false,
			"transfer to node 3 at 9.2s":          true,
			"transfer to node 3 at 9.2s,groups,2": true,
		} {
			o := runFlags(t, lagging+operation+",protocol,"+p.Name).Operations[0]
			pause, took := time.Duration(*o.Pause), time.Duration(*o.Until-*o.At)
			if o.Status != result.OperationDone || pause > 15*time.Millisecond || waits != (took > time.Second) {
				t.Errorf("%s, %s: %s (%s) after %v, with a pause of %v", p.Name, operation, o.Status, o.Reason, took, pause)
			}
		}
	}
}

// TestLongStateMachineNeverCatchesUp saturates the state machines, so node 3 keeps the lag of its pause.
func TestLongStateMachineNeverCatchesUp(t *testing.T) {
	for schedule, want := range map[string]result.OperationStatus{
		"for 80ms; transfer to node 3 at 2s":                           result.OperationDone,
		"for 1s; transfer to node 3 at 2s":                             result.OperationUnfinished,
		"for 1s; transfer to node 3 at 2s; transfer to node 2 at 3s":   result.OperationRefused,
		"for 1s; transfer to node 3 at 2s force; drain node 2 at 3.5s": result.OperationDone,
	} {
		o := runFlags(t, "leader,1,apply-latency,1ms,duration,4s,fault,pause node 3 at 500ms "+schedule).Operations[0]
		if o.Status != want {
			t.Errorf("%s: %s (%s), want %s", schedule, o.Status, o.Reason, want)
		}
	}
}

// TestLongNoBatchingAtAll checks the textbook case, in which each command takes a sync of its own.
func TestLongNoBatchingAtAll(t *testing.T) {
	const textbook = "batch,1,storage,disk,fsync,always,sync-latency,10ms,protocol,"
	for _, p := range protocols {
		variants := []string{"duration,2s", "duration,10s", "bandwidth,400kbit/s", "delay,40ms", "rate,1k/s,warmup,0s"}
		if p.Routing().HasLeader() {
			variants = append(variants, "groups,4")
		}
		for _, variant := range variants {
			r := runFlags(t, textbook+p.Name+","+variant)
			if r.Throughput > 101 || (p.Routing().HasLeader() && r.Throughput < 90) {
				t.Errorf("%s with %s: %.1f commands/s, want one for each sync of 10ms", p.Name, variant, r.Throughput)
			}
		}
	}
}

// TestLongRetainMeansTheSame lets a replica miss 4 MB of the log.
func TestLongRetainMeansTheSame(t *testing.T) {
	const outage = "rate,2k/s,duration,8s,mix,ycsb-a,keys,20000,bandwidth,100Mbit/s,fault,crash node 3 at 1s for 4s"
	for retain, snapshots := range map[string]uint64{"1MiB": 1, "16MiB": 0} {
		var reference time.Duration
		for _, p := range protocols {
			flags := outage + ",retain," + retain + ",protocol," + p.Name
			if p.Routing().HasLeader() {
				flags += ",leader,1"
			}
			r := runFlags(t, flags)
			took := time.Duration(r.Totals.Recoveries[0].CatchUp)
			if reference == 0 {
				reference = took
			}
			similar := took < reference*5/4 && reference < took*5/4
			if r.Totals.Installs != snapshots || (p.Routing().HasLeader() && !similar) {
				t.Errorf("%s with --retain %s: %d snapshots in %v, want %d in about %v", p.Name, retain, r.Totals.Installs, took, snapshots, reference)
			}
		}
	}
}

// TestLongDeadReplicaCostsTheSame counts the messages per commit while one of five replicas is down.
func TestLongDeadReplicaCostsTheSame(t *testing.T) {
	// A leader keeps sending to a follower that has replied to it before, until its window is full.
	for victim, want := range map[string]float64{"leader": 6, "follower": 7} {
		for _, p := range builtin.WithLeader() {
			r := runFlags(t, "nodes,5,rate,50/s,duration,20s,protocol,"+p.Name+",fault,crash "+victim+" at 1s")
			if got := r.PerCommit.Messages; got < want || got > want+0.1 {
				t.Errorf("%s after the crash of a %s: %.2f messages per commit, want %.0f", p.Name, victim, got, want)
			}
		}
	}
}

// TestLongStaleReadsAreRarelyStale compares with etcd's library, of whose reads 0.6% are stale in this run.
func TestLongStaleReadsAreRarelyStale(t *testing.T) {
	for _, p := range protocols {
		variants := []string{"keys,1"}
		if p.Sleeps {
			variants = append(variants, "keys,2,groups,2,sleep,true")
		}
		for _, variant := range variants {
			r := runFlags(t, "rate,200/s,read-mode,stale,read-ratio,95%,duration,20s,protocol,"+p.Name+","+variant)
			share := float64(r.Staleness.Stale) / float64(r.Reads.Acknowledged)
			if share > 0.012 {
				t.Errorf("%s with %s: %.1f%% of the reads are stale, want about 0.6%%", p.Name, variant, 100*share)
			}
		}
	}
}
