// Package etcdnode runs etcd's Raft library as an application would, with its own event loop,
// transport and log. Package etcd runs the same library on consbench's networks and logs.
//
//   - node.go runs the event loop around a raft.RawNode, and applies committed entries.
//   - reads.go serves reads with the library's ReadIndex.
//   - disk.go writes etcd's write-ahead log and snapshot files from a separate goroutine.
//   - transport.go sends messages by reference in process, or over TCP.
//   - queue.go passes batches to the goroutines that write to the disk and to connections.
//   - stream.go encodes and decodes the messages on a connection.
package etcdnode
