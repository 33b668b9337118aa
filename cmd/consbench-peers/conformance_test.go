package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/sample"
	"github.com/consbench/consbench/bench/support/testdir"
)

var full = flag.Bool("conformance.full", false, "run every conformance case, not only the short form")

// Exit statuses of consbench.
const (
	exitGood      = 0
	exitFailed    = 1
	exitIncorrect = 3
	exitUnhealthy = 5
)

// A conformanceCase is one situation in which an operator runs consbench-peers.
type conformanceCase struct {
	name  string
	short string             // the systems for which the short form includes the case
	only  func(*system) bool // nil if the case applies to all systems
	quota int                // if set, the case gets a cluster of its own with this quota in bytes
	dirty bool               // the case leaves data behind, so the next one needs a new cluster
	fresh bool               // the case gets a cluster of its own
	run   func(*trial)

	defaultTimers bool // see settings

	// edit changes the configuration file of each server. The case then gets a cluster of its own.
	edit func(config string) string
}

func hasKeys(s *system) bool { return s.keys }

func is(want *system) func(*system) bool { return func(s *system) bool { return s == want } }

func isNot(other *system) func(*system) bool { return func(s *system) bool { return s != other } }

const allSystems = "etcd nats zookeeper"

var conformanceCases = []conformanceCase{
	{name: "healthy writes", short: allSystems, run: healthy(false, "--rate", "300/s")},
	{name: "healthy reads", short: allSystems, run: healthy(true, "--rate", "300/s")},
	{name: "healthy writes in a closed loop", run: healthy(false, "--clients", "4")},
	{name: "healthy reads in a closed loop", run: healthy(true, "--clients", "4")},
	{name: "healthy shared keys", short: "etcd", only: hasKeys, run: sharedKeys},
	{name: "ycsb", short: allSystems, run: ycsb("--mix", "ycsb-a")},
	{name: "ycsb with stale reads", run: ycsb("--mix", "ycsb-f", "--read-mode", "stale")},
	{name: "ycsb with a killed leader", run: ycsbOutage},
	{name: "first endpoint only", short: allSystems, run: oneEndpoint(0)},
	{name: "last endpoint only", run: oneEndpoint(2)}, // at least one of the two is a follower
	{name: "kill command does nothing", short: "etcd", run: uselessCommand("crash", "--kill", "--restart")},
	{name: "pause command does nothing", run: uselessCommand("pause", "--pause", "--resume")},
	{name: "kill leader", short: allSystems, run: outage("crash leader", time.Second, "--rate", "100/s")},
	{name: "kill follower", run: outage("crash follower", 2*time.Second, "--rate", "100/s")},
	{name: "kill all", run: outage("crash all", 8*time.Second, "--clients", "1")},
	{name: "pause leader", short: "etcd", run: outage("pause leader", 2*time.Second, "--rate", "100/s")},
	{name: "pause leader for long", run: outage("pause leader", 13*time.Second, "--rate", "100/s")},
	{name: "pause follower", run: outage("pause follower", 5*time.Second, "--clients", "4")},
	{name: "transfer", short: "etcd", only: is(etcdSystem), run: transfer},
	{name: "value too large", short: "nats zookeeper", only: isNot(etcdSystem), run: tooLarge("--size", "1MiB")},
	{name: "compare-and-swap too large", short: "etcd", only: hasKeys, run: tooLarge("--keys", "10", "--size", "800KiB")},
	{name: "storage limit", short: "etcd nats", run: storageLimit},
	{name: "storage limit with probes", run: smallProbes},
	{name: "default heap", short: "zookeeper", only: is(zooKeeperSystem), run: defaultHeap},
	{name: "pages of large values", only: is(etcdSystem), run: largePages},
	{name: "root znode", only: is(zooKeeperSystem), run: rootZnode},
	{name: "learner", only: is(etcdSystem), fresh: true, run: learner},
	{name: "observer", only: is(zooKeeperSystem), edit: withObserver, run: nonVoter},
	{name: "limited batches", only: is(natsSystem), edit: withBatchLimit, run: readBack},
	{name: "no consumers", only: is(natsSystem), edit: withoutConsumers, run: readBack},
	{name: "no server returns", only: is(etcdSystem), dirty: true, run: noneReturns},
	{name: "member down", run: memberDown},
	{name: "server never returns", run: neverReturns},
	{name: "consbench killed during a fault", dirty: true, run: killedDuringFault},
	{name: "wiped data", dirty: true, run: wiped},
	{name: "changed value of a ycsb key", only: hasKeys, dirty: true, run: tampered(observer.change, 1, "/key", "--mix", "ycsb-c", "--keys", "20")},
	{name: "deleted keys", short: allSystems, dirty: true, run: tampered(observer.remove, 5, "")},
	{name: "deleted shared keys", only: hasKeys, dirty: true, run: tampered(observer.remove, 5, "/key", "--keys", "10000")},
	{name: "changed value", short: "etcd", dirty: true, run: tampered(observer.change, 1, "")},
	{name: "quota with a fixed rate", short: "etcd", quota: 8_000_000, run: nearQuota(false, "--rate", "200/s", "-d", "1m")}, // exceeds the whole store of NATS
	{name: "quota in a closed loop", quota: 8_000_000, run: nearQuota(true, "--clients", "64", "-d", "7s")},                  // the probes of a longer run would not fit
	{name: "quota in the warm-up", quota: 8_000_000, run: nearQuota(true, "--clients", "64", "--warmup", "2m", "-d", "1s")},
}

