//go:build unix

// Command lightserver is a key-value server that does as little as it can, so that the speed of its client decides a
// measurement. It understands only the requests of its own descriptions, and values of up to 250 bytes.
//
//	lightserver describe http            # prints a description for consbench run --server FILE -n 1
//	lightserver http 127.0.0.1:8080      # serves; the other protocols are postgres and mysql
package main

import (
	"fmt"
	"log"
	"net"
	"os"
	"runtime"
	"sync"
	"syscall"

	"github.com/consbench/consbench/bench/support/shellword"
)

// A session is the state of one connection.
type session interface {
	// greeting returns what the server sends first.
	greeting() []byte
	// answer appends the reply to the first message in received. length is that of the message, or 0 if it is incomplete.
	answer(reply, received []byte) (_ []byte, length int)
}

// protocols has the sessions and the requests of each protocol.
var protocols = map[string]struct {
	newSession func() session
	requests   string
}{
	"http": {
		func() session { return httpSession{} },
		"write: {http: 'PUT /{key}', body: '{value}'}\nread: {http: 'GET /{key}'}\n",
	},
	"postgres": {func() session { return &postgresSession{reads: map[string]bool{}} }, statements("postgres")},
	"mysql":    {func() session { return new(mysqlSession) }, statements("mysql")},
}

// statements returns the requests of a database. Its UPDATE also creates a missing key.
func statements(protocol string) string {
	return "write: {" + protocol + ": 'UPDATE kv SET v = {value} WHERE k = {key}'}\n" +
		"read: {" + protocol + ": 'SELECT v FROM kv WHERE k = {key}'}\n"
}

// store has the values. Its lock is held while a session answers.
var store = struct {
	sync.Mutex
	values map[string]*[]byte
}{values: map[string]*[]byte{}}

func put(key, value []byte) {
	stored := store.values[string(key)]
	if stored == nil {
		stored = new([]byte)
		store.values[string(key)] = stored
	}
	*stored = append((*stored)[:0], value...)
}

func get(key []byte) (value []byte, found bool) {
	if stored := store.values[string(key)]; stored != nil {
		return *stored, true
	}
	return nil, false
}

func main() {
	const usage = "usage: lightserver describe PROTOCOL, or lightserver PROTOCOL ADDRESS; the protocols are http, postgres and mysql"
	log.SetFlags(0)
	if len(os.Args) != 3 {
		log.Fatal(usage)
	}
	if p, ok := protocols[os.Args[2]]; ok && os.Args[1] == "describe" {
		program, err := os.Executable()
		if err != nil {
			log.Fatal(err)
		}
		fmt.Printf("start: >-\n  exec %s %s {client}\n%s", shellword.QuotePOSIX(program), os.Args[2], p.requests)
		return
	}
	p, ok := protocols[os.Args[1]]
	if !ok {
		log.Fatal(usage)
	}
	runtime.GOMAXPROCS(1) // The other CPUs belong to the client.
	listener, err := net.Listen("tcp", os.Args[2])
	for err == nil {
		var conn net.Conn
		if conn, err = listener.Accept(); err == nil {
			go serve(conn.(*net.TCPConn), p.newSession())
		}
	}
	log.Fatal(err)
}

// serve answers the requests of a connection. It reads once each time the socket has input, whereas [net.Conn.Read] would
// first try in vain.
func serve(conn *net.TCPConn, s session) {
	defer conn.Close()
	raw, err := conn.SyscallConn()
	if err != nil {
		return
	}
	conn.Write(s.greeting())
	buffer, filled := make([]byte, 1<<16), 0
	var reply []byte
	_ = raw.Read(func(fd uintptr) (isClosed bool) {
		n, err := syscall.Read(int(fd), buffer[filled:])
		if n <= 0 {
			return err != syscall.EAGAIN
		}
		received := buffer[:filled+n]
		reply = reply[:0]
		store.Lock()
		for length := 1; length > 0; received = received[length:] {
			reply, length = s.answer(reply, received)
		}
		store.Unlock()
		filled = copy(buffer, received)
		if len(reply) > 0 {
			_, err = conn.Write(reply)
		}
		return err != nil
	})
}
