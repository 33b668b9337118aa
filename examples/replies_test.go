//go:build long && linux

package examples

import (
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgproto3"

	"github.com/consbench/consbench/bench/result"
)

// This file checks what a run does with replies that a healthy server would not send.

// serveScript answers each connection with a greeting, and its requests with the replies in turn. It then sends endless
// again and again, unless that is nil.
func serveScript(t *testing.T, greeting string, replies []string, endless func(i int) string) (address string) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { listener.Close() })
	play := func(conn net.Conn) {
		defer conn.Close()
		_, err := io.WriteString(conn, greeting)
		for _, reply := range replies {
			_, _ = conn.Read(make([]byte, 1<<16))
			_, err = io.WriteString(conn, reply)
		}
		for i := 0; endless != nil && err == nil; i++ {
			_, err = io.WriteString(conn, endless(i))
		}
		_, _ = io.Copy(io.Discard, conn)
	}
	go func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			go play(conn)
		}
	}()
	return listener.Addr().String()
}

func postgresMessages(messages ...pgproto3.BackendMessage) string {
	var data []byte
	for _, m := range messages {
		data, _ = m.Encode(data) // None is too long.
	}
	return string(data)
}

func mysqlPacket(sequence int, payload string) string {
	size := len(payload)
	return string([]byte{byte(size), byte(size >> 8), byte(size >> 16), byte(sequence)}) + payload
}

func testLongReplies(t *testing.T, u *ordinaryUser) {
	repeat := func(text string) func(int) string {
		block := strings.Repeat(text, 1<<16/len(text)+1)
		return func(int) string { return block }
	}
	const (
		mysqlOK     = "\x00\x00\x00\x02\x00\x00\x00"
		mysqlColumn = "\x03def\x00\x00\x00\x01v\x00\x0c\x21\x00\x01\x00\x00\x00\xfd\x00\x00\x00\x00\x00"
	)
	greetings := map[string]string{"mysql": mysqlPacket(0, "\x0a8.0\x00\x01\x00\x00\x0012345678\x00\x00\x82\x21\x02\x00\x08\x00\x15"+
		strings.Repeat("\x00", 10)+"123456789012\x00mysql_native_password\x00")}
	logins := map[string][]string{
		"postgres": {postgresMessages(&pgproto3.AuthenticationOk{}, &pgproto3.ReadyForQuery{TxStatus: 'I'})},
		"mysql":    {mysqlPacket(2, mysqlOK), mysqlPacket(1, mysqlOK)},
	}
	postgresColumns := postgresMessages(&pgproto3.RowDescription{Fields: make([]pgproto3.FieldDescription, 1000)})
	mysqlColumns := mysqlPacket(1, "\x01") + mysqlPacket(2, mysqlColumn) + mysqlPacket(3, "\xfe\x00\x00\x02\x00")
	fullPacket := strings.Repeat("x", 1<<24-1)
	for _, c := range []struct {
		server, reply string
		endless       func(int) string
	}{
		{"redis", "$9223372036854775807\r\n", nil},
		{"redis", "*2000000000\r\n", nil},
		{"redis", "", repeat("*1\r\n")},
		{"redis", "+", repeat("x")},
		{"etcd", "HTTP/1.1 200 OK\r\n\r\n", repeat("x")},
		{"postgres", "D\x3f\x00\x00\x00", nil},
		{"postgres", postgresColumns, repeat(postgresMessages(&pgproto3.DataRow{Values: make([][]byte, 1000)}))},
		{"postgres", "", repeat(postgresMessages(&pgproto3.NoticeResponse{Message: strings.Repeat("x", 1000)}))},
		{"mysql", mysqlPacket(1, "\xfe\x00\x00\x00\x70\x00\x00\x00\x00"), nil},
		{"mysql", "", func(i int) string { return mysqlPacket(1+i, fullPacket) }},
		{"mysql", mysqlColumns, func(i int) string { return mysqlPacket(4+i, "\xfb"+fullPacket[:1000]) }},
	} {
		address := serveScript(t, greetings[c.server], append(logins[c.server], c.reply), c.endless)
		flags := "--server=" + c.server + " --endpoints=" + address
		if logins[c.server] != nil {
			flags += "/app --user=me"
		}
		const capped = "ulimit -d 600000; ./consbench run --rate=100/s "
		out := u.newServer(t).mustRun(capped + flags + " 2>&1 || echo status $?")
		if !strings.Contains(out, "exceeds 16 MiB") || !strings.HasSuffix(out, "status 1\n") {
			t.Errorf("after the reply %.30q, %s printed:\n%.2000s", c.reply, flags, out)
		}
	}
}

// The server returns a value in which the password of the description crosses the place where reports cut a value.
func testPasswordInValue(t *testing.T, u *ordinaryUser) {
	const password = "hunter2-correct-horse-battery-staple"
	s := u.newServer(t).start(startRedis+" --requirepass "+password, redisCLI+" PING")
	path := filepath.Join(s.dir, "server.yaml")
	description := `redis: {password: ` + password + `}
write: {redis: "HSET {run_id} {key} {value}"}
read:
  redis:
    - EVAL
    - local v = redis.call('HGET', KEYS[1], ARGV[1]); return v and ARGV[1]:len() < 4 and 'value ' .. ARGV[2] or v
    - 1
    - "{run_id}"
    - "{key}"
    - ` + password + `
cleanup: {redis: "UNLINK {run_id}"}`
	if err := os.WriteFile(path, []byte(description), 0o644); err != nil {
		t.Fatal(err)
	}
	run := u.begin(t, "--server="+path, "--endpoints="+s.address, "-d=1s", "--keys=2")
	r := run.result(3)
	printed := run.stdout.String() + run.stderr.String() + s.mustRun("cat "+r.Verdict.Evidence+"/*")
	if r.Outcome() != result.OutcomeIncorrect || !strings.Contains(printed, "value ***") || strings.Contains(printed, "hunter2") {
		t.Errorf("the run has the outcome %v, and printed:\n%s", r.Outcome(), printed)
	}
}
