package hooks

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/support/child"
)

const (
	limit       = time.Minute // timeout of a command
	outputDelay = time.Second // how long to wait for the remaining output of a failed command
	maxOutput   = 16 << 10    // bytes of output that an error shows
)

// shell is a running shell command that does not depend on this process. The command, and anything
// that it starts in the background, keeps running and can keep writing after this process has ended:
//
//   - It has its own process group, so signals from the terminal do not reach it. It stays in this
//     session, because sudo accepts a cached password only on the terminal where it was entered.
//   - Its output goes to a relay process, which forwards the output while this process reads it
//     and discards it afterwards. A direct pipe would break, and a file would grow without limit.
//   - Its text is passed in the environment. It is therefore not in the process list, where other
//     users could read it and where a fault command such as "pkill -f etcd" would match it.
type shell struct {
	cmd     *exec.Cmd
	relayed *os.File    // the output of the relay
	output  chan []byte // receives the end of the output once relayed has ended or is closed
}

// startShell starts a shell that runs prelude with the given standard input, and then command
// without any input.
func startShell(prelude, command string, stdin *os.File) (*shell, error) {
	output, relayed, err := startRelay()
	if err != nil {
		return nil, err
	}
	defer output.Close()
	cmd := exec.Command("sh", "-c", prelude+"\n"+`exec </dev/null; eval "unset FAULT_COMMAND; $FAULT_COMMAND"`)
	cmd.Env = append(os.Environ(), "FAULT_COMMAND="+command)
	cmd.Stdin, cmd.Stdout, cmd.Stderr, cmd.SysProcAttr = stdin, output, output, child.OwnGroup()
	if err := cmd.Start(); err != nil {
		return nil, errors.Join(err, relayed.Close())
	}
	s := &shell{cmd, relayed, make(chan []byte, 1)}
	go func() { s.output <- tail(relayed) }()
	return s, nil
}

// startRelay starts a process that copies from in to out until out is closed, and then discards its
// input. It ends when all processes have closed in.
func startRelay() (in, out *os.File, err error) {
	stdin, in, err := os.Pipe()
	if err != nil {
		return nil, nil, err
	}
	defer stdin.Close()
	out, stdout, err := os.Pipe()
	if err != nil {
		return nil, nil, errors.Join(err, in.Close())
	}
	defer stdout.Close()
	relay := exec.Command("sh", "-c", "cd /; cat; exec cat >/dev/null")
	relay.Stdin, relay.Stdout, relay.SysProcAttr = stdin, stdout, child.OwnSession()
	if err := relay.Start(); err != nil {
		return nil, nil, errors.Join(err, in.Close(), out.Close())
	}
	go func() { _ = relay.Wait() }() // it may outlive this process
	return in, out, nil
}

// tail reads r to its end and returns the last lines, at most maxOutput bytes.
func tail(r io.Reader) (last []byte) {
	buf, isCut := make([]byte, 4096), false
	for {
		n, err := r.Read(buf)
		if last = append(last, buf[:n]...); len(last) > maxOutput {
			last, isCut = last[len(last)-maxOutput:], true
		}
		if err == nil {
			continue
		}
		if i := bytes.IndexAny(last, " \n"); isCut && i >= 0 { // part of a secret would not be recognized
			last = last[i+1:]
		}
		return last
	}
}

// wait waits for the command, and calls kill if it exceeds the timeout. An error includes the
// command's output but not its text, which may contain secrets.
func (s *shell) wait(kill func(*os.Process) error) error {
	defer s.relayed.Close()
	timer := time.AfterFunc(limit, func() { _ = kill(s.cmd.Process) })
	err := s.cmd.Wait()
	if !timer.Stop() {
		err = fmt.Errorf("took longer than %v (a command cannot prompt for a password)", limit)
	}
	if err == nil {
		return nil
	}
	defer time.AfterFunc(outputDelay, func() { s.relayed.Close() }).Stop() // a background process may keep the output open
	if output := strings.TrimSpace(string(<-s.output)); output != "" {
		return fmt.Errorf("%w: %s", err, output)
	}
	return err
}
