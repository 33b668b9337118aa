//go:build long && linux

package described

import (
	"errors"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/internal/described/protocol/sqlclient"
	"github.com/consbench/consbench/bench/support/child"
)

// database is a real server, behind a relay that can cut a connection.
type database struct {
	t        *testing.T
	protocol string
	dir      string
	address  string // of the relay
	database string // of the administrator's later sessions
	process  *exec.Cmd
	exited   <-chan struct{}

	cutsNextReply atomic.Bool
	accepted      atomic.Int32
}

// findProgram returns the path of a server's program. If it is missing, the test fails in CI and is skipped elsewhere.
func findProgram(t *testing.T, name, debianPattern string) string {
	if paths, _ := filepath.Glob(debianPattern); len(paths) > 0 {
		return paths[len(paths)-1]
	}
	path, err := exec.LookPath(name)
	if err != nil && os.Getenv("CI") != "" {
		t.Fatal(err)
	} else if err != nil {
		t.Skip(err)
	}
	return path
}

// startDatabase starts an SQL database, and waits until it answers.
func startDatabase(t *testing.T, protocol, script string) *database {
	db := startServer(t, protocol, script)
	db.await("SELECT 1", "1")
	return db
}

// startServer runs a script that starts a server in $DIR on $PORT. Root runs an SQL database as nobody, because
// PostgreSQL refuses root.
func startServer(t *testing.T, protocol, script string) *database {
	const nobody = 65534
	db := &database{t: t, protocol: protocol, dir: t.TempDir(), process: exec.Command("/bin/sh", "-ec", script)}
	db.process.SysProcAttr = child.OwnGroup()
	db.process.SysProcAttr.Pdeathsig = syscall.SIGKILL
	if os.Getuid() == 0 && (protocol == "postgres" || protocol == "mysql") {
		dir, err := os.MkdirTemp("/tmp", "database") // $TMPDIR may be closed to others.
		must(t, err)
		t.Cleanup(func() { os.RemoveAll(dir) })
		must(t, os.Chown(dir, nobody, nobody))
		db.dir = dir
		db.process.SysProcAttr.Credential = &syscall.Credential{Uid: nobody, Gid: nobody}
	}
	reserved, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	relay, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, errors.Join(err, reserved.Close()))
	t.Cleanup(func() { relay.Close() })
	db.address = relay.Addr().String()
	go db.relay(relay, reserved.Addr().String())

	_, port, _ := net.SplitHostPort(reserved.Addr().String())
	var output strings.Builder
	db.process.Dir, db.process.Stdout, db.process.Stderr = db.dir, &output, &output
	db.process.Env = []string{"PATH=" + os.Getenv("PATH"), "DIR=" + db.dir, "PORT=" + port}
	db.exited, err = child.StartFrom(db.process, nil)
	must(t, err)
	t.Cleanup(func() {
		db.kill()
		if t.Failed() {
			t.Log(&output)
		}
	})
	return db
}

// kill returns when all processes of the server have closed their output.
func (db *database) kill() {
	_ = child.KillGroup(db.process.Process)
	<-db.exited
	RemoveSharedMemory(db.dir)
}

func (db *database) relay(l net.Listener, target string) {
	for {
		client, err := l.Accept()
		if err != nil {
			return
		}
		db.accepted.Add(1)
		server, err := net.Dial("tcp", target)
		if err != nil {
			client.Close()
			continue
		}
		go func() {
			defer server.Close()
			io.Copy(server, client)
		}()
		go func() {
			defer client.Close()
			io.Copy(cuttingWriter{client, &db.cutsNextReply}, server)
		}()
	}
}

// cuttingWriter fails once after cuts has been set.
type cuttingWriter struct {
	io.Writer
	cuts *atomic.Bool
}

func (w cuttingWriter) Write(data []byte) (int, error) {
	if w.cuts.Swap(false) {
		return 0, net.ErrClosed
	}
	return w.Writer.Write(data)
}

// client returns a server with the given description, in which SQL stands for the key of the protocol.
func (db *database) client(text string) *Server {
	db.t.Helper()
	d, err := parse("s.yaml", []byte("start: s\n"+strings.ReplaceAll(text, "SQL:", db.protocol+":")))
	must(db.t, err)
	s, err := d.Server(at(db.address), 1)
	must(db.t, err)
	db.t.Cleanup(s.Disconnect)
	return s
}

// session returns a function that sends statements in one session of the administrator.
func (db *database) session() func(statement string) Answer {
	s := db.client(`write: {SQL: "{key}{value}"}` + "\n" + `read: {SQL: "{key}"}` + "\nsetup: {SQL: unused}")
	s.setup[0].pool.login.Database = db.database
	return func(statement string) Answer {
		r := *s.setup[0]
		r.message = &sqlclient.Statement{Text: statement}
		return s.ask(db.t.Context(), &r, Operands{})
	}
}

// run requires that each statement succeeds in a session.
func (db *database) run(session func(string) Answer, statements ...string) {
	db.t.Helper()
	for _, statement := range statements {
		if a := session(statement); a.Outcome != Done {
			db.t.Fatalf("%s: %s", statement, a.Text())
		}
	}
}

// await repeats a query until it returns the wanted text.
func (db *database) await(query, want string) {
	db.t.Helper()
	ask := db.session()
	deadline := time.Now().Add(2 * time.Minute)
	for a := ask(query); string(a.Value) != want; a = ask(query) {
		select {
		case <-db.exited:
			db.t.Fatal("the server has exited")
		case <-time.After(20 * time.Millisecond):
		}
		if time.Now().After(deadline) {
			db.t.Fatalf("%s: got %s, want %s", query, a.Text(), want)
		}
	}
}
