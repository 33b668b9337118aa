//go:build unix

package described

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/consbench/consbench/bench/internal/described/protocol"
	"github.com/consbench/consbench/bench/internal/encoding/command"
)

// heldConn holds back what is written until release, so that several TLS records arrive together.
type heldConn struct {
	net.Conn
	holds bool
	held  bytes.Buffer
}

func (c *heldConn) Write(data []byte) (int, error) {
	if c.holds {
		return c.held.Write(data)
	}
	return c.Conn.Write(data)
}

func (c *heldConn) release() {
	c.SetDeadline(time.Time{})
	c.held.WriteTo(c.Conn)
}

// The closing alert arrives with the reply, and TCP stays open, so the descriptor does not show the end.
func TestTLSConnectionThatEndedWhileIdleIsNotUsed(t *testing.T) {
	certs := issueCertificates(t)
	config := certs.serverConfig(t, "server", tls.NoClientCert)
	for name, p := range wireProtocols {
		address, accepted := serveConnections(t, func(tcp net.Conn) {
			held := &heldConn{Conn: tcp}
			conn := tls.Server(held, config)
			conn.Read(make([]byte, 1000))
			held.holds = true
			io.WriteString(conn, p.reply)
			conn.CloseWrite()
			held.release()
			io.Copy(io.Discard, tcp)
		})
		s := certs.server(t, p.description, &Access{CA: certs.path("ca.crt")}, at(address))
		for i := range int32(3) {
			if a := s.Do(t.Context(), command.Write, smallWrite); a.Outcome != Done || accepted.Load() != i+1 {
				t.Fatalf("%s: write %d got outcome %d on connection %d: %s", name, i+1, a.Outcome, accepted.Load(), a.Text())
			}
		}
	}
}

// OpenSSL sends its session tickets after the handshake. Package tls does so if it has asked for a certificate.
func TestSessionTicketDoesNotEndAConnection(t *testing.T) {
	certs := issueCertificates(t)
	config := certs.serverConfig(t, "server", tls.RequestClientCert)
	address, accepted := serveConnections(t, func(tcp net.Conn) {
		conn := tls.Server(tcp, config)
		conn.Read(make([]byte, 1000))
		io.WriteString(conn, wireProtocols["http"].reply)
	})
	s := certs.server(t, minimal+"tls: {ca: ca.crt}", nil, at(address))
	s.write.pool.login.TLS.ClientSessionCache = tls.NewLRUClientSessionCache(1) // Otherwise this server sends none.
	var tcp net.Conn
	realDial := dial
	defer func() { dial = realDial }()
	dial = func(ctx context.Context, network, address string) (_ net.Conn, err error) {
		tcp, err = realDial(ctx, network, address)
		return tcp, err
	}
	conn, err := s.write.pool.open(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	s.write.pool.put(conn)
	conn.Prepare(t.Context(), s.write.message) // It then counts as idle.
	raw, _ := tcp.(syscall.Conn).SyscallConn()
	raw.Read(func(fd uintptr) (hasTicket bool) {
		_, _, err := syscall.Recvfrom(int(fd), make([]byte, 1), syscall.MSG_PEEK)
		return err == nil
	})
	if a := s.Do(t.Context(), command.Write, smallWrite); a.Outcome != Done || accepted.Load() != 1 {
		t.Errorf("got outcome %d on connection %d: %s", a.Outcome, accepted.Load(), a.Text())
	}
}

func TestOutcomesWithTLS(t *testing.T) {
	certs := issueCertificates(t)
	config := certs.serverConfig(t, "server", tls.RequireAndVerifyClientCert)
	large := Operands{Key: "1", Value: strings.Repeat("v", 1<<20)}
	for name, p := range wireProtocols {
		var received atomic.Int32
		address, _ := serveConnections(t, func(tcp net.Conn) {
			conn := tls.Server(tcp, config)
			if _, err := conn.Read(make([]byte, 1000)); err != nil {
				io.Copy(io.Discard, tcp)
				return
			}
			received.Add(1)
			conn.Close() // It does not reply.
		})
		for _, c := range []struct {
			ca, cert string
			operands Operands
			want     Outcome
			received int32
		}{
			{"other-ca", "client", smallWrite, Refused, 0},
			{"ca", "stranger", smallWrite, Refused, 0},
			{"ca", "stranger", large, Refused, 0},
			{"ca", "client", smallWrite, Unknown, 1},
		} {
			access := &Access{CA: certs.path(c.ca + ".crt"), Cert: certs.path(c.cert + ".crt"), Key: certs.path(c.cert + ".key")}
			a := certs.server(t, p.description, access, at(address)).Do(t.Context(), command.Write, c.operands)
			if a.Outcome != c.want || received.Load() != c.received {
				t.Errorf("%s with %s and %s: got outcome %d after %d requests: %s", name, c.ca, c.cert, a.Outcome, received.Load(), a.Text())
			}
		}
	}
}

func TestWaitingRequestsShareFewHandshakes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var dialed atomic.Int32
		realDial := dial
		defer func() { dial = realDial }()
		dial = func(ctx context.Context, _, _ string) (net.Conn, error) {
			dialed.Add(1)
			<-ctx.Done()
			return nil, ctx.Err()
		}
		_, s := mustServer(t, minimal+"tls: true", at("127.0.0.1:1"), 1)
		p := s.write.pool
		var served atomic.Int32
		ctx, cancel := context.WithCancel(t.Context())
		for range 100 {
			go func() {
				if conn, err := p.acquire(&protocol.Call{Context: ctx}, new(Answer)); err == nil {
					served.Add(1)
					p.put(conn)
				}
			}()
		}
		synctest.Wait()
		p.put(new(protocol.Conn))
		synctest.Wait()
		if dialed.Load() != maxHandshakes || served.Load() != 100-maxHandshakes {
			t.Errorf("%d requests opened a connection, and %d used the existing one", dialed.Load(), served.Load())
		}
		p.take()
		cancel()
		synctest.Wait()
	})
}

