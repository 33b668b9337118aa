package main

import (
	"regexp"
	"testing"
)

func TestEveryFormatShowsANarrowMiss(t *testing.T) {
	t.Chdir(t.TempDir())
	// Without jitter, the longest response takes exactly two delays.
	const flags = " -d 100ms --delay 1001us --jitter 0s --clients 1 "
	const limit = "--threshold response.max<=2ms"
	runLine(t, 99, "run"+flags+limit+" -o r.json", "raft response.max<=2ms, found 2.002ms",
		"seed 42: expected response.max<=2ms, found 2.002ms")
	runLine(t, 0, "report r.json --verbose", "MISSED raft response.max<=2ms 2.002ms")
	for _, command := range []string{"report r.json", "report r.json --html -", "export r.json --to markdown", "export r.json --to junit"} {
		runLine(t, 0, command, "found 2.002ms")
	}

	runLine(t, 0, "run"+flags+"-o base.json")
	runLine(t, 99, "gate --baseline base.json -o g.json "+limit, "response.max is 2.002ms, which misses the threshold <=2ms")
	runLine(t, 0, "export g.json --to junit", "now 2.002ms")

	trials := "elections --trials 30 --threshold election.first_commit.max<="
	rounded := regexp.MustCompile(`found (\d+)ms`).FindStringSubmatch(runLine(t, 99, trials+"1ms"))
	if rounded == nil {
		t.Fatal("the trials print no miss")
	}
	// The exact time is either above or below the rounded one.
	report := runLine(t, 99, trials+rounded[1]+"ms --threshold election.first_commit.max>="+rounded[1]+"ms")
	mustMatch(t, report, `found \d+\.\d+ms`)
}