// heavyCases saturate the CPUs or the disk.
var heavyCases = []conformanceCase{
	{name: "plain client with saturating reads", run: saturatingReads.compareBytes},
	{name: "plain client with saturating writes", run: saturatingWrites.compareBytes},
	{name: "deleteall after many clients", only: is(zooKeeperSystem), dirty: true, run: deleteAll},
	{name: "backlog with a fixed rate", only: is(zooKeeperSystem), defaultTimers: true, run: certainBacklog},
	{name: "small values with a paused follower", defaultTimers: true, run: smallBacklog},
	{name: "large values without a pause", only: isNot(etcdSystem), defaultTimers: true, run: noBacklog},
	{name: "large values with a paused follower", short: "zookeeper", defaultTimers: true, run: largeBacklog},
	{name: "large values with an unscheduled pause", only: is(zooKeeperSystem), defaultTimers: true, run: unscheduledBacklog},
	{name: "large values with a restarted follower", only: is(zooKeeperSystem), defaultTimers: true, run: replayedBacklog},

	// etcd keeps every revision, so a fast machine would fill its default quota of 2 GiB.
	{name: "large values without a pause", only: is(etcdSystem), quota: 32 << 30, defaultTimers: true, run: noBacklog},
}

var testedSystems = []*system{natsSystem, zooKeeperSystem, etcdSystem} // the slowest first

// TestConformance runs consbench-peers against real clusters, and compares what it reports with the
// servers' own counters and with an independent client. `make conformance` runs all cases.
func TestConformance(t *testing.T) {
	withServers(t)
	for _, s := range testedSystems {
		t.Run(s.name, func(t *testing.T) {
			t.Parallel() // these cases mostly wait for timers
			runCases(t, s, conformanceCases)
		})
	}
}

// TestConformanceHeavy tests one system at a time, so that each gets as much load as possible.
func TestConformanceHeavy(t *testing.T) {
	withServers(t)
	for _, s := range testedSystems {
		t.Run(s.name, func(t *testing.T) { runCases(t, s, heavyCases) })
	}
}

// runCases runs the cases that apply to a system, in order.
func runCases(t *testing.T, s *system, cases []conformanceCase) {
	needProgram(t, s.program)
	var d *deployment // shared by consecutive cases, because servers start slowly
	discard := func() {
		if d != nil {
			if err := d.destroy(); err != nil {
				t.Error(err)
			}
			d = nil
		}
	}
	defer discard()
	for _, c := range cases {
		if c.only != nil && !c.only(s) || !*full && !strings.Contains(c.short, s.name) {
			continue
		}
		t.Run(c.name, func(t *testing.T) {
			ownCluster := c.fresh || c.quota > 0 || c.edit != nil
			if ownCluster || d != nil && d.defaultTimers != c.defaultTimers {
				discard()
			}
			if d == nil {
				d = deploy(t, s, settings{quota: c.quota, defaultTimers: c.defaultTimers})
			}
			defer func() {
				if t.Failed() {
					d.keep(t)
				}
				if t.Failed() || ownCluster || c.dirty {
					discard()
				}
			}()
			if c.edit != nil {
				d.edit(t, c.edit)
			}
			c.run(newTrial(t, d))
		})
	}
}

