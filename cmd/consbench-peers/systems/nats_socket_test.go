package systems

import (
	"crypto/tls"
	"encoding/pem"
	"errors"
	"io"
	"net"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/smr"
)

func TestNATSSocketLimitsLengths(t *testing.T) {
	const tooLong = "MSG a 1 99999999999\r\n"
	for stream, want := range map[string]bool{
		"INFO {}\r\nMSG a 1 21\r\n" + tooLong + "\r\nPING\r\nMSG a 1 67108864\r\n": true, // The first is only a payload.
		"MSG a 1 2\r\nab\r\n" + tooLong:                                            false,
		"hmsg a 1 b 12\t67108865 \r\n":                                             false,
		"MSG a 1 99999999999999999999999\r\n":                                      false,
		"INFO " + strings.Repeat("x", natsMaxLine):                                 false,
	} {
		for _, size := range []int{1, 7, len(stream)} {
			s, isWithin := new(natsSocket), true
			for part := range slices.Chunk([]byte(stream), size) {
				isWithin = isWithin && s.scan(part)
			}
			if isWithin != want {
				t.Errorf("%.60q in parts of %d bytes: got %v, want %v", stream, size, isWithin, want)
			}
		}
	}
}

func TestNATSRefusesALongReply(t *testing.T) {
	certified := httptest.NewTLSServer(nil)
	certified.Close()
	authority := filepath.Join(t.TempDir(), "ca.pem")
	certificate := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certified.Certificate().Raw})
	if err := os.WriteFile(authority, certificate, 0o600); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ scheme, ca string }{{"nats", ""}, {"tls", authority}, {"tls", ""}} {
		usesTLS := c.scheme == "tls"
		listener, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		defer listener.Close()
		go func() {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			defer conn.Close()
			io.WriteString(conn, `INFO {"max_payload": 1024, "tls_available": true}`+"\r\n")
			if usesTLS {
				conn = tls.Server(conn, certified.TLS)
			}
			for _, reply := range []string{"PONG\r\n", "MSG a 1 9000000000000000000\r\n"} {
				conn.Read(make([]byte, 4096))
				io.WriteString(conn, reply)
			}
			io.Copy(io.Discard, conn)
		}()
		o, err := natsOptions(smr.ServiceConfig{CA: c.ca}, natsAddress{scheme: c.scheme, host: listener.Addr().String()})
		if err == nil {
			_, err = dialNATS(t.Context(), o, "")
		}
		isTrusted := !usesTLS || c.ca != "" // Otherwise the certificate must be rejected first.
		if errors.Is(err, errNATSLongReply) != isTrusted || !natsRejected(err) {
			t.Errorf("%+v: got %v", c, err)
		}
	}
}
