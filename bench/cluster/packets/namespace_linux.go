package packets

import (
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"os/signal"
	"runtime"
	"slices"
	"sync"
	"syscall"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"

	"github.com/consbench/consbench/bench/support/fserr"
)

// restartedVariable marks the process that [Restart] starts. Its prefix differs from that of the settings.
const restartedVariable = "_CONSBENCH_PRIVATE_NETWORK"

var restarted = sync.OnceValue(func() bool {
	defer os.Unsetenv(restartedVariable) // A child that needs a namespace must create its own.
	return os.Getenv(restartedVariable) != ""
})

// Restarted reports whether [Restart] has started this process.
func Restarted() bool { return restarted() }

// Restart runs this program again with the same arguments in a new network namespace, and returns its exit status.
// A new process is needed because one with several threads cannot enter a user namespace; see unshare(2). The kernel
// kills that process when this one ends, and removes the namespace with its last process.
func Restart(stdin io.Reader, stdout, stderr io.Writer) (status int, err error) {
	self, err := os.Executable()
	if err != nil {
		return 0, err
	}
	runtime.LockOSThread() // The parent-death signal is sent when the thread ends that started the process.
	defer runtime.UnlockOSThread()
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, unix.SIGINT, unix.SIGTERM, unix.SIGQUIT)
	if !signal.Ignored(unix.SIGHUP) { // Under nohup, the new process must ignore it too.
		signal.Notify(signals, unix.SIGHUP)
	}
	defer signal.Stop(signals)
	for _, attributes := range namespaceAttributes() {
		cmd := &exec.Cmd{
			Path: self, Args: os.Args, Env: append(os.Environ(), restartedVariable+"=1"),
			Stdin: stdin, Stdout: stdout, Stderr: stderr, SysProcAttr: attributes,
		}
		if err = cmd.Start(); err == nil {
			return wait(cmd, signals), nil
		}
	}
	if errors.Is(err, unix.ENOSPC) {
		return 0, errors.New("cannot create a private network, because this system allows no further namespace; " +
			"raise the sysctls user.max_user_namespaces and user.max_net_namespaces")
	}
	return 0, fmt.Errorf("cannot create a private network namespace: %w; %s", fserr.Cause(err), privilegeAdvice)
}

// privilegeAdvice is the remedy if the kernel does not let this process create or configure a namespace.
const privilegeAdvice = "use a machine that allows unprivileged user namespaces, such as a disposable virtual machine; " +
	"docs/hardware/packet-loss.md lists the permissions"

// namespaceAttributes returns the ways to start a process that may configure its own network, best first. Root avoids
// a user namespace, in which it could not read the files of other users.
func namespaceAttributes() []*syscall.SysProcAttr {
	privileged := &syscall.SysProcAttr{Cloneflags: unix.CLONE_NEWNET, Pdeathsig: unix.SIGKILL}
	unprivileged := &syscall.SysProcAttr{
		Cloneflags: unix.CLONE_NEWNET | unix.CLONE_NEWUSER, Pdeathsig: unix.SIGKILL,
		// The user keeps the same ID, because some servers refuse to run as root.
		UidMappings: []syscall.SysProcIDMap{{ContainerID: os.Geteuid(), HostID: os.Geteuid(), Size: 1}},
		GidMappings: []syscall.SysProcIDMap{{ContainerID: os.Getegid(), HostID: os.Getegid(), Size: 1}},
		AmbientCaps: []uintptr{unix.CAP_NET_ADMIN, unix.CAP_NET_RAW},
	}
	if !administersNetwork() { // With CAP_SYS_ADMIN alone, it could create a namespace but not configure it.
		return []*syscall.SysProcAttr{unprivileged}
	}
	return []*syscall.SysProcAttr{privileged, unprivileged}
}

// administersNetwork reports whether this process has CAP_NET_ADMIN; see capget(2).
func administersNetwork() bool {
	var sets [2]unix.CapUserData // This version has two words of 32 capabilities.
	err := unix.Capget(&unix.CapUserHeader{Version: unix.LINUX_CAPABILITY_VERSION_3}, &sets[0])
	return err == nil && sets[0].Effective&(1<<unix.CAP_NET_ADMIN) != 0
}

// wait forwards signals to cmd until it exits, and returns its status as a shell does.
func wait(cmd *exec.Cmd, signals <-chan os.Signal) int {
	exited := make(chan struct{})
	go func() {
		_ = cmd.Wait() // ProcessState has the outcome.
		close(exited)
	}()
	for {
		select {
		case s := <-signals:
			_ = cmd.Process.Signal(s) // It may have just exited.
		case <-exited:
			if status := cmd.ProcessState.Sys().(syscall.WaitStatus); status.Signaled() {
				return 128 + int(status.Signal())
			}
			return cmd.ProcessState.ExitCode()
		}
	}
}

// prepareNamespace makes the settings that all devices share. It must succeed before any other change to the network.
var prepareNamespace = sync.OnceValue(func() error {
	if !Restarted() {
		return ErrSharedNetwork
	}
	// A variable alone is too weak a reason to change routes. Only a new namespace has no interface that is up.
	interfaces, err := net.Interfaces()
	if err != nil {
		return err
	}
	if slices.ContainsFunc(interfaces, func(i net.Interface) bool { return i.Flags&net.FlagUp != 0 }) {
		return ErrSharedNetwork
	}
	if err := netlink.LinkSetUp(&netlink.Device{LinkAttrs: netlink.LinkAttrs{Name: "lo"}}); err != nil {
		return setupError("start the loopback interface", err)
	}
	if err := setSysctls(); err != nil {
		return setupError("configure the private network", err)
	}
	return setupError("change the routing rules", postponeLocalTable())
})

// setSysctls changes settings of this network namespace; see ip-sysctl.rst in the documentation of Linux.
func setSysctls() error {
	set := func(name, value string) error { return os.WriteFile("/proc/sys/net/"+name, []byte(value), 0) }
	for _, s := range []struct{ name, value string }{
		// Loopback addresses must be able to leave through another interface, and to return through it.
		{"ipv4/conf/all/route_localnet", "1"},
		{"ipv4/conf/all/accept_local", "1"},
		{"ipv4/conf/all/rp_filter", "0"},
		{"ipv4/conf/default/rp_filter", "0"},
		// The nodes share an address, so TCP would apply what it has learnt to other links and to later runs.
		{"ipv4/tcp_no_metrics_save", "1"},
	} {
		if err := set(s.name, s.value); err != nil {
			return err
		}
	}
	// A connection over IPv6 would bypass the device. The file is missing if the kernel has no IPv6.
	if err := set("ipv6/conf/all/disable_ipv6", "1"); !errors.Is(err, os.ErrNotExist) {
		return err
	}
	return nil
}

// setupError adds the step that failed and the remedy to err. It returns nil if err is nil.
func setupError(step string, err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, os.ErrPermission), errors.Is(err, unix.EROFS):
		return fmt.Errorf("cannot %s: %w; %s", step, err, privilegeAdvice)
	case errors.Is(err, errors.ErrUnsupported), errors.Is(err, unix.EAFNOSUPPORT):
		return fmt.Errorf("cannot %s: %w; %s", step, err, kernelAdvice)
	}
	return fmt.Errorf("cannot %s: %w", step, err)
}