// A trial is one case on one deployment.
type trial struct {
	testing.TB
	*deployment
	observer observer
	at       []string // the value of --endpoints
}

// newTrial starts the servers that are not running, and waits until all serve requests.
func newTrial(t testing.TB, d *deployment) *trial {
	return &trial{TB: t, deployment: d, observer: d.repair(t), at: d.endpoints()}
}

// A report is the outcome of one invocation of consbench-peers.
type report struct {
	result.Run // zero if no result was written
	status     int
	text       string // standard output and standard error
}

// start starts consbench-peers as a process. The function that it returns waits for the report.
func (t *trial) start(args ...string) (*os.Process, func() report) {
	t.Helper()
	file := filepath.Join(testdir.New(t), "result.json")
	if !slices.Contains(args, "--rate") && !slices.Contains(args, "--clients") { // An existing cluster needs a load flag.
		args = append([]string{"--clients", "64"}, args...)
	}
	args = append([]string{"run", "--system", t.name, "--endpoints", strings.Join(t.at, ","), "--warmup", "0s", "--quiet", "--verbose", "-o", file}, args...)
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	var out bytes.Buffer
	process := exec.CommandContext(ctx, os.Args[0], args...)
	process.Env = append(os.Environ(), mainEnv+"=1")
	process.Stdout, process.Stderr, process.WaitDelay = &out, &out, time.Second
	must(t.TB, process.Start())
	t.Cleanup(func() {
		cancel()
		_ = process.Wait() // in case the test failed before it asked for the report
		if t.Failed() {
			t.Logf("consbench-peers %q exited with status %d:\n%s", args, process.ProcessState.ExitCode(), &out)
		}
	})
	return process.Process, func() report {
		t.Helper()
		_ = process.Wait() // the report has the exit status
		r := report{status: process.ProcessState.ExitCode(), text: out.String()}
		if data, err := os.ReadFile(file); err == nil && len(data) > 0 {
			var f result.File
			must(t.TB, json.Unmarshal(data, &f))
			if len(f.Runs) > 0 {
				r.Run = f.Runs[0]
			}
		}
		return r
	}
}

// benchmark runs consbench-peers.
func (t *trial) benchmark(args ...string) report {
	t.Helper()
	_, wait := t.start(args...)
	return wait()
}

// faultFlags returns the flags for a fault, with fault commands that work. Later flags override them.
func (t *trial) faultFlags(fault string, args ...string) []string {
	return append([]string{
		"--fault", fault, "--kill", t.command("kill"), "--restart", t.command("start"),
		"--pause", t.command("pause"), "--resume", t.command("resume"),
	}, args...)
}

// storedKeys returns the keys that runs have left in the cluster.
func (t *trial) storedKeys() (keys []string) {
	t.Helper()
	must(t.TB, eventually(t.Context(), func(ctx context.Context) (err error) {
		keys, err = t.observer.keys(ctx)
		return err
	}))
	return keys
}

// awaitKeys waits until the run has written n keys that contain part, and returns them.
func (t *trial) awaitKeys(n int, part string) (keys []string) {
	t.Helper()
	must(t.TB, eventually(t.Context(), func(ctx context.Context) (err error) {
		keys, err = t.observer.keys(ctx)
		keys = slices.DeleteFunc(keys, func(key string) bool { return !strings.Contains(key, part) })
		if err == nil && len(keys) < n {
			return fmt.Errorf("the run has written only %d keys", len(keys))
		}
		return err
	}))
	return keys
}

// wantCorrect requires a run that succeeded and removed its keys.
func (t *trial) wantCorrect(r report) {
	t.Helper()
	if r.status != exitGood || !r.Verdict.Correct || r.Commands.Acknowledged == 0 {
		t.Fatal("want exit status 0, CORRECT and acknowledged commands")
	}
	t.wantNoKeys()
}

// wantNoKeys requires that the run removed its keys.
func (t *trial) wantNoKeys() {
	t.Helper()
	if left := t.storedKeys(); len(left) > 0 {
		t.Errorf("the run left %d keys behind, such as %s", len(left), left[0])
	}
}

// wantIncorrect requires the verdict INCORRECT.
func (t *trial) wantIncorrect(r report) {
	t.Helper()
	if r.status != exitIncorrect || r.Verdict.Correct || !strings.Contains(r.text, "INCORRECT") {
		t.Error("want exit status 3 and INCORRECT")
	}
}

