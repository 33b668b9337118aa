//go:build long && (amd64 || arm64)

package disks

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/internal/processes"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/synctime"
	"github.com/consbench/consbench/bench/wal"
)

// nodeEnv makes the test program act as a node in the current directory.
const nodeEnv = "CONSBENCH_TEST_DISK_NODE"

func TestMain(m *testing.M) {
	if os.Getenv(nodeEnv) == "" {
		os.Exit(m.Run())
	}
	log, _ := os.OpenFile("log", os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o600)
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		step := lines.Text()
		go func() { // A held sync must not keep the other threads from being stopped.
			perform(step, log)
			fmt.Println(step)
		}()
	}
}

// perform makes the system call of a step. Any other step is appended to the log.
func perform(step string, log *os.File) {
	fd := int(log.Fd())
	switch step {
	case "fsync":
		_ = unix.Fsync(fd)
	case "fdatasync":
		_ = unix.Fdatasync(fd)
	case "msync":
		memory, _ := unix.Mmap(fd, 0, 1, unix.PROT_READ, unix.MAP_SHARED)
		_ = unix.Msync(memory, unix.MS_SYNC)
	case "sync_file_range":
		_ = unix.SyncFileRange(fd, 0, 0, unix.SYNC_FILE_RANGE_WAIT_AFTER)
	case "WAIT_BEFORE":
		_ = unix.SyncFileRange(fd, 0, 0, unix.SYNC_FILE_RANGE_WAIT_BEFORE)
	case "O_SYNC":
		_, _ = unix.Open("log", unix.O_WRONLY|unix.O_SYNC, 0)
	case "O_DSYNC":
		_, _ = unix.Openat2(unix.AT_FDCWD, "log", &unix.OpenHow{Flags: unix.O_WRONLY | unix.O_DSYNC})
	case "RWF_DSYNC":
		_, _ = unix.Pwritev2(fd, [][]byte{{}}, 0, unix.RWF_DSYNC)
	case "io_uring":
		_, _, errno := unix.Syscall(unix.SYS_IO_URING_SETUP, 0, 0, 0)
		_, _ = log.WriteString(errno.Error())
	case "synchronous devices":
		_, _ = unix.Open("/dev/null", unix.O_WRONLY|unix.O_DSYNC, 0)
		_, _ = unix.Open("/dev/stdout", unix.O_WRONLY|unix.O_SYNC, 0)
	case "rename":
		_ = os.Rename("log", "renamed")
	default:
		_, _ = log.WriteString(step)
	}
}

// testNode is a node of a Set with one disk.
type testNode struct {
	*Set
	t     *testing.T
	dir   string
	owner *processes.Owner
	input io.Writer
	done  *bufio.Scanner
}

var stall = cluster.Fault{Kind: cluster.DiskFailure, Node: 1, Disk: wal.Fault{Kind: wal.Stall}}

func newTestNode(t *testing.T, latency *synctime.Distribution) *testNode {
	n := &testNode{t: t, dir: filepath.Join(t.TempDir(), "n1")}
	n.must(os.Mkdir(n.dir, 0o700))
	measured := measure.NewPeriod()
	measured.Set(0, 1)
	var err error
	n.Set, err = New(cluster.DiskControl{Faults: true, Hold: 1, Latency: latency, Measured: measured}, []string{n.dir})
	n.must(err)
	t.Cleanup(func() { n.kill(false) })
	return n
}

func (n *testNode) must(err error) {
	n.t.Helper()
	if err != nil {
		n.t.Fatal(err)
	}
}

// start starts the node in a directory, as the child of a shell and in a session of its own.
func (n *testNode) start(dir string) {
	program, err := os.Executable()
	n.must(err)
	stdin, input, err := os.Pipe()
	n.must(err)
	defer stdin.Close()
	output, stdout, err := os.Pipe()
	n.must(err)
	defer stdout.Close()
	n.t.Cleanup(func() { n.must(errors.Join(input.Close(), output.Close())) })
	n.input, n.done = input, bufio.NewScanner(output)
	n.owner, err = n.Start(1, processes.Spec{
		Commands: [][]string{{"/bin/sh", "-c", `setsid "$0"; :`, program}},
		Dir:      dir, Env: append(os.Environ(), nodeEnv+"=1"), Stdin: stdin, Stdout: stdout,
	})
	n.must(err)
}

// await checks which step completes next.
func (n *testNode) await(step string) {
	n.t.Helper()
	if !n.done.Scan() || n.done.Text() != step {
		n.t.Fatalf("the node completed %q, want %q", n.done.Text(), step)
	}
}

func (n *testNode) do(steps ...string) {
	n.t.Helper()
	for _, step := range steps {
		fmt.Fprintln(n.input, step)
		n.await(step)
	}
}

// beginSync returns when the disk has suspended a sync.
func (n *testNode) beginSync(step string) {
	before := n.Syncs()
	fmt.Fprintln(n.input, step)
	for began := time.Now(); n.Syncs() == before; time.Sleep(time.Millisecond) {
		if time.Since(began) > time.Minute {
			n.t.Fatalf("%s was not intercepted", step)
		}
	}
}