// The tests with real servers have the mistakes that a running server shows at once.
func TestTLSMistakesEndAStartWithinTenSeconds(t *testing.T) {
	certs := issueCertificates(t)
	https := func(name string) behaviour {
		config := certs.serverConfig(t, name, tls.NoClientCert)
		return eachConnection(func(conn net.Conn) {
			go io.Copy(io.Discard, tls.Server(conn, config))
			time.Sleep(time.Millisecond) // An alert would block, because a pipe has no buffer.
		})
	}
	waitsForLine := eachConnection(func(conn net.Conn) {
		request := make([]byte, 1<<12)
		for n, err := conn.Read(request); err == nil; n, err = conn.Read(request) {
			if string(request[:n]) == "PING\r\n" {
				io.WriteString(conn, "+PONG\r\n")
			}
		}
	})
	withCA, overRedis := "tls: {ca: "+certs.path("ca.crt")+"}", strings.Replace(storeAPI, "http: POST /create", "redis: PING", 1)
	for _, c := range []struct {
		text string
		node behaviour
		want string
	}{
		{storeAPI + "tls: true", https("server"), `the CA "CN=test", which this machine does not trust; give its file with tls.ca`},
		{storeAPI + withCA, https("expired"), "has a certificate that has expired"},
		{storeAPI + withCA, servesHTTP, "has no TLS on {client}"},
		{overRedis + withCA, waitsForLine, "has no TLS on {client}"},
		{storeAPI + "ports: [api]\ntls: {ports: api}", https("server"), "expects TLS on {client}; add client to tls.ports"},
		{storeAPI, answers("POST", withError(http.StatusUnauthorized, "who?")), "requires credentials; add user and password under http"},
	} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			_, err := simulateStart(t, c.text, [2]behaviour{c.node, c.node}, nil)
			if _, failed := errors.AsType[*Failure](err); !failed || !strings.Contains(err.Error(), c.want) {
				t.Errorf("got %v, want %q", err, c.want)
			}
			if took := time.Since(began); took > 10*time.Second {
				t.Errorf("%q came after %v", c.want, took)
			}
			time.Sleep(time.Minute) // The servers end.
		})
	}
}

func TestMistakesInTheFilesOfTLS(t *testing.T) {
	certs := issueCertificates(t)
	t.Setenv("FILE", "hidden.crt")
	const procedure = "cas: {mysql: 'CALL swap({key}, {value}, {expected})'}\n"
	for _, c := range []struct {
		text   string
		access *Access
		want   string
	}{
		{"tls: {ca: '{env.FILE}'}", nil, "s.yaml:4:11: tls.ca: {env.FILE} does not exist"},
		{"tls: {ca: ca.key}", nil, "tls.ca: ca.key contains no certificate"},
		{"tls: {cert: client.crt}", nil, "client.crt needs its private key; add tls.key"},
		{"tls: {key: client.key}", nil, "client.key needs its certificate; add tls.cert"},
		{"tls: {cert: client.crt, key: server.key}", nil, "private key does not match public key"},
		{"tls: {ports: api}", nil, `tls.ports: "api" is not one of client, peer`},
		{"tls: {ca: ca.crt}", &Access{CA: "missing.crt"}, "--cacert: missing.crt does not exist"},
		{procedure + "tls: true", nil, "does not tell whether this statement has matched a row"},
	} {
		_, err := parseWith(certs.path("s.yaml"), []byte(minimal+c.text), c.access)
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got %v, want %q", c.text, err, c.want)
		}
	}
}