// wantText requires that the output matches a regular expression, wherever its lines are wrapped.
func (t *trial) wantText(r report, pattern string) {
	t.Helper()
	if !regexp.MustCompile(pattern).MatchString(strings.Join(strings.Fields(r.text), " ")) {
		t.Errorf("the output does not match %q", pattern)
	}
}

// wantCount compares one of our counts with the servers'. A failed attempt may or may not have
// reached a server. The tolerance covers the requests that check the cluster before and after the run.
func (t *trial) wantCount(what string, succeeded, failed uint64, theirs float64) {
	t.Helper()
	t.Logf("%s: consbench reports %d and %d failed attempts, the servers counted %.0f", what, succeeded, failed, theirs)
	if tolerance := 25 + 0.02*float64(succeeded); theirs < float64(succeeded)-tolerance || theirs > float64(succeeded+failed)+tolerance {
		t.Errorf("the counts of %s differ", what)
	}
}

// countedSize is the size of the values in runs whose operations are counted.
const countedSize = 2048

// healthy compares the counts of a run without faults with the servers' counters.
func healthy(reads bool, load ...string) func(*trial) {
	return func(t *trial) {
		args := append([]string{"-d", "1s", "--size", fmt.Sprint(countedSize, "B")}, load...)
		if reads {
			args = append(args, "--read", t.read)
		}
		counted, err := t.observer.count(t.Context())
		must(t.TB, err)
		r := t.benchmark(args...)
		servers, err := counted()
		must(t.TB, err)
		t.wantCorrect(r)

		// The result lists the probes and the preload separately. All other operations that the
		// servers counted must be the commands that it reports as acknowledged.
		if r.Sent == nil {
			t.Fatal("the result does not say what was sent")
		}
		var succeeded struct{ writes, reads uint64 }
		failedWrites, failedReads := r.Sent.Load.FailedWrites, r.Sent.Load.FailedReads
		for _, o := range []result.Operations{r.Sent.Probe, r.Sent.Preload} {
			succeeded.writes, failedWrites = succeeded.writes+o.Writes-o.FailedWrites, failedWrites+o.FailedWrites
			succeeded.reads, failedReads = succeeded.reads+o.Reads-o.FailedReads, failedReads+o.FailedReads
		}
		if reads {
			succeeded.reads += r.Commands.Acknowledged
		} else {
			succeeded.writes += r.Commands.Acknowledged
		}
		t.wantCount("writes", succeeded.writes, failedWrites, servers.writes)
		t.wantCount("reads", succeeded.reads, failedReads, servers.reads)
	}
}

// ycsb compares the reads and the writes of a key-value workload with the servers' counters.
func ycsb(workload ...string) func(*trial) {
	return func(t *trial) {
		const keys = 50
		counted, err := t.observer.count(t.Context())
		must(t.TB, err)
		r := t.benchmark(append([]string{"-d", "1s", "--rate", "300/s", "--keys", fmt.Sprint(keys), "--size", fmt.Sprint(countedSize, "B")}, workload...)...)
		servers, err := counted()
		must(t.TB, err)
		t.wantCorrect(r)
		if r.Sent == nil || r.Reads == nil || r.Writes == nil || r.Reads.Acknowledged == 0 || r.Writes.Acknowledged == 0 {
			t.Fatal("want reads and writes, reported apart")
		}
		load, probe, preload := r.Sent.Load, r.Sent.Probe, r.Sent.Preload
		if n := preload.Writes - preload.FailedWrites; n != keys+1 {
			t.Errorf("%d keys were preloaded, want %d and that of the probes", n, keys)
		}
		if servers.discounted { // overwriting a key adds no read to the read-back
			servers.reads += float64(r.Writes.Acknowledged)
		}
		t.wantCount("writes", r.Writes.Acknowledged+keys+1+probe.Writes-probe.FailedWrites, load.FailedWrites+probe.FailedWrites+preload.FailedWrites, servers.writes)
		t.wantCount("reads", r.Reads.Acknowledged, load.FailedReads, servers.reads)
	}
}

