package packets

import (
	"runtime"
	"testing"

	"golang.org/x/sys/unix"
)

// A root in a container may be able to create a network namespace, but not to configure it.
func TestUserNamespaceReplacesMissingCapability(t *testing.T) {
	runtime.LockOSThread() // Capabilities belong to a thread, and this one ends with the test.
	header := unix.CapUserHeader{Version: unix.LINUX_CAPABILITY_VERSION_3}
	var sets [2]unix.CapUserData
	if err := unix.Capget(&header, &sets[0]); err != nil {
		t.Fatal(err)
	}
	sets[0].Effective &^= 1 << unix.CAP_NET_ADMIN
	if err := unix.Capset(&header, &sets[0]); err != nil {
		t.Fatal(err)
	}
	if flags := namespaceAttributes()[0].Cloneflags; flags&unix.CLONE_NEWUSER == 0 {
		t.Errorf("the first attempt has the flags %#x, without a user namespace", flags)
	}
}
