//go:build long

package main

import "testing"

func TestIntegrationLiveReportFitsOnScreen(t *testing.T) {
	const load = " --warmup 0s -d 300ms --rate 1k/s --fault 'crash follower at 100ms for 100ms' --election-timeout 500ms-1s"
	fitsOnScreen(t, "--network inproc"+load, 40, "LATENCY")
	fitsOnScreen(t, "--network tcp --storage disk"+load, 40, "LATENCY")
}