// ycsbOutage checks that writes with an unknown outcome do not make a correct cluster look incorrect.
func ycsbOutage(t *trial) {
	duration := time.Second + t.failover
	r := t.benchmark(t.faultFlags("crash leader at 1s for 1s", "--mix", "ycsb-a", "--keys", "20", "--rate", "200/s", "-d", duration.String())...)
	t.wantCorrect(r)
	if r.Reads.Acknowledged != r.Reads.Offered {
		t.Errorf("only %d of %d reads were acknowledged", r.Reads.Acknowledged, r.Reads.Offered)
	}
}

// sharedKeys checks a history of reads, writes and compare-and-swaps.
func sharedKeys(t *trial) {
	r := t.benchmark("--keys", "10", "--clients", "4", "-d", "500ms")
	t.wantCorrect(r)
	if !slices.ContainsFunc(r.Verdict.Checks, func(c result.Check) bool { return strings.Contains(c.Name, "lineariz") }) {
		t.Error("the history was not checked")
	}
}

// oneEndpoint names only one server, as the address of a load balancer would.
func oneEndpoint(node int) func(*trial) {
	return func(t *trial) {
		t.at = t.at[node : node+1]
		_, wait := t.start("--rate", "100/s", "-d", "1500ms")
		copies := 0
		err := eventually(t.Context(), func(ctx context.Context) (err error) {
			copies, err = t.observer.copies(ctx)
			return err
		})
		r := wait()
		must(t.TB, err)
		t.wantCorrect(r)
		if r.Nodes != 3 || copies != 3 {
			t.Errorf("consbench reports %d servers, and %d store its keys; want 3", r.Nodes, copies)
		}
	}
}

// tampered damages n of the keys that contain part while the run is in progress.
func tampered(damage func(observer, context.Context, string) error, n int, part string, args ...string) func(*trial) {
	return func(t *trial) {
		_, wait := t.start(append([]string{"--rate", "50/s", "-d", "3s"}, args...)...)
		keys := t.awaitKeys(n+10, part)
		time.Sleep(500 * time.Millisecond) // for the acknowledgements to arrive
		var errs []error
		for _, key := range keys[5 : 5+n] { // the first keys may belong to the preflight check
			errs = append(errs, damage(t.observer, t.Context(), key))
		}
		r := wait()
		must(t.TB, errors.Join(errs...))
		t.wantIncorrect(r)
		if len(t.storedKeys()) == 0 {
			t.Error("the run has deleted the keys that show the violation")
		}
	}
}

// wiped restarts all servers without their data.
func wiped(t *trial) {
	duration := 2*time.Second + 2*t.failover
	t.wantIncorrect(t.benchmark(t.faultFlags("crash all at 1s for 1s", "--kill", t.command("wipe"), "--rate", "50/s", "-d", duration.String())...))
}

// outage compares the unavailability that a fault causes with what the observer sees in the same
// run. They must agree within 10% or 100 ms.
func outage(fault string, length time.Duration, load ...string) func(*trial) {
	return func(t *trial) {
		const at = time.Second
		duration := at + max(length+time.Second, t.failover)
		if strings.HasSuffix(fault, "all") {
			duration = at + length + 2*t.failover // the servers must start first
		}
		flags := t.faultFlags(fmt.Sprintf("%s at %v for %v", fault, at, length), append([]string{"-d", duration.String()}, load...)...)
		t.wantAgreement(func() error { return t.compareOutage(flags) })
	}
}

// wantAgreement requires that most comparisons with the observer succeed. A busy machine can stall either process.
func (t *trial) wantAgreement(compare func() error) {
	t.Helper()
	disturbed := false
	sample.Majority(t.TB, func() error {
		if disturbed {
			t.observer = t.repair(t.TB)
		}
		disturbed = true
		return compare()
	})
}

