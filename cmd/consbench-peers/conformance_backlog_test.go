package main

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"
)

// This file has the conformance cases for the writes that a leader keeps for a silent follower.

// longPause exceeds the 10 seconds for which ZooKeeper and NATS wait for a follower by default.
const longPause = 12 * time.Second

var followerPause = "pause follower at 1s for " + longPause.String()

// overwrites returns the flags of a closed loop that overwrites a few keys.
func overwrites(size string, args ...string) []string {
	return append([]string{"--read-ratio", "0", "--keys", "100", "--size", size, "--warmup", "1s", "-d", "16s"}, args...)
}

// noBacklog checks that large values alone do not stop the load.
func noBacklog(t *trial) {
	r := t.benchmark(overwrites("256KiB")...)
	t.wantSurvival(r)
	t.wantCorrect(r)
}

// smallBacklog checks that a pause alone does not stop the load.
func smallBacklog(t *trial) {
	r := t.benchmark(t.faultFlags(followerPause, overwrites("256B")...)...)
	t.wantSurvival(r)
	t.wantFault()
	t.wantCorrect(r)
}

// largeBacklog overwrites large values while a follower is paused.
func largeBacklog(t *trial) {
	r := t.benchmark(t.faultFlags(followerPause, overwrites("256KiB")...)...)
	t.wantSurvival(r)
	t.wantFault()
}

// replayedBacklog restarts a follower that has missed large writes, which the leader must then send.
func replayedBacklog(t *trial) {
	r := t.benchmark(t.faultFlags("crash follower at 1s for 5s", overwrites("256KiB")...)...)
	t.wantSurvival(r)
	t.wantFault()
}

// unscheduledBacklog pauses a follower of ZooKeeper without telling consbench.
func unscheduledBacklog(t *trial) {
	follower := slices.IndexFunc(t.observer.(zooKeeperObserver), func(s *zooKeeperSession) bool {
		text, err := s.ask("srvr")
		return err == nil && strings.Contains(text, "Mode: follower")
	})
	if follower < 0 {
		t.Fatal("no server is a follower")
	}
	_, wait := t.start(overwrites("256KiB")...)
	t.awaitKeys(90, "/key")
	time.Sleep(time.Second) // for the rest of the preload
	t.control(t.TB, "pause", t.nodes[follower])
	time.Sleep(longPause)
	t.control(t.TB, "resume", t.nodes[follower])
	t.wantSurvival(wait())
}

// certainBacklog plans more writes during a pause than the leader can keep.
func certainBacklog(t *trial) {
	r := t.benchmark(t.faultFlags(followerPause, overwrites("256KiB", "--rate", "500/s")...)...)
	t.wantRefused(r, `preflight: .* for the paused member`)
}

// wantFault requires that a fault command has run.
func (t *trial) wantFault() {
	t.Helper()
	_, err := t.faultTime()
	must(t.TB, err)
}

var outOfMemory = regexp.MustCompile(`.*(OutOfMemoryError|out of memory).*`)

// wantSurvival requires that every server still accepts writes, and that the run kept its results.
// The load may have been stopped, because the size of a backlog depends on the machine's speed.
func (t *trial) wantSurvival(r report) {
	t.Helper()
	t.Logf("%d commands in %v; reason for stopping: %q", r.Commands.Acknowledged, time.Duration(r.Measured), r.Aborted)
	for _, n := range t.nodes {
		log, err := os.ReadFile(filepath.Join(n.dir, "log"))
		must(t.TB, err)
		if line := outOfMemory.Find(log); line != nil {
			t.Fatalf("%s ran out of memory: %s", n.name, line)
		}
		t.logPeakMemory(n)
	}
	t.observer = t.observe(t.TB) // it neither restarts nor resumes a server

	status := exitGood
	if r.Aborted != "" {
		status = exitFailed
		t.wantText(r, `the load was stopped to protect the cluster, because`)
	}
	if r.status != status || r.Health.Worse() || !r.Verdict.Correct || r.Commands.Acknowledged == 0 {
		t.Errorf("want exit status %d, a healthy cluster, CORRECT and acknowledged commands", status)
	}
	t.wantNoKeys()
}

// logPeakMemory logs the largest resident set of a server since it started. Only Linux reports it.
func (t *trial) logPeakMemory(n node) {
	t.Helper()
	pid, err := os.ReadFile(filepath.Join(n.dir, "pid"))
	must(t.TB, err)
	if status, err := os.ReadFile(filepath.Join("/proc", strings.TrimSpace(string(pid)), "status")); err == nil {
		kibibytes := sumMetric(strings.ReplaceAll(string(status), " kB", ""), "VmHWM:")
		t.Logf("the peak memory of %s is %.0f MiB", n.name, kibibytes/1024)
	}
}
