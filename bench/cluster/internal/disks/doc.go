// Package disks gives unmodified programs slow disks and power losses, without root.
//
// A seccomp filter suspends each system call that makes data durable, and notifies this process (see
// seccomp_unotify(2)). The call continues after a delay, or when a stall has ended. Writes are not intercepted.
// Children inherit the filter, and it also covers statically linked programs.
//
// sync_file_range counts as a sync if it has the flag WAIT_AFTER, and in a run with a power loss also if it has
// WAIT_BEFORE. Opening a pipe or a character device with O_SYNC is allowed, because it stores nothing.
//
// # Power loss
//
// A power loss takes four steps:
//
//  1. Before a sync proceeds, a tracker copies its file. For a large file, it only notes the sync, until a stall is
//     announced. It then copies that file at once, and again at each sync. For sync_file_range, it only updates
//     the blocks that the copy already has.
//  2. A stall begins, so no further sync starts.
//  3. The node's processes are stopped while its directory is copied. Each file gets the contents of its latest copy.
//     A new file that was never synced is empty, and any other file without a valid copy stays as it is.
//  4. Later in that stall, the node is killed, and the copy replaces the directory.
//
// A real power loss could leave this state, because Linux does not order the unsynced writes of different files. Each
// file has contents from no earlier than the start of its last sync, and the names are later than every sync, so a
// correct node has acknowledged nothing that depends on the lost writes.
//
// The argument fails if a node can make data durable in another way, or if a process without the filter writes its
// files. The disk then keeps all files, as a crash does, and reports an error that wraps [cluster.ErrDiskControl].
package disks
