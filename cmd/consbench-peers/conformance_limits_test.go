package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/go-zookeeper/zk"
)

// This file has the conformance cases for the limits and the unusual configurations of the servers.

// wantRefused requires that the run ended with an error before it measured anything, and left no keys.
func (t *trial) wantRefused(r report, pattern string) {
	t.Helper()
	if r.status != exitFailed || r.Commands.Offered > 0 {
		t.Error("want exit status 1 and no load")
	}
	t.wantText(r, pattern)
	t.wantNoKeys()
}

// tooLarge asks for requests that exceed the servers' default limit.
func tooLarge(load ...string) func(*trial) {
	return func(t *trial) {
		t.wantRefused(t.benchmark(append([]string{"--rate", "10/s", "-d", "1s"}, load...)...), `preflight: .*lower --size`)
	}
}

// storageLimit plans more writes than --storage-limit allows.
func storageLimit(t *trial) {
	r := t.benchmark("--storage-limit", "20MiB", "--size", "64KiB", "--rate", "100/s", "-d", "10s")
	t.wantRefused(r, `quota of 20.0 MiB from --storage-limit`)
}

// defaultHeap plans more writes than the default heap of ZooKeeper can hold. It then checks that the
// flag which the error names replaces the limit.
func defaultHeap(t *trial) {
	load := []string{"--size", "256KiB", "--rate", "100/s", "-d", "30s"}
	t.wantRefused(t.benchmark(load...), `KiB in use and [\d.]+ MiB reserved .* assumed quota of 512.0 MiB .* raise --storage-limit`)
	t.wantRefused(t.benchmark(append(load, "--storage-limit", "900MiB")...), `quota of 900.0 MiB from --storage-limit`)
}

// smallProbes has a fault, and so many probes that they would exceed the limit at the full size.
func smallProbes(t *trial) {
	t.wantCorrect(t.benchmark(t.faultFlags("pause follower at 200ms for 20ms", "--storage-limit", "40MiB", "--size", "256KiB", "--rate", "5/s", "-d", "2s")...))
}

// largePages counts the requests with which etcd deletes large values. Each deletes one page.
func largePages(t *trial) {
	deletions := func() (n float64) {
		for _, endpoint := range t.endpoints() {
			response, err := http.Get(endpoint + "/metrics")
			must(t.TB, err)
			text, err := io.ReadAll(response.Body)
			must(t.TB, errors.Join(err, response.Body.Close()))
			n += sumMetric(string(text), "grpc_server_handled_total", `grpc_code="OK"`, `grpc_method="DeleteRange"`)
		}
		return n
	}
	const size, page = 512 << 10, 4 << 20
	before := deletions()
	r := t.benchmark("--size", fmt.Sprint(size, "B"), "--rate", "20/s", "-d", "2s")
	t.wantCorrect(r)
	if got, want := deletions()-before, float64(r.Commands.Acknowledged*size/page); got < want {
		t.Errorf("%d values were deleted in %.0f pages, want at least %.0f", r.Commands.Acknowledged, got, want)
	}
}

// deleteAll kills a run whose clients have written more first keys than one response can list, and
// removes them with the documented command. It adds a key in the layout of earlier releases.
func deleteAll(t *trial) {
	conn, _, err := zk.Connect(t.endpoints(), 10*time.Second, zk.WithLogInfo(false))
	must(t.TB, err)
	defer conn.Close()
	process, wait := t.start("--clients", "60000", "--timeout", "1m", "--size", "8B", "-d", "3m")
	for end := time.Now().Add(3 * time.Minute); err == nil && t.znodes() < 60_000; time.Sleep(time.Second) {
		if time.Now().After(end) {
			err = fmt.Errorf("the run has written only %d znodes", t.znodes())
		}
	}
	err = errors.Join(err, process.Kill())
	wait()
	must(t.TB, err)
	for _, at := range []string{"/consbench/old", "/consbench/old/1f", "/consbench/old/1f/000000000000001f"} {
		_, err := conn.Create(at, []byte("value"), 0, zk.WorldACL(zk.PermAll))
		must(t.TB, err)
	}
	out, err := exec.CommandContext(t.Context(), "zkCli.sh", "-server", t.nodes[0].client, "deleteall", "/consbench").CombinedOutput()
	_, synced := conn.Sync("/")
	left, _, checked := conn.Exists("/consbench")
	if err = errors.Join(err, synced, checked); err != nil || left {
		t.Errorf("deleteall did not remove /consbench: %v\n%s", err, out[max(0, len(out)-1000):])
	}
}

// rootZnode checks that a run deletes /consbench only if it has created it.
func rootZnode(t *trial) {
	conn := t.observer.(zooKeeperObserver)[0]
	existsAfterRun := func() bool {
		t.wantCorrect(t.benchmark("--rate", "50/s", "-d", "500ms"))
		exists, _, err := conn.Exists("/consbench")
		must(t.TB, err)
		return exists
	}
	if existsAfterRun() {
		t.Fatal("this run or an earlier one left /consbench behind")
	}
	_, err := conn.Create("/consbench", nil, 0, zk.WorldACL(zk.PermAll))
	must(t.TB, err)
	if !existsAfterRun() {
		t.Fatal("the run deleted the operator's /consbench")
	}
	must(t.TB, conn.Delete("/consbench", -1))
}

