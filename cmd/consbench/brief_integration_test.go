//go:build long

package main

import "testing"

func TestIntegrationBriefLiveReport(t *testing.T) {
	const load = " --warmup 0s -d 300ms --rate 1k/s --fault 'crash follower at 100ms for 100ms' --election-timeout 500ms-1s"
	checkBriefReport(t, "--network inproc"+load, "LATENCY")
	checkBriefReport(t, "--network tcp --storage disk"+load, "LATENCY")
}