// compareOutage runs a benchmark with one fault, while the observer writes to the same cluster.
func (t *trial) compareOutage(flags []string) error {
	t.Helper()
	ctx, stop := context.WithCancel(t.Context())
	var watching sync.WaitGroup
	var acknowledged []time.Time
	watching.Go(func() { acknowledged = watch(ctx, t.observer, len(t.nodes)) })
	r := t.benchmark(flags...)
	stop()
	watching.Wait()

	t.wantCorrect(r)
	if len(r.Faults) != 1 || r.Faults[0].Skipped != "" || len(r.Livelocks) > 0 {
		t.Fatalf("want one injected fault and no livelock, got %+v and %+v", r.Faults, r.Livelocks)
	}
	from, err := t.faultTime()
	must(t.TB, err)
	if len(acknowledged) == 0 || acknowledged[0].After(from) {
		return errors.New("the observer had no acknowledgement before the fault")
	}
	f := r.Faults[0]
	ours := time.Duration(f.Unavailable)
	to := from.Add(time.Duration(r.Measured - f.At))
	if next := slices.IndexFunc(acknowledged, to.Before); next >= 0 && !f.UnavailableAtLeast {
		to = acknowledged[next] // consbench follows an outage that outlasts the load to its end
	}
	theirs := longestGap(acknowledged, from, to)
	t.Logf("unavailable: consbench reports %v, the observer saw %v", ours.Round(time.Millisecond), theirs.Round(time.Millisecond))
	if (ours - theirs).Abs() > max(theirs/10, 100*time.Millisecond) {
		return errors.New("the outages differ by more than 10% and 100 ms")
	}
	return nil
}

// uselessCommand injects a fault with commands that succeed without doing anything.
func uselessCommand(action, begin, end string) func(*trial) {
	return func(t *trial) {
		r := t.benchmark("--rate", "50/s", "-d", "3s", "--fault", action+" leader at 200ms for 2s", begin, "true", end, "true")
		if r.status != exitFailed {
			t.Error("want exit status 1")
		}
		t.wantText(r, `kept working after the command of `+begin)
	}
}

// neverReturns kills a follower and restarts it with a command that does nothing.
func neverReturns(t *trial) {
	r := t.benchmark(t.faultFlags("crash follower at 500ms for 1s", "--restart", "true", "--rate", "50/s", "-d", "3s")...)
	if r.status != exitUnhealthy || r.Commands.Acknowledged == 0 {
		t.Error("want exit status 5 and the measurements")
	}
	down := slices.IndexFunc(t.nodes, func(n node) bool { return !n.running() })
	if down < 0 {
		t.Fatal("no server was killed")
	}
	t.wantProblem(r, t.nodes[down])
}

// memberDown measures a cluster that has lost a member before the run.
func memberDown(t *trial) {
	down := t.nodes[2]
	t.control(t.TB, "kill", down)
	t.observer = t.observe(t.TB)
	r := t.benchmark("--rate", "100/s", "-d", "2s")
	t.wantCorrect(r)
	if r.Nodes != 3 || r.Commands.Acknowledged != r.Commands.Offered {
		t.Errorf("want 3 servers and every command acknowledged, got %d and %+v", r.Nodes, r.Commands)
	}
	t.wantProblem(r, down)
}

// wantProblem requires that a warning or the error of the run names a node.
func (t *trial) wantProblem(r report, n node) {
	t.Helper()
	if problems := fmt.Sprint(r.Warnings, r.Error); !strings.Contains(problems, n.name) && !strings.Contains(problems, n.client) {
		t.Errorf("no warning or error names %s (%s): %s", n.name, n.client, problems)
	}
}

// killedDuringFault checks that a crashed server is restarted even if consbench gets SIGKILL.
func killedDuringFault(t *trial) {
	await := func(allRunning bool, otherwise string) error {
		return eventually(t.Context(), func(context.Context) error {
			if slices.ContainsFunc(t.nodes, func(n node) bool { return !n.running() }) == allRunning {
				return errors.New(otherwise)
			}
			return nil
		})
	}
	process, wait := t.start(t.faultFlags("crash leader at 200ms for 50s", "--rate", "20/s", "-d", "1m")...)
	err := errors.Join(await(false, "no server was killed"), process.Kill())
	wait()
	must(t.TB, err)
	must(t.TB, await(true, "the server was not restarted"))
	t.observe(t.TB)
}

// nearQuota asks for more writes than the quota allows. The run must be refused or, if its size
// cannot be known in advance, aborted. It must say why, and leave a cluster that accepts writes.
func nearQuota(aborted bool, load ...string) func(*trial) {
	return func(t *trial) {
		if t.setQuota != nil {
			must(t.TB, t.setQuota(t.observer, t.quota))
		}
		r := t.benchmark(append([]string{"--size", "4KiB"}, load...)...)
		if r.status != exitFailed || (r.Aborted != "") != aborted {
			t.Errorf("want exit status 1, and aborted = %v", aborted)
		}
		t.wantText(r, `quota`)
		t.observer = t.observe(t.TB)
		t.wantNoKeys()
	}
}
