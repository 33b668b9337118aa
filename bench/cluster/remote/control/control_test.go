package control

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"testing"

	"go.uber.org/goleak"
)

// role is the environment variable that selects how a copy of this test binary behaves.
const role = "CONSBENCH_TEST_PROCESS"

func TestMain(m *testing.M) {
	switch os.Getenv(role) {
	case "":
		goleak.VerifyTestMain(m)
	case "hangs":
		select {}
	case "babbles":
		fmt.Println("this is no message")
		select {}
	default:
		echo()
	}
}

// Requests that the test's process understands.
const (
	repeat  = Own + iota // responds with the request's body
	tell                 // sends the body as a notification, and then responds
	quit                 // exits without responding
	nothing              // never responds
)

func echo() {
	for {
		m, err := Read(os.Stdin, nil)
		if err != nil {
			os.Exit(0)
		}
		switch m.Kind {
		case quit:
			fmt.Fprintln(os.Stderr, "that was it")
			os.Exit(7)
		case nothing:
			continue
		case tell:
			_ = Write(os.Stdout, Message{0, tell, m.Body})
		}
		_ = Write(os.Stdout, Message{m.ID, Done, m.Body})
	}
}

func host(what string) *Host {
	return &Host{Command: []string{os.Args[0]}, Env: []string{role + "=" + what}}
}

func ignore(Kind, []byte) error { return nil }

func call(t *testing.T, c *Conn, kind Kind, body string) string {
	t.Helper()
	answer, err := c.Call(kind, []byte(body))
	if err != nil {
		t.Fatalf("%s: %v", body, err)
	}
	return string(answer)
}

func TestMessages(t *testing.T) {
	var b bytes.Buffer
	large := bytes.Repeat([]byte("0123456789abcdef"), 3<<16) // several times firstRead
	for i, body := range [][]byte{nil, []byte("x"), large} {
		if err := Write(&b, Message{uint32(i), Done, body}); err != nil {
			t.Fatal(err)
		}
	}
	whole := b.Bytes()
	r := bytes.NewReader(whole)
	for i, want := range [][]byte{nil, []byte("x"), large} {
		m, err := Read(r, nil)
		if err != nil || m.ID != uint32(i) || m.Kind != Done || !bytes.Equal(m.Body, want) {
			t.Fatalf("kind %d, %d B, %v; want %d B", m.Kind, len(m.Body), err, len(want))
		}
	}
	if _, err := Read(r, nil); err != io.EOF {
		t.Errorf("at the end: %v", err)
	}
	if _, err := Read(bytes.NewReader(whole[:len(whole)-1][2*headerSize+1:]), nil); !errors.Is(err, io.ErrUnexpectedEOF) {
		t.Errorf("cut off: %v", err)
	}
}

// FuzzMessage checks that Read never panics, and that a message that it accepts encodes to the same
// bytes.
func FuzzMessage(f *testing.F) {
	var b bytes.Buffer
	if err := Write(&b, Message{7, Done, []byte("body")}); err != nil {
		f.Fatal(err)
	}
	f.Add(b.Bytes())
	f.Add([]byte{255, 255, 255, 63, 0, 0, 0, 0, 1, 0})
	f.Fuzz(func(t *testing.T, data []byte) {
		r := bytes.NewReader(data)
		m, err := Read(r, nil)
		if err != nil {
			return
		}
		var b bytes.Buffer
		if err := Write(&b, m); err != nil || !bytes.Equal(b.Bytes(), data[:len(data)-r.Len()]) {
			t.Errorf("the round trip changed the message: %v", err)
		}
	})
}

func TestStderrBuffer(t *testing.T) {
	var l stderrBuffer
	for range 10_000 {
		_, _ = l.Write([]byte("panic: no\n\tgoroutine\n"))
	}
	s := l.String()
	if lines := strings.Split(s, "\n"); len(lines) != maxLines+1 || lines[0] != "panic: no" || lines[1] != "  goroutine" || lines[maxLines] != "..." {
		t.Errorf("%q", s)
	}
	if len(l.text) > maxStderr {
		t.Errorf("%d bytes kept", len(l.text))
	}
}
