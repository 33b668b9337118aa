//go:build unix

package systems

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/consbench/consbench/bench/smr"
)

var natsBinary = flag.String("nats.server", "", "run the driver's tests against this nats-server binary")

const natsTestPrefix = "team a/x.y/"

// natsFixture is a cluster of real servers on loopback.
type natsFixture struct {
	*testing.T
	dir       string
	endpoints []string
	processes []*exec.Cmd
}

// startNATSFixture starts n servers. limits goes into their jetstream block, and extra after it.
func startNATSFixture(t *testing.T, n int, limits, extra string) *natsFixture {
	if *natsBinary == "" {
		t.Skip("needs -nats.server")
	}
	t.Parallel()
	f := &natsFixture{T: t, dir: t.TempDir(), processes: make([]*exec.Cmd, n)}
	var addresses []string
	var listeners []net.Listener
	for range 2 * n {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		f.must(err)
		addresses, listeners = append(addresses, l.Addr().String()), append(listeners, l)
	}
	for _, l := range listeners {
		f.must(l.Close())
	}
	f.endpoints = addresses[:n]
	for i := range n {
		config := fmt.Sprintf("server_name: n%d\nlisten: %q\njetstream { store_dir: %q\n%s }\n%s\n", i+1, addresses[i], f.store(i), limits, extra)
		if n > 1 {
			config += fmt.Sprintf("cluster { name: c, listen: %q, routes: [\"nats://%s\"] }\n", addresses[n+i], strings.Join(addresses[n:], `", "nats://`))
		}
		f.must(os.WriteFile(f.store(i)+".conf", []byte(config), 0o600))
		f.start(i)
		t.Cleanup(func() { f.kill(i) })
	}
	for _, endpoint := range f.endpoints {
		f.must(f.retry(func(ctx context.Context) error {
			socket, err := new(net.Dialer).DialContext(ctx, "tcp", endpoint)
			if err != nil {
				return err
			}
			return socket.Close()
		}))
	}
	return f
}

func (f *natsFixture) store(i int) string { return filepath.Join(f.dir, fmt.Sprint(i)) }

func (f *natsFixture) start(i int) {
	f.processes[i] = exec.Command(*natsBinary, "--config", f.store(i)+".conf")
	f.must(f.processes[i].Start())
}

func (f *natsFixture) kill(i int) {
	_ = f.processes[i].Process.Kill() // it may have been killed before
	_ = f.processes[i].Wait()
}

func (f *natsFixture) must(err error) {
	f.Helper()
	if err != nil {
		f.Fatal(err)
	}
}

func (f *natsFixture) connect(pinned bool, endpoints ...string) *natsClient {
	s, err := connectNATS(smr.ServiceConfig{Endpoints: endpoints, Pinned: pinned, ValueSize: 1000})
	f.must(err)
	f.Cleanup(func() { f.must(s.Close()) })
	return s.(*natsClient)
}

// retry repeats an attempt until it succeeds, is refused, or 40 seconds have passed.
func (f *natsFixture) retry(attempt func(context.Context) error) (err error) {
	for end := time.Now().Add(40 * time.Second); time.Now().Before(end); time.Sleep(50 * time.Millisecond) {
		ctx, cancel := context.WithTimeout(f.Context(), 5*time.Second)
		err = attempt(ctx)
		cancel()
		if err == nil || errors.Is(err, smr.ErrRefused) {
			break
		}
	}
	return err
}

func (f *natsFixture) prepare(c *natsClient) error {
	return f.retry(func(ctx context.Context) error { return c.Prepare(ctx, natsTestPrefix, 0) })
}

func (f *natsFixture) create(c *natsClient, name string) error {
	return f.retry(func(ctx context.Context) error {
		_, err := c.Create(ctx, natsTestPrefix+name, fmt.Appendf(nil, "%1000s", name))
		return err
	})
}

func (f *natsFixture) scan(c *natsClient) (n int, err error) {
	ctx, cancel := context.WithTimeout(f.Context(), 40*time.Second)
	defer cancel()
	err = c.Scan(ctx, natsTestPrefix, func(item smr.Item) {
		if n++; natsTestPrefix+strings.TrimSpace(string(item.Value)) != item.Key {
			f.Errorf("%s has the wrong value", item.Key)
		}
	})
	return n, err
}

