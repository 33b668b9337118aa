package main

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/consbench/consbench/bench/result"
)

func init() {
	conformanceCases = append(conformanceCases,
		conformanceCase{name: "probes at a low rate", short: "etcd", run: probesAtLowRate},
		conformanceCase{name: "probes in a mix", run: probesInMix},
		conformanceCase{name: "probe interval", short: "nats", run: probeInterval},
		conformanceCase{name: "probes at the end of a run", run: probesAtEnd},
		conformanceCase{name: "probes of a fault at a low rate", run: outage("pause leader", 2*time.Second, "--rate", "2/s")},
		conformanceCase{name: "probes of a finished outage", run: finishedOutage},
		conformanceCase{name: "probes of an unscheduled outage", run: unscheduledOutage},
	)
}

// countedRun runs a benchmark that must succeed, and returns what the servers counted too.
func (t *trial) countedRun(args ...string) (report, counts) {
	t.Helper()
	counted, err := t.observer.count(t.Context())
	must(t.TB, err)
	r := t.benchmark(args...)
	servers, err := counted()
	must(t.TB, err)
	t.wantCorrect(r)
	if r.Probes == nil {
		t.Fatal("the result does not describe the probes")
	}
	t.Logf("%d probes and %d commands, with a resolution of %v; the servers counted %.0f writes",
		r.Probes.Count, r.Commands.Offered, time.Duration(r.Probes.Resolution), servers.writes)
	return r, servers
}

// checkWrites is the most writes that the checks before a run make.
const checkWrites = 8

// probesAtLowRate checks that the servers get little more than a few large writes, and that the time
// between these is no outage.
func probesAtLowRate(t *trial) {
	const size, seconds = 100 << 10, 2
	r, servers := t.countedRun("--size", "100KiB", "--rate", "2/s", "--arrival", "constant", "-d", "2s")
	if t.system == zooKeeperSystem { // it counts bytes
		servers.writes *= countedSize / float64(size)
	}
	if p := r.Probes; p.Count > seconds || p.ValueSize > 8 || servers.writes > float64(r.Commands.Offered+seconds+checkWrites) {
		t.Error("want at most one probe of 8 bytes per second")
	}
	if longest := time.Duration(*r.Latency.Response.Max); time.Duration(r.Unavailable) > longest+200*time.Millisecond {
		t.Errorf("a healthy cluster was unavailable for %v, although no response took longer than %v", time.Duration(r.Unavailable), longest)
	}
	t.wantText(r, `outage resolution \d`)
}

// probesInMix checks that the servers see the share of writes that the workload has.
func probesInMix(t *trial) {
	const keys, seconds = 10, 2
	r, servers := t.countedRun("--mix", "ycsb-b", "--keys", "10", "--size", "2KiB", "--rate", "200/s", "-d", "2s")
	if t.system == zooKeeperSystem {
		// It counts bytes, including the paths of 256 buckets. The preflight and the run each create
		// and delete them.
		const bucketBytes = 4 * 256 * len("/consbench/0123456789/ff")
		servers.writes -= float64(bucketBytes) / countedSize
	}
	if r.Probes.Count > seconds || servers.writes > float64(r.Writes.Offered+keys+seconds+checkWrites) {
		t.Errorf("want %d writes, the preload, and at most one probe per second", r.Writes.Offered)
	}
}

// probeInterval checks that frequent probes are sent on request, and that the report warns of them.
func probeInterval(t *trial) {
	r, servers := t.countedRun("--rate", "5/s", "--arrival", "constant", "-d", "1s", "--probe-interval", "20ms")
	if p := r.Probes; p.Count < 3 || p.Count > 50 || !r.Warned(result.WarnProbeLoad) {
		t.Error("want 3 to 50 probes, and a warning") // the default allows one
	}
	if t.system != zooKeeperSystem {
		t.wantCount("writes", r.Commands.Acknowledged+r.Probes.Count, 0, servers.writes)
	}
	t.wantText(r, `the probes added [\d.]+% to the writes`)
}

// probesAtEnd repeats a short run in which probes are in flight when the clients stop.
func probesAtEnd(t *trial) {
	for range 10 {
		r := t.benchmark("--rate", "50/s", "-d", "200ms", "--probe-interval", "1ms")
		if t.wantCorrect(r); r.UnavailableAtLeast {
			t.Fatal("a healthy run reports an unfinished outage")
		}
	}
}

// finishedOutage checks that an outage in the middle of a run is not reported as a lower bound.
func finishedOutage(t *trial) {
	r := t.benchmark(t.faultFlags("pause leader at 500ms for 2s", "--rate", "200/s", "-d", (2*time.Second + t.failover).String())...)
	if t.wantCorrect(r); r.UnavailableAtLeast || r.Faults[0].UnavailableAtLeast {
		t.Error("the outage is reported as unfinished")
	}
}

// unscheduledOutage pauses all servers without telling consbench, whose probes are then rationed. Each
// end of the outage may be off by the resolution that the report states.
func unscheduledOutage(t *trial) { t.wantAgreement(t.compareUnscheduledOutage) }

func (t *trial) compareUnscheduledOutage() error {
	ctx, stop := context.WithCancel(t.Context())
	var watching sync.WaitGroup
	defer watching.Wait()
	defer stop()
	var acknowledged []time.Time
	watching.Go(func() { acknowledged = watch(ctx, t.observer, len(t.nodes)) })
	_, wait := t.start("--rate", "20/s", "-d", (3*time.Second + t.failover).String())
	t.awaitKeys(5, "")
	from := time.Now()
	for _, n := range t.nodes {
		t.control(t.TB, "pause", n)
	}
	time.Sleep(1500 * time.Millisecond)
	for _, n := range t.nodes {
		t.control(t.TB, "resume", n)
	}
	r := wait()
	stop()
	watching.Wait()

	t.wantCorrect(r)
	ours, resolution := time.Duration(r.Unavailable), time.Duration(r.Probes.Resolution)
	theirs := longestGap(acknowledged, from, acknowledged[len(acknowledged)-1])
	t.Logf("unavailable: consbench reports %v with a resolution of %v, the observer saw %v", ours, resolution, theirs)
	if (ours - theirs).Abs() > resolution+100*time.Millisecond {
		return errors.New("the outages differ by more than the resolution")
	}
	return nil
}
