// Package disks gives unmodified programs slow disks and power losses, without root.
//
// A seccomp filter suspends each system call that makes data durable, and notifies this process (see
// seccomp_unotify(2)). The call continues after a delay, or when a stall has ended. Writes are not intercepted.
// Children inherit the filter, and it also covers statically linked programs.
//
// # Power loss
//
// A power loss needs no model of the file system:
//
//  1. A stall begins, so no further sync starts.
//  2. The node's processes are stopped, its directory is copied, and they continue.
//  3. Later in that stall, the node is killed, and the copy replaces the directory.
//
// A real power loss could leave this state: everything that was written before the copy had reached the disk,
// and nothing later had. Every sync that returned was called before the copy, so a correct node has
// acknowledged nothing that depends on the lost writes.
//
// The argument fails if a node can make data durable in another way, or if a process without the filter writes its
// files. The disk then keeps all files, as a crash does, and reports an error that wraps [cluster.ErrDiskControl].
package disks