// znodes returns the number of znodes on the first server.
func (t *trial) znodes() int {
	text, _ := t.observer.(zooKeeperObserver)[0].ask("srvr") // the caller asks again
	return int(sumMetric(text, "Node count"))
}

// withObserver makes the third ZooKeeper server an observer.
func withObserver(config string) string {
	return regexp.MustCompile(`server\.3=.*`).ReplaceAllString(config, "$0:observer")
}

// learner replaces the third etcd server with a learner.
func learner(t *trial) {
	o, n := t.observer.(etcdObserver), t.nodes[2]
	status, err := o[2].Status(t.Context(), o[2].Endpoints()[0])
	must(t.TB, err)
	t.control(t.TB, "wipe", n)
	must(t.TB, eventually(t.Context(), func(ctx context.Context) error {
		_, err := o[0].MemberRemove(ctx, status.Header.MemberId)
		return err
	}))
	must(t.TB, eventually(t.Context(), func(ctx context.Context) error {
		_, err := o[0].MemberAddAsLearner(ctx, []string{"http://" + n.peer})
		return err
	}))
	// Both voters must have applied the change before the learner asks one for the members.
	for voter := range 2 {
		must(t.TB, eventually(t.Context(), func(ctx context.Context) error { return o.write(ctx, voter) }))
	}
	file := filepath.Join(n.dir, "serve")
	serve, err := os.ReadFile(file)
	must(t.TB, err)
	must(t.TB, os.WriteFile(file, []byte(strings.TrimSpace(string(serve))+" --initial-cluster-state=existing\n"), 0o600))
	t.control(t.TB, "start", n)
	n.await(t.TB, func(ctx context.Context) error {
		_, err := o[2].Status(ctx, o[2].Endpoints()[0])
		return err
	})
	nonVoter(t)
	t.wantRefused(t.benchmark("-d", "1s", "--fault", "transfer to node 3 at 200ms"), `node 3 \(n3\) cannot vote`)
	r := t.benchmark("--rate", "20/s", "-d", "2s", "--fault", "transfer to follower at 100ms every 300ms")
	t.wantCorrect(r)
	for _, op := range r.Operations {
		if op.Node == 3 {
			t.Errorf("the learner was chosen for a transfer: %+v", op)
		}
	}
}

// nonVoter checks the counts and the targets in a cluster whose third server cannot vote.
func nonVoter(t *trial) {
	r := t.benchmark(t.faultFlags("pause follower at 100ms for 20ms every 200ms", "--rate", "20/s", "-d", "4s")...)
	t.wantCorrect(r)
	t.wantText(r, `2 voters and 1 non-voter`)
	if r.Nodes != 2 || !slices.Equal(r.NonVoters, []uint32{3}) || len(r.Faults) < 5 {
		t.Errorf("got %d voters, the non-voters %v and %d faults", r.Nodes, r.NonVoters, len(r.Faults))
	}
	for _, f := range r.Faults {
		if slices.Contains(f.Nodes, 3) {
			t.Errorf("the non-voter was chosen as a follower: %+v", f)
		}
	}
	r = t.benchmark(t.faultFlags("pause majority at 100ms for 20ms", "--rate", "20/s", "-d", "500ms")...)
	if t.wantCorrect(r); !slices.Equal(r.Faults[0].Nodes, []uint32{1, 2}) {
		t.Errorf("the majority is %v", r.Faults[0].Nodes)
	}
	t.wantRefused(t.benchmark(t.faultFlags("pause minority at 100ms for 20ms", "-d", "1s")...), `no minority, because only 2 of its 3 members can vote`)
}

// withBatchLimit limits how many messages a consumer of NATS may request at once.
func withBatchLimit(config string) string {
	return strings.Replace(config, "jetstream {", "jetstream { limits { max_request_batch: 99 }, ", 1)
}

// withoutConsumers denies all clients of NATS the use of consumers.
func withoutConsumers(config string) string {
	return config + `authorization { users: [{user: u, password: p, permissions: {publish: {deny: "$JS.API.CONSUMER.>"}}}] }
no_auth_user: u
`
}

// readBack requires that the keys of a run are verified.
func readBack(t *trial) { t.wantCorrect(t.benchmark("--rate", "300/s", "-d", "1s")) }

// noneReturns kills all servers for good. Each must be reported once, with its own error.
func noneReturns(t *trial) {
	r := t.benchmark(t.faultFlags("crash all at 500ms for 1s", "--restart", "true", "--rate", "10/s", "-d", "2s")...)
	if r.status != exitUnhealthy || len(r.Health) != 3 || strings.Contains(r.text, `\n`) {
		t.Fatal(`want exit status 5, three members and no literal \n`)
	}
	for i, m := range r.Health {
		for k, n := range t.nodes {
			if strings.Contains(m.Problem, n.client) != (i == k) {
				t.Errorf("the problem of %s should name its address and no other: %s", m.Name, m.Problem)
			}
		}
	}
}
