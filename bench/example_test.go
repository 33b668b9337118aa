package bench_test

import (
	"context"
	"fmt"
	"log"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/paxos"
	"github.com/consbench/consbench/raft"
)

// This example simulates Raft and Multi-Paxos with a one-way delay of 5 ms. The client is next to the leader, so a
// command takes one round trip between the leader and a follower.
func ExampleRun() {
	cfg := bench.Defaults()
	cfg.Protocols = []string{"raft", "multipaxos"}
	cfg.Clients = 1
	cfg.Delay, cfg.Jitter = 5*time.Millisecond, 0
	cfg.Duration = time.Second

	known := []smr.Protocol{raft.Protocol, paxos.Multi}
	file, err := bench.Run(context.Background(), cfg, known, nil)
	if err != nil {
		log.Fatal(err)
	}
	for _, run := range file.Runs {
		if err := run.Err(); err != nil { // The run failed, or did not pass its correctness checks.
			log.Fatal(err)
		}
		median := time.Duration(*run.Latency.Response.P50).Round(time.Millisecond)
		fmt.Printf("%s: %.0f commands per second, median %v\n", run.Protocol, run.Throughput, median)
	}
	// Output:
	// raft: 100 commands per second, median 10ms
	// multipaxos: 100 commands per second, median 10ms
}