func (n *testNode) kill(powerLoss bool) {
	if n.owner != nil {
		n.Crashing(cluster.Fault{Kind: cluster.ReplicaCrash, Node: 1, PowerLoss: powerLoss}, 0)
		n.owner.Kill()
		n.Killed(1)
		n.Wait()
		n.owner = nil
	}
}

func (n *testNode) wantLog(want string) {
	n.t.Helper()
	if got, err := os.ReadFile(filepath.Join(n.dir, "log")); string(got) != want {
		n.t.Errorf("the log is %q (%v), want %q", got, err, want)
	}
	if left, _ := os.ReadDir(filepath.Dir(n.dir)); len(left) != 1 {
		n.t.Errorf("a copy is left: %v", left)
	}
}

func TestRaceStallHoldsEverySync(t *testing.T) {
	n := newTestNode(t, nil)
	n.start(n.dir)
	for _, sync := range []string{"fsync", "fdatasync", "msync", "sync_file_range", "WAIT_BEFORE"} {
		n.do("a", sync)
		n.must(n.Inject(stall, false))
		n.beginSync(sync)
		n.do("b", "c") // They would not complete first if the sync had returned.
		n.Heal(stall)
		n.await(sync)
	}
	n.must(n.Err())
}

func TestIntegrationSyncsAreDelayed(t *testing.T) {
	const latency, extra = 30 * time.Millisecond, 40 * time.Millisecond
	n := newTestNode(t, synctime.Uniform(latency, latency))
	n.start(n.dir)
	n.do("a")
	n.must(n.Inject(cluster.Fault{Node: 1, Disk: wal.Fault{Kind: wal.Slow, Extra: 40e6}}, false))
	began := time.Now()
	n.do("fsync")
	if took := time.Since(began); took < latency+extra {
		t.Errorf("the sync took %v, want at least %v", took, latency+extra)
	}
}

func TestRacePowerLossKeepsWhatWasSynced(t *testing.T) {
	n := newTestNode(t, nil)
	n.start(n.dir)
	n.do("a", "fsync", "b")
	n.must(n.Inject(cluster.Fault{Node: 1, Disk: wal.Fault{Kind: wal.Slow, Extra: 3600e9}}, false))
	n.beginSync("fsync") // The node is copied while one of its threads cannot be stopped.
	n.must(n.Inject(stall, false))
	n.do("c", "rename")
	n.kill(true)
	n.wantLog("a")

	n.start(n.dir) // The stall continues, and a crash keeps what was written.
	n.do("d")
	n.kill(false)
	n.wantLog("ad")

	n.start(n.dir)
	n.do("e")
	n.kill(true)
	n.wantLog("ad")
	n.must(n.Err())
	if omission, has := omissionOf(n.losses); has {
		t.Errorf("got the omission %+v", omission)
	}
}

func TestIntegrationUnseenDurabilityIsRefused(t *testing.T) {
	for _, step := range []string{"O_SYNC", "O_DSYNC", "RWF_DSYNC"} {
		n := newTestNode(t, nil)
		n.start(n.dir)
		n.do("a")
		n.must(n.Inject(stall, false))
		n.do(step, "b")
		n.kill(true)
		n.wantLog("ab")
		if err := n.Err(); !errors.Is(err, cluster.ErrDiskControl) || !strings.Contains(err.Error(), step) {
			t.Errorf("after %s, the error is %v", step, err)
		}
	}
}

// A program in a container has no filter, although the command that starts the container has one.
func TestIntegrationFilesOfOtherProcessesAreKept(t *testing.T) {
	n := newTestNode(t, nil)
	n.start(t.TempDir())
	n.do("a")
	n.must(n.Inject(stall, false))
	n.must(os.WriteFile(filepath.Join(n.dir, "log"), []byte("synced"), 0o600))
	n.kill(true)
	n.wantLog("synced")
	if err := n.Err(); !errors.Is(err, cluster.ErrDiskControl) {
		t.Errorf("the error is %v", err)
	}
}

func TestIntegrationHarmlessCallsAreAccepted(t *testing.T) {
	n := newTestNode(t, nil)
	n.start(n.dir)
	n.do("synchronous devices", "io_uring")
	n.must(n.Err())
	n.wantLog(unix.ENOSYS.Error())
}

func TestIntegrationOnlyPowerLossesNeedCopies(t *testing.T) {
	for _, hold := range []smr.Time{0, 1} {
		n := newTestNode(t, nil)
		n.control.Hold = hold
		n.start(n.dir)
		n.do("a", "fsync")
		n.must(n.Inject(stall, false))
		entries, _ := os.ReadDir(filepath.Dir(n.dir))
		if copies := len(entries) - 1 + openCopies(); (copies > 0) != (hold > 0) {
			t.Errorf("with a hold of %v, there are %d copies", hold, copies)
		}
		n.kill(hold > 0)
		n.wantLog("a")
		if openCopies() > 0 {
			t.Error("a copy has outlived the node")
		}
	}
}

// openCopies returns the number of copies of small files that this process has.
func openCopies() int {
	descriptors, _ := filepath.Glob("/proc/self/fd/*")
	return lists.Count(descriptors, func(path string) bool {
		target, _ := os.Readlink(path)
		return strings.HasPrefix(target, "/memfd:copy")
	})
}
