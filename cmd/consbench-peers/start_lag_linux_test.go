package main

import (
	"math"
	"testing"
	"time"
)

// TestStartMeasuresLag gives one follower of etcd a link that carries half of the load.
func TestStartMeasuresLag(t *testing.T) {
	withServers(t)
	const (
		length    = 6 * time.Second
		size      = 10_000
		bandwidth = 250_000
	)
	r := measured(t, arguments("run"+fastEtcd+"--leader 1 --rate 50/s --arrival constant --size 10000B --warmup 0s -d 6s",
		"--fault=slow 250000B/s node 1 -> node 3 at 0s")...)[0]
	if r.Lag == nil || r.Lag.End == nil {
		t.Fatalf("the lag is unknown: %+v", r.Lag)
	}
	want := float64(length) * (1 - bandwidth/(r.Throughput*size))
	t.Logf("the final lag is %v, and the closed form gives %v", time.Duration(*r.Lag.End), time.Duration(want))
	if math.Abs(float64(*r.Lag.End)/want-1) > 0.3 {
		t.Error("they differ by more than 30%")
	}
	if behind := r.Lag.FallingBehind(); len(behind) != 1 || behind[0].Node != 3 {
		t.Errorf("the replicas %+v fall behind, want n3", behind)
	}
}
