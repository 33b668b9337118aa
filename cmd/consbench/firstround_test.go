package main

import "testing"

func TestAQueueMakesTheMeanUncertainButNotTheThroughput(t *testing.T) {
	const run = "run --clients 150 --apply-latency 10ms --threshold "
	runLine(t, 0, run+"response.mean<=1.4s", "met, but uncertain", "the mean response time is about 11% too low")
	runLine(t, 0, run+"throughput>=100/s", "met throughput>=100/s with 100/s")
}
