package hooks

import (
	"errors"
	"fmt"
	"os"
	"sync"

	"github.com/consbench/consbench/bench/support/child"
)

// A Guard is a shell that runs a cleanup command when it is released or when this process ends for
// any reason. The shell waits for the end of its standard input, which this process holds open.
type Guard struct {
	*shell
	input *os.File
}

// unreleased has every guard as a key until it is released. The garbage collector closes a file that nothing refers
// to, which would start the cleanup while its fault or its servers are still in use.
var unreleased sync.Map

// guardScript waits until the cleanup may start. The last line of its input is the process ID of a
// command that [Guard.run] has started and that may still be running. The cleanup must come after
// that command, so the script waits for it, and kills it at the timeout.
var guardScript = fmt.Sprintf(`(
	pid= waited=0
	while read -r line; do pid=$line; done
	while [ -n "$pid" ] && kill -0 "$pid" 2>/dev/null; do
		if [ $((waited += 1)) -gt %.0f ]; then kill -s KILL -- "-$pid"; break; fi
		sleep 1
	done
)`, limit.Seconds())

// NewGuard starts the guard of a cleanup command.
func NewGuard(command string) (*Guard, error) {
	r, w, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	defer r.Close()
	s, err := startShell(guardScript, command, r)
	if err != nil {
		return nil, errors.Join(err, w.Close())
	}
	g := &Guard{s, w}
	unreleased.Store(g, nil)
	return g, nil
}

// run runs the command that the cleanup undoes, and waits for it.
func (g *Guard) run(command string) error {
	s, err := startShell("echo $$ >&0", command, g.input)
	if err != nil {
		return err
	}
	err = s.wait(child.KillGroup) // no part of the command may take effect after the cleanup
	_, _ = fmt.Fprintln(g.input)  // if the guard has ended, Release reports it
	return err
}

// Release runs the cleanup command and waits for it.
func (g *Guard) Release() error {
	unreleased.Delete(g)
	g.input.Close()
	return g.wait((*os.Process).Kill) // a timeout spares a server that the command has started
}
