// Package dragonboat adapts github.com/lni/dragonboat to consbench. The library has its own
// goroutines, transport and clock, so it supports only live runs.
//
//   - node.go runs a NodeHost with one shard for each group.
//   - replica.go adapts one shard and its state machine.
//   - transport.go adds an in-process transport, because the library has only a TCP transport.
//   - store.go adds an in-memory log, because the library has only on-disk logs.
package dragonboat
