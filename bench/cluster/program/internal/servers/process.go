package servers

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/consbench/consbench/bench/cluster/internal/processes"
	"github.com/consbench/consbench/bench/cluster/program/internal/host"
	"github.com/consbench/consbench/bench/cluster/program/internal/process"
	"github.com/consbench/consbench/bench/internal/described"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/shellword"
)

// Launch implements [gateway.Adapter].
func (n *startedNode) Launch() error {
	n.allowAnswers()
	if err := cmp.Or(n.Prepare(), n.describeAgain()); err != nil {
		return err
	}
	if err := n.StartProcess(n.serverSpec()); err != nil {
		return err
	}
	n.recordStart()
	n.openSession()
	n.watchProcess()
	return nil
}

// errEnded closes the inbox of a session whose process has ended.
var errEnded = errors.New("ended by itself")

// watchProcess ends the session when the process has ended.
func (n *startedNode) watchProcess() {
	s, p := n.session, n.Process
	s.running.Go(func() {
		<-p.Exited()
		p.AwaitShutdown()
		s.cancel()
		if p.Terminated() {
			n.verifyShutdown()
		}
		s.inbox.close(fmt.Errorf("%w (%v)", errEnded, p.Exit()))
		n.Waker.Wake()
	})
}

// Halt implements [gateway.Adapter].
func (n *startedNode) Halt() {
	n.StopProcess(func() {
		n.session.workers.dismiss()
		n.session.running.Wait()
		n.server.Disconnect()
		described.RemoveSharedMemory(n.Dir)
	})
	n.incarnation = incarnation{}
}

// Pause implements [host.Signals].
func (n *startedNode) Pause() {
	n.Runner.Pause()
	n.expectSilence("pause")
}

// Resume implements [host.Signals].
func (n *startedNode) Resume() {
	n.allowAnswers()
	n.Runner.Resume()
}

// Explain implements [gateway.Adapter].
func (n *startedNode) Explain(err error) error {
	starved := n.Process.WasKilled()
	n.Process.End() // That completes its output.
	n.logExit()
	text := err.Error()
	if n.IsWitness() {
		text = fmt.Sprintf("(%s) %s", n.server.Witness.Name, text)
	}
	return n.ErrorOf(host.Failure{What: text, Stream: "output", Advice: n.serverAdvice(), Starved: starved})
}

// describe gives a node that is down the commands and the requests of a description. It writes only the files that
// differ from those of the previous one, because the server may have changed the others.
func (n *startedNode) describe(d *described.Description) error {
	server, err := d.Server(&n.layout, n.ID)
	if err != nil {
		return err
	}
	for name, text := range server.Files {
		if n.server != nil && n.server.Files[name] == text {
			continue
		}
		if err := os.WriteFile(filepath.Join(n.Dir, name), []byte(text), 0o600); err != nil {
			return err
		}
	}
	n.server = server
	return nil
}

// describeAgain is called before each start. A node that is being added needs the current members, and an upgraded one
// the new description.
func (n *startedNode) describeAgain() error {
	c := n.owner
	d := c.Opts.Description
	if n.Upgraded {
		d = c.Opts.NewDescription
	}
	if n.Entering() {
		members := c.Members.Voters.Union(c.Members.Learners)
		members.Add(int(n.ID) - 1)
		n.layout.Members, n.layout.First = members.IDs(), c.CurrentLeader.ID
	}
	if n.server.Description == d && !n.Entering() {
		return nil
	}
	old := n.server
	if err := n.describe(d); err != nil {
		return err
	}
	if !n.Entering() && n.server.Repeats(old) {
		c.Unchanged = append(c.Unchanged, n.ID.String())
	}
	return nil
}

// serverCommands returns the shell commands of the latest incarnation of a described server.
func (n *startedNode) serverCommands() []string { return n.commandsOf(n.server) }

// commandsOf returns those of the commands of s that the latest incarnation uses.
func (n *startedNode) commandsOf(s *described.Server) []string {
	if n.Life > 1 && !n.Entering() {
		return s.Restart
	}
	return s.Start
}

// serverSpec says how to start the latest incarnation of a described server.
func (n *startedNode) serverSpec() processes.Spec {
	d := n.server.Description
	prelude := "exec >&2; cd " + shellword.QuotePOSIX(d.Dir()) + " || exit\n"
	spec := processes.Spec{Commands: lists.Map(n.serverCommands(), func(c string) []string { return process.InShell(prelude, c) })}
	spec.Env, _ = d.Environment()
	if n.server.HasSecrets() {
		spec.Redact = n.server.Redact
	}
	return spec
}

// logExit adds to the output of a node that has ended which of its commands did so first, if it has several.
func (n *startedNode) logExit() {
	if len(n.serverCommands()) == 1 {
		return
	}
	exit := n.Process.Exit()
	how := fmt.Sprint("exited with status ", exit.ExitStatus())
	if exit.Signaled() {
		how = fmt.Sprintf("ended (%v)", exit)
	}
	fmt.Fprintf(io.MultiWriter(&n.Process.Stderr, n.Log), "[consbench: process %d %s]\n", exit.Command+1, how)
}

// serverAdvice returns the likely fix for a server that has exited, or "".
func (n *startedNode) serverAdvice() string {
	d := n.server.Description
	switch n.Process.Exit().ExitStatus() {
	case 0:
		return "A server must stay in the foreground."
	case process.StatusNotFound, process.StatusNotExecutable:
		return "Install the program, or give its path relative to " + d.Path + "."
	}
	if !d.UsesDir {
		return n.owner.dirAdvice()
	}
	return ""
}
