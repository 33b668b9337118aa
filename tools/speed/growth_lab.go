package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/experiment/gate/revision"
	"github.com/consbench/consbench/bench/support/child"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/shellword"
)

// ownPrograms are the directories of the programs that the jobs need from the working tree. Others must be on the PATH.
var ownPrograms = map[string]string{
	"consbench":       "cmd/consbench",
	"consbench-peers": "cmd/consbench-peers",
	"lightserver":     "tools/lightserver",
}

// runGrowth checks the growth of some jobs with the programs of the working tree.
func runGrowth(ctx context.Context, jobs []job, seed string) (err error) {
	tree, err := revision.WorkingTree(ctx)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, tree.Remove()) }()
	fmt.Printf("The part growth uses -seed %s.\n", seed)
	l := &lab{tree: tree.Tree(), dir: filepath.Dir(tree.Path), seed: seed}
	return checkGrowth(ctx, os.Stdout, l.measure, jobs)
}

// A lab executes jobs. It makes each program and input when a job first needs it.
type lab struct {
	tree, dir string // the source, and the place of all files
	seed      string
	starts    map[string]float64 // see [lab.start]
}

// measure implements [meter].
func (l *lab) measure(ctx context.Context, j job, size int) (cost, error) {
	if strings.Contains(j.command, "{input}") && fileSize(l.input(size)) == 0 {
		if _, err := l.execute(ctx, job{command: inputCommand, faults: inputFaults}, size); err != nil {
			return cost{}, err
		}
	}
	if strings.Contains(j.command, "--server") {
		if err := l.describe(ctx); err != nil {
			return cost{}, err
		}
	}
	used, err := l.execute(ctx, j, size)
	if err != nil {
		return cost{}, err
	}
	used.start, err = l.start(ctx, j)
	return used, err
}

// start returns the CPU time of the cheapest command of the same kind as that of j. A run also examines the machine.
func (l *lab) start(ctx context.Context, j job) (float64, error) {
	command := "consbench version"
	if strings.Fields(j.command)[1] == "run" {
		command = lightRun
	}
	if l.starts == nil {
		l.starts = map[string]float64{}
	}
	if _, known := l.starts[command]; !known {
		used, err := l.execute(ctx, job{command: command}, 1)
		if err != nil {
			return 0, err
		}
		l.starts[command] = used.seconds
	}
	return l.starts[command], nil
}

func (l *lab) input(size int) string { return filepath.Join(l.dir, fmt.Sprintf("input-%d.json", size)) }

func (l *lab) description() string { return filepath.Join(l.dir, "lightserver.yaml") }

func (l *lab) running() string { return filepath.Join(l.dir, "running.yaml") }

// runningDescription describes a tools/lightserver that a job has started itself.
const runningDescription = `write: {http: 'PUT /{run_id}/{key}', body: '{value}'}
read: {http: 'GET /{run_id}/{key}'}
cleanup: {http: 'DELETE /{run_id}/{key}'}
`

// describe writes both descriptions of tools/lightserver. That of a server to start gets a command that does nothing.
func (l *lab) describe(ctx context.Context) error {
	c, err := l.command(ctx, []string{"lightserver", "describe", "http"}, l.dir)
	if err != nil {
		return err
	}
	text, err := child.Output(c)
	if err != nil {
		return err
	}
	text = append(text, "commands: {nothing: 'true'}\n"...)
	return errors.Join(os.WriteFile(l.description(), text, 0o600), os.WriteFile(l.running(), []byte(runningDescription), 0o600))
}

// execute runs the command of j beside its servers, in a new directory.
func (l *lab) execute(ctx context.Context, j job, size int) (used cost, err error) {
	dir, err := os.MkdirTemp(l.dir, "job-")
	if err != nil {
		return used, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	addresses, err := freeAddresses(3)
	if err != nil {
		return used, err
	}
	placeholders := strings.NewReplacer(
		"{size}", strconv.Itoa(size), "{seed}", l.seed, "{input}", l.input(size),
		"{description}", l.description(), "{running}", l.running(),
		"{python}", shellword.QuotePOSIX(filepath.Join(l.tree, "examples", "python", "raft.py")),
		"{address1}", addresses[0], "{address2}", addresses[1], "{address3}", addresses[2],
	)
	words := func(line string) []string { return lists.Map(strings.Fields(line), placeholders.Replace) }

	for i, line := range j.servers {
		server, err := l.command(ctx, words(line), dir)
		if err != nil {
			return used, err
		}
		if err := server.Start(); err != nil {
			return used, err
		}
		defer func() {
			_ = server.Cancel() // It may have exited.
			_ = server.Wait()   // The signal is its exit status.
			used.add(server.ProcessState)
		}()
		if err := awaitListener(ctx, addresses[i]); err != nil {
			return used, fmt.Errorf("%v does not listen: %w", server, err)
		}
	}

	args := words(j.command)
	if schedule := j.schedule(size); schedule != "" {
		args = append(args, "--fault", schedule)
	}
	c, err := l.command(ctx, args, dir)
	if err != nil {
		return used, err
	}
	var messages strings.Builder
	c.Stderr = &messages // The output is discarded, because the peak memory of this process would count for its children.
	if err := c.Run(); err != nil {
		return used, fmt.Errorf("%.400s: %w\n%s", strings.Join(args, " "), err, strings.TrimSpace(messages.String()))
	}
	used.add(c.ProcessState)
	used.result, used.page = fileSize(filepath.Join(dir, resultFile)), fileSize(filepath.Join(dir, pageFile))
	if strings.Contains(j.command, "{input}") {
		used.result += fileSize(l.input(size))
	}
	return used, nil
}

// add adds the usage of a process that has exited.
func (c *cost) add(process *os.ProcessState) {
	c.seconds += (process.UserTime() + process.SystemTime()).Seconds()
	c.memory = max(c.memory, peakMemory(process))
}

// command prepares a command line, and builds its program if necessary.
func (l *lab) command(ctx context.Context, args []string, dir string) (*exec.Cmd, error) {
	program := args[0]
	if source, isOwn := ownPrograms[program]; isOwn {
		program = filepath.Join(l.dir, program)
		build := exec.CommandContext(ctx, "go", "build", "-C", filepath.Join(l.tree, source), "-buildvcs=false", "-o", program)
		if fileSize(program) == 0 {
			if _, err := child.Output(build); err != nil {
				return nil, err
			}
		}
	}
	c := exec.CommandContext(ctx, program, args[1:]...)
	c.Dir = dir
	c.Env = slices.DeleteFunc(os.Environ(), config.IsVariable)
	c.Cancel = func() error { return c.Process.Signal(syscall.SIGTERM) } // It then stops its own children.
	return c, nil
}

// fileSize returns the bytes of a file, or 0 if it does not exist.
func fileSize(path string) float64 {
	info, err := os.Stat(path)
	if err != nil {
		return 0
	}
	return float64(info.Size())
}

// freeAddresses returns different loopback addresses at which nothing listens.
func freeAddresses(n int) (addresses []string, _ error) {
	for range n {
		listener, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			return nil, err
		}
		defer listener.Close()
		addresses = append(addresses, listener.Addr().String())
	}
	return addresses, nil
}

// awaitListener waits until a server accepts connections.
func awaitListener(ctx context.Context, address string) error {
	deadline := time.Now().Add(20 * time.Second)
	for {
		conn, err := net.Dial("tcp", address)
		if err == nil {
			return conn.Close()
		}
		if ctx.Err() != nil || time.Now().After(deadline) {
			return err
		}
		time.Sleep(20 * time.Millisecond)
	}
}