func (f *natsFixture) wantKeys(c *natsClient, want int) {
	f.Helper()
	if n, err := f.scan(c); n != want || err != nil {
		f.Fatalf("read back %d keys with the error %v, want %d", n, err, want)
	}
}

func (f *natsFixture) info(c *natsClient) (info *jetstream.StreamInfo) {
	f.must(f.retry(func(ctx context.Context) (err error) {
		info, err = c.info(ctx, c.streamOf(natsTestPrefix))
		return err
	}))
	return info
}

func TestNATSLiveOneEndpointThenDataLoss(t *testing.T) {
	f := startNATSFixture(t, 3, "", "")
	c, pinned := f.connect(false, f.endpoints[0]), f.connect(true, f.endpoints[0])
	f.must(f.prepare(c))
	f.must(f.prepare(c))
	members, err := c.Survey(t.Context())
	if replicas := f.info(c).Config.Replicas; replicas != 3 || len(members) != 3 {
		t.Fatalf("got %d replicas, the members %v and the error %v", replicas, members, err)
	}
	for i := range 100 {
		f.must(f.create(pinned, fmt.Sprint(i%50)))
	}
	f.kill(0)
	f.wantKeys(c, 50)
	if m := pinned.Members(t.Context())[0]; m.Err == nil || m.Name != "n1" {
		t.Errorf("the pinned client of a dead server reports %+v", m)
	}
	if _, err := pinned.Create(t.Context(), natsTestPrefix+"unsent", nil); !errors.Is(err, smr.ErrNotApplied) {
		t.Errorf("a write to a dead server returned %v", err)
	}
	for i := range 3 {
		f.kill(i)
	}
	for i := range 3 {
		f.must(os.RemoveAll(f.store(i)))
		f.start(i)
	}
	if _, err := f.scan(c); !errors.Is(err, smr.ErrGone) {
		t.Errorf("the scan of a wiped cluster returned %v", err)
	}
	if _, err := pinned.Create(t.Context(), natsTestPrefix+"late", nil); err == nil {
		t.Error("a write to a wiped cluster succeeded")
	}
}

func TestNATSLiveMemberDown(t *testing.T) {
	f := startNATSFixture(t, 3, "", "")
	first := f.connect(false, f.endpoints...) // a new cluster needs all of its servers to form
	f.must(f.prepare(first))
	f.must(first.Remove(t.Context(), natsTestPrefix))
	f.kill(2)
	c := f.connect(false, f.endpoints...)
	f.must(f.prepare(c))
	f.must(f.create(c, "a"))
	f.wantKeys(c, 1)
	if replicas := f.info(c).Config.Replicas; replicas < 2 {
		t.Errorf("got %d replicas", replicas)
	}
	if members, err := c.Survey(t.Context()); len(members) != 3 || members[2].Err == nil {
		t.Errorf("got the members %+v and the error %v", members, err)
	}
}

// A write waits in the socket of a paused server, while its retry succeeds at another server.
func TestNATSLiveDelayedWrite(t *testing.T) {
	t.Run("within the duplicate window", func(t *testing.T) { testNATSDelayedWrite(t, false) })
	t.Run("after the duplicate window", func(t *testing.T) { testNATSDelayedWrite(t, true) })
}

