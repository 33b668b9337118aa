// Package etcdnode runs etcd's raft as its users do: in a loop, on a transport and with a log
// of its own. Package etcd has the same library on consbench's.
//
//   - node.go: the loop around a raft.RawNode, and the state machine.
//   - disk.go: etcd's write-ahead log and snapshot files, written by a goroutine of their own.
//   - transport.go: messages by reference within the process, or over TCP.
//   - stream.go: messages as bytes on a connection.
package etcdnode
