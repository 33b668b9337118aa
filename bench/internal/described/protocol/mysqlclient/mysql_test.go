package mysqlclient

import (
	"io"
	"net"
	"strings"
	"testing"

	"github.com/go-sql-driver/mysql"

	"github.com/consbench/consbench/bench/internal/described/protocol"
	"github.com/consbench/consbench/bench/internal/described/protocol/sqlclient"
)

// packet returns a packet of MySQL's protocol.
func packet(sequence byte, payload string) string {
	return string([]byte{byte(len(payload)), 0, 0, sequence}) + payload
}

// okPacket returns the payload of an OK packet with an encoded number of rows.
func okPacket(rows string) string { return "\x00" + rows + "\x00\x02\x00\x00\x00" }

const greeting = "\x0a8.0\x00" + "\x01\x00\x00\x00" + "12345678\x00" + "\x00\x82" + "\x21\x02\x00\x08\x00\x15" +
	"\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00" + "123456789012\x00" + "mysql_native_password\x00"

// playMySQL greets a client, and answers each of its packets with the next reply. It sends one byte at a time.
func playMySQL(conn net.Conn, replies ...string) {
	defer conn.Close()
	login := []string{packet(0, greeting), packet(2, okPacket("\x00")), packet(1, okPacket("\x00"))}
	for _, reply := range append(login, replies...) {
		for i := range len(reply) {
			io.WriteString(conn, reply[i:i+1])
		}
		conn.Read(make([]byte, 1<<12))
	}
}

func TestMySQLMatchesDoNotDependOnTheText(t *testing.T) {
	const endOfRows = "\xfe\x00\x00\x02\x00"
	const column = "\x03def\x00\x00\x00\x01v\x00\x0c\x21\x00\x01\x00\x00\x00\xfd\x00\x00\x00\x00\x00"
	const preparedWithOneParameter = "\x00\x01\x00\x00\x00\x00\x00\x01\x00\x00\x00\x00"
	prepared := packet(1, preparedWithOneParameter) + packet(2, column) + packet(3, endOfRows)
	columns := packet(1, "\x01") + packet(2, column) + packet(3, endOfRows)
	for _, c := range []struct {
		name, reply string
		matched     bool
		rows        int
	}{
		{"no match", packet(1, okPacket("\x00")), false, 0},
		{"one match", packet(1, okPacket("\x01")), true, 0},
		{"256 matches", packet(1, okPacket("\xfc\x00\x01")), true, 0},
		{"no row", columns + packet(4, endOfRows), false, 0},
		{"one row", columns + packet(4, "\x00\x00\x01a") + packet(5, endOfRows), true, 1},
	} {
		for _, statement := range []string{"CALL swap(?)", "-- a comment\nUPDATE kv SET v = ?", "UPDATE /* returning */ kv SET v = ?"} {
			client, server := net.Pipe()
			go playMySQL(server, prepared, c.reply)
			session, err := connect(t.Context(), protocol.NewSocket(client), new(protocol.Login))
			if err != nil {
				t.Fatal(err)
			}
			conn := session.(*sqlclient.Session).Conn
			if err := conn.Prepare(statement); err != nil {
				t.Fatal(err)
			}
			got, err := conn.Execute(statement, [][]byte{[]byte("a")})
			if err != nil || got.Matched != c.matched || len(got.Rows) != c.rows {
				t.Errorf("%q with %s: got %+v and the error %v", statement, c.name, got, err)
			}
			conn.Close()
		}
	}
}

// The tests against real servers cannot cause these errors.
func TestAmbiguousErrorsMayHaveHadAnEffect(t *testing.T) {
	for _, number := range []uint16{1053, 1180, 3100, 3101} {
		if serverError(&mysql.MySQLError{Number: number}).NoEffect {
			t.Errorf("%d counts as having had no effect", number)
		}
	}
}

func TestImpossibleSettings(t *testing.T) {
	login := &protocol.Login{Settings: []protocol.Setting{{Name: "sync"}, {Name: "Sync_Binlog"}, {Name: "other"}}}
	for number, want := range map[uint16]string{1193: "Sync_Binlog", 1229: "Sync_Binlog", 1227: ""} {
		err := loginError(&mysql.MySQLError{Number: number, Message: "Variable 'sync_binlog' cannot be set"}, login)
		if got := err.(*protocol.ServerError).ImpossibleSetting; got != want {
			t.Errorf("%d blames the setting %q, want %q", number, got, want)
		}
	}
}

func TestPasswordInClearTextNeedsAVerifiedServer(t *testing.T) {
	client, server := net.Pipe()
	received := make(chan string)
	go func() {
		io.WriteString(server, packet(0, greeting))
		server.Read(make([]byte, 1<<12))
		io.WriteString(server, packet(2, "\xfemysql_clear_password\x00"))
		rest, _ := io.ReadAll(server)
		received <- string(rest)
	}()
	_, err := Protocol.Open(t.Context(), protocol.NewSocket(client), &protocol.Login{Password: "hunter2"})
	if rest := <-received; !protocol.CauseOf(err).NeedsVerifiedTLS || strings.Contains(rest, "hunter2") {
		t.Errorf("got the error %v, and the server got %q", err, rest)
	}
}
