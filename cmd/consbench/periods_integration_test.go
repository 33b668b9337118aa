//go:build long && unix

package main

import "testing"

func TestIntegrationPeriodsOfExec(t *testing.T) {
	enterNodeDirectory(t)
	r, _ := runWithReport(t, "--exec ./a --network sim --rate 200/s -d 1s --warmup 0s --fault 'delay 5ms all at 500ms'", "PERIODS")
	checkPeriodsAddUp(t, r)
	before, after := r.NamedPeriod("before"), r.NamedPeriod("after")
	if *after.Response.P50 < *before.Response.P50+9e6 || after.Commit != nil {
		t.Errorf("the median went from %dns to %dns, and the commit latency is %+v", *before.Response.P50, *after.Response.P50, after.Commit)
	}
}
