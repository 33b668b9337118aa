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

// A closed loop stops sending during an outage, so its p99 does not show the crash, and the limit is inconclusive.
func ExampleJudge() {
	cfg := bench.Defaults()
	cfg.Clients, cfg.Duration = 4, 2*time.Second
	cfg.Protocols = []string{"raft"}
	cfg.Faults = []string{"crash leader at 1s for 500ms"}
	file, err := bench.Run(context.Background(), cfg, []smr.Protocol{raft.Protocol}, nil)
	if err != nil {
		log.Fatal(err)
	}
	for _, limit := range []string{"p99<=10ms", "max<=10ms", "max<=1s"} {
		runs, err := bench.Judge(file, limit)
		if err != nil {
			log.Fatal(err)
		}
		fmt.Printf("%s: met %v, inconclusive %v\n", limit, runs[0].Met, runs[0].IsInconclusive())
	}
	// Output:
	// p99<=10ms: met false, inconclusive true
	// max<=10ms: met false, inconclusive false
	// max<=1s: met true, inconclusive false
}