func testNATSDelayedWrite(t *testing.T, shortened bool) {
	f := startNATSFixture(t, 3, "", "")
	c := f.connect(false, f.endpoints...)
	f.must(f.prepare(c))
	f.must(f.create(c, "first"))
	info := f.info(c)
	if info.Config.Duplicates != natsDuplicateWindow {
		t.Errorf("the duplicate window is %v", info.Config.Duplicates)
	}
	if shortened {
		if strings.HasPrefix(c.Members(t.Context())[0].Version, "2.9.") {
			t.Skip("the replicas of NATS 2.9 diverge, because the paused one drops the copy that the leader stores")
		}
		info.Config.Duplicates = time.Second
		f.must(c.api(t.Context(), "STREAM.UPDATE."+info.Config.Name, info.Config, nil))
	}
	follower := 0
	if info.Cluster.Leader == "n1" {
		follower = 1
	}
	paused, other := f.connect(true, f.endpoints[follower]), f.connect(true, f.endpoints[2])
	f.must(f.create(paused, "first"))
	f.must(f.processes[follower].Process.Signal(syscall.SIGSTOP))
	time.Sleep(100 * time.Millisecond)
	ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
	defer cancel()
	if _, err := paused.Create(ctx, natsTestPrefix+"late", fmt.Appendf(nil, "%1000s", "late")); err == nil || errors.Is(err, smr.ErrNotApplied) {
		t.Errorf("a write to a paused server returned %v", err)
	}
	f.must(f.create(other, "late"))
	time.Sleep(3 * time.Second)
	f.must(f.processes[follower].Process.Signal(syscall.SIGCONT))
	f.must(f.create(paused, "last"))
	if stored := f.info(c).State.Msgs; !shortened && stored != 3 {
		t.Errorf("the stream holds %d messages, want 3", stored)
	}
	f.wantKeys(c, 3)
}

func TestNATSLiveQuota(t *testing.T) {
	const account = "accounts { A { jetstream { %s }, users: [{user: u, password: secret}] } }"
	for name, c := range map[string]struct{ limits, extra string }{
		"server":  {limits: "max_file_store: 600000"},
		"account": {extra: fmt.Sprintf(account, "max_file: 2000000, max_bytes_required: true")},
		"stream":  {extra: fmt.Sprintf(account, "disk_max_stream_bytes: 600000")},
	} {
		t.Run(name, func(t *testing.T) {
			f := startNATSFixture(t, 3, c.limits, c.extra)
			client := f.connect(false, "u:secret@"+f.endpoints[0], "u:secret@"+f.endpoints[1], "u:secret@"+f.endpoints[2])
			f.must(f.prepare(client))
			space, err := client.Space(t.Context())
			f.must(err)
			if replicas := f.info(client).Config.Replicas; replicas != 3 || space.Quota == 0 || space.Quota/space.PerWrite > 600 {
				t.Fatalf("got %d replicas and %+v", replicas, space)
			}
			n := 0
			for ; err == nil && n < 1000; n++ {
				err = f.create(client, fmt.Sprint(n))
			}
			if !errors.Is(err, smr.ErrRefused) || uint64(n) < space.Quota/space.PerWrite {
				t.Fatalf("write %d returned %v with %+v", n, err, space)
			}
			f.wantKeys(client, n-1)
			f.must(client.Remove(t.Context(), natsTestPrefix))
			f.wantKeys(client, 0)
		})
	}
}

func TestNATSLivePermissions(t *testing.T) {
	f := startNATSFixture(t, 1, `limits { duplicate_window: "5m" }`, `authorization { users: [
		{user: reader, password: secret, permissions: {publish: {deny: ["team_a.>", "$JS.API.STREAM.CREATE.*"]}}}
		{user: deaf, password: secret, permissions: {subscribe: {deny: ">"}}}
		{user: writer, password: secret, permissions: {publish: {deny: "$JS.API.CONSUMER.>"}}}
	]}`)
	for login, want := range map[string]string{"reader:secret": "Permissions Violation", "deaf:secret": "Permissions Violation", "writer:secret2": "Authorization Violation"} {
		c := f.connect(false, login+"@"+f.endpoints[0])
		for _, err := range []error{f.prepare(c), f.create(c, "a")} {
			if !errors.Is(err, smr.ErrRefused) || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "secret") {
				t.Errorf("%s: got %v, want a refusal with %q", login, err, want)
			}
		}
	}
	c := f.connect(false, "writer:secret@"+f.endpoints[0])
	f.must(f.prepare(c))
	f.must(errors.Join(f.create(c, "a"), f.create(c, "b")))
	f.wantKeys(c, 2)
	if m := c.Members(t.Context())[0]; !m.Leader {
		t.Errorf("a single server is not the leader: %+v", m)
	}
}
