package main

import (
	"errors"
	"net"
	"path/filepath"
	"time"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
)

const (
	maxBatch      = 1024 // The library allows no more entries in a message.
	cachedEntries = 512
)

// start opens the transport and the storage, and starts the library.
func (n *node) start(members []string, opts options, status *statusReporter) error {
	timeout := opts.ElectionMin
	config := raft.DefaultConfig()
	config.LocalID = raft.ServerID(n.id)
	config.HeartbeatTimeout, config.ElectionTimeout, config.LeaderLeaseTimeout = timeout, timeout, timeout
	config.PreVoteDisabled = !opts.PreVote
	config.MaxAppendEntries = min(opts.Batch, maxBatch)
	config.LogLevel = "INFO"

	// The node listens on one address, and its peers dial another, which belongs to consbench.
	advertised, err := net.ResolveTCPAddr("tcp", opts.Advertised[n.id])
	if err != nil {
		return err
	}
	transport, err := raft.NewTCPTransportWithConfig(opts.Listen, advertised, &raft.NetworkTransportConfig{
		MaxPool: 3,
		Timeout: 10 * time.Second,
		// With the default of 2, a new entry would wait for earlier round trips between regions.
		MaxRPCsInFlight: 128,
	})
	if err != nil {
		return err
	}

	// Without syncs, the file still survives a crash of the process.
	storage, err := raftboltdb.New(raftboltdb.Options{Path: filepath.Join(opts.DataDir, "raft.db"), NoSync: !opts.Fsync})
	if err != nil {
		return err
	}
	entries, err := raft.NewLogCache(cachedEntries, storage)
	if err != nil {
		return err
	}
	snapshots, err := raft.NewFileSnapshotStore(opts.DataDir, 1, nil)
	if err != nil {
		return err
	}

	var cluster raft.Configuration
	for _, id := range members {
		cluster.Servers = append(cluster.Servers, raft.Server{ID: raft.ServerID(id), Address: raft.ServerAddress(opts.Advertised[id])})
	}
	err = raft.BootstrapCluster(config, entries, storage, snapshots, transport, cluster)
	restarted := errors.Is(err, raft.ErrCantBootstrap)
	if err != nil && !restarted {
		return err
	}
	n.raft, err = raft.NewRaft(config, &n.store, entries, storage, snapshots, reportingTransport{transport, status})
	return err
}
