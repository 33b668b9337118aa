package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/go-zookeeper/zk"
)

var zooKeeperSystem = &system{
	name: "zookeeper", program: "zkServer.sh", read: "local",
	failover: 4 * time.Second, configure: configureZooKeeper, connect: observeZooKeeper, setQuota: setZooKeeperQuota,

	// This is the default heap of the Apache distribution. Debian's scripts set none.
	env: "SERVER_JVMFLAGS='-Xmx1000m -XX:-HeapDumpOnOutOfMemoryError'",
}

func configureZooKeeper(d *deployment, n node) ([]string, error) {
	port := func(address string) string { return address[strings.LastIndex(address, ":")+1:] }
	tickTime, initLimit := 200, 50
	if d.defaultTimers {
		tickTime, initLimit = 2000, 10 // as in zoo_sample.cfg
	}
	text := fmt.Sprintf(`dataDir=%s
clientPortAddress=127.0.0.1
clientPort=%s
tickTime=%d
initLimit=%d
syncLimit=5
maxClientCnxns=0
enforceQuota=true
admin.enableServer=false
4lw.commands.whitelist=srvr,mntr
`, n.data(), port(n.client), tickTime, initLimit)
	for _, peer := range d.nodes {
		text += fmt.Sprintf("server.%d=%s:%s\n", peer.id, peer.peer, port(peer.vote))
	}
	file := filepath.Join(n.dir, "zoo.cfg")
	return []string{"start-foreground", file}, errors.Join(
		os.WriteFile(file, []byte(text), 0o600),
		os.WriteFile(filepath.Join(n.data(), "myid"), fmt.Appendln(nil, n.id), 0o600))
}

// setZooKeeperQuota has the effect of "setquota -B BYTES /consbench" in zkCli.sh.
func setZooKeeperQuota(o observer, bytes int) error {
	const dir = "/zookeeper/quota/consbench"
	for _, znode := range []struct{ path, data string }{
		{"/consbench", ""},
		{dir, ""},
		{dir + "/zookeeper_limits", fmt.Sprint("count=-1,bytes=-1=;byteHardLimit=", bytes)},
		{dir + "/zookeeper_stats", "count=0,bytes=0"},
	} {
		if _, err := o.(zooKeeperObserver)[0].Create(znode.path, []byte(znode.data), 0, zk.WorldACL(zk.PermAll)); err != nil {
			return err
		}
	}
	return nil
}

// zooKeeperObserver has one session with each node.
type zooKeeperObserver []*zooKeeperSession

type zooKeeperSession struct {
	*zk.Conn
	address string
	busy    sync.Mutex // held while a write is outstanding
}

// redialer is a zk.HostProvider for one server. It avoids the second for which the library
// otherwise sleeps after a failed connection.
type redialer string

func (redialer) Init([]string) error { return nil }
func (redialer) Len() int            { return 1 }
func (redialer) Connected()          {}
func (r redialer) Next() (server string, retryStart bool) {
	time.Sleep(20 * time.Millisecond)
	return string(r), false
}

func observeZooKeeper(d *deployment) (observer, error) {
	var o zooKeeperObserver
	for _, address := range d.endpoints() {
		conn, _, err := zk.Connect([]string{address}, 4*time.Second,
			zk.WithHostProvider(redialer(address)), zk.WithLogger(log.New(io.Discard, "", 0)))
		if err != nil {
			o.close()
			return nil, err
		}
		o = append(o, &zooKeeperSession{Conn: conn, address: address})
	}
	return o, nil
}

func (o zooKeeperObserver) close() {
	for _, s := range o {
		s.Close()
	}
}

func (o zooKeeperObserver) ready(ctx context.Context, node int) error { return o.write(ctx, node) }

// write keeps one request outstanding per session, because the library cannot cancel a request.
// A server that loses its leader closes its connections, which ends the request.
func (o zooKeeperObserver) write(ctx context.Context, node int) error {
	s := o[node]
	if !s.busy.TryLock() {
		return errors.New("the previous write has no response yet")
	}
	done := make(chan error, 1)
	go func() {
		defer s.busy.Unlock()
		_, err := s.Set("/", nil, -1)
		done <- err
	}()
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// ask sends a four-letter command.
func (s *zooKeeperSession) ask(command string) (string, error) {
	conn, err := net.DialTimeout("tcp", s.address, 5*time.Second)
	if err != nil {
		return "", err
	}
	defer conn.Close()
	if err := conn.SetDeadline(time.Now().Add(10 * time.Second)); err != nil {
		return "", err
	}
	if _, err := io.WriteString(conn, command); err != nil {
		return "", err
	}
	text, err := io.ReadAll(conn)
	return string(text), err
}

// count uses the output of mntr. ZooKeeper counts the bytes written below /consbench, but its
// count of writes includes directories and deletions. It counts getData requests as hits and misses
// of a cache. These include one request per key when the run reads its keys back.
func (o zooKeeperObserver) count(context.Context) (func() (counts, error), error) {
	return since(func() (c counts, err error) {
		for _, s := range o {
			text, err := s.ask("mntr")
			if err != nil {
				return c, err
			}
			const paths = 3 * 45 // a key's path counts when it is created, set and deleted
			c.writes = max(c.writes, sumMetric(text, "zk_sum_consbench_write_per_namespace")/(countedSize+paths))
			c.reads += sumMetric(text, "zk_response_packet_cache_")
		}
		c.reads, c.discounted = c.reads-c.writes, true
		return c, nil
	})
}

// keys returns the paths of the znodes below /consbench that have data.
func (o zooKeeperObserver) keys(ctx context.Context) (keys []string, err error) {
	const enough = 100 // each znode takes a round trip

	if _, err := o[0].Sync("/"); err != nil { // the server may lag behind
		return nil, err
	}
	for paths := []string{"/consbench"}; len(paths) > 0 && len(keys) < enough && ctx.Err() == nil; {
		path := paths[len(paths)-1]
		paths = paths[:len(paths)-1]
		children, stat, err := o[0].Children(path)
		if errors.Is(err, zk.ErrNoNode) {
			continue
		} else if err != nil {
			return nil, err
		}
		if stat.DataLength > 0 {
			keys = append(keys, path)
		}
		for _, child := range children {
			paths = append(paths, path+"/"+child)
		}
	}
	return keys, ctx.Err()
}

func (o zooKeeperObserver) remove(_ context.Context, key string) error { return o[0].Delete(key, -1) }

func (o zooKeeperObserver) change(_ context.Context, key string) error {
	_, err := o[0].Set(key, []byte("another value"), -1)
	return err
}

func (o zooKeeperObserver) copies(context.Context) (int, error) {
	config, _, err := o[0].Get("/zookeeper/config")
	return strings.Count(string(config), ":participant"), err
}
