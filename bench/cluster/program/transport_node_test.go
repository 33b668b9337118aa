//go:build unix

package program_test

import (
	"bufio"
	"fmt"
	"io"
	"log"
	"net"
	"os"
	"time"

	"github.com/buger/jsonparser"
)

// serveTCP is a trivial node with its own connections, which declares the given extension. n2 holds all
// values, and answers a request when n1 and then n3 have echoed a byte. It takes their addresses from the
// two given fields of init.
func serveTCP(extension, fieldOfN1, fieldOfN3 string) {
	in := bufio.NewScanner(os.Stdin)
	get := func(path ...string) string {
		value, _, _, _ := jsonparser.Get(in.Bytes(), path...)
		return string(value)
	}
	send := func(dest, body string) { fmt.Printf(`{"src":%q,"dest":%q,"body":%s}`+"\n", get("dest"), dest, body) }
	in.Scan()
	me := get("dest")
	address := get("body", "consbench", "listen")
	if extension == "transport" {
		address = get("body", "consbench", "addresses", me)
	}
	go echo(address)
	peers := []*peer{{address: get("body", "consbench", fieldOfN1, "n1")}, {address: get("body", "consbench", fieldOfN3, "n3")}}
	send("c1", `{"type":"init_ok","in_reply_to":1,"extensions":["status","data_dir","`+extension+`"]}`)
	if me == "n2" {
		send("consbench", `{"type":"status","role":"leader","term":1}`)
	}
	values := map[string]string{}
	for in.Scan() {
		if me != "n2" {
			send(get("src"), `{"type":"error","code":11,"in_reply_to":`+get("body", "msg_id")+"}")
			continue
		}
		for _, p := range peers {
			for p.ping() != nil {
				time.Sleep(time.Millisecond)
			}
		}
		send(get("src"), execute(values, get))
	}
}

func echo(address string) {
	listener, err := net.Listen("tcp", address)
	if err != nil {
		log.Fatal(err)
	}
	for {
		conn, err := listener.Accept()
		if err != nil {
			log.Fatal(err)
		}
		go io.Copy(conn, conn)
	}
}

type peer struct {
	address string
	conn    net.Conn
}

// ping sends a byte and waits for its echo. It connects first if necessary.
func (p *peer) ping() (err error) {
	if p.conn == nil {
		if p.conn, err = net.Dial("tcp", p.address); err != nil {
			return err
		}
	}
	_, _ = p.conn.Write([]byte{0}) // If this fails, so does the read.
	if _, err = p.conn.Read([]byte{0}); err != nil {
		p.conn.Close()
		p.conn = nil
	}
	return err
}
