package main

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// recommendation is a sentence of advice, and the rows of the decision table that support it.
type recommendation struct {
	sentence string // has one %d for the number of the row of each claim
	claims   []claim
}

// claim is a statement about one row.
type claim struct {
	row   string
	holds func(row) bool
}

// recommendations is the advice that follows the decision table.
var recommendations = []recommendation{
	{
		"Choose Raft or Multi-Paxos if your clients are in one region, where nothing is faster than a local leader (row %d), or if all commands conflict (row %d).",
		[]claim{
			{fiveRegions.rowName(localClients), unbeaten(singleLeader)},
			{fiveRegions.rowName(oneKey), ahead(singleLeader, multiLeader)},
		},
	},
	{
		"If clients are in all regions and few commands conflict, EPaxos has the lowest mean even against the best leader (rows %d and %d), " +
			"but it can have the highest p99 (row %d), whose ranking [changes with the load](#latency-against-load).",
		[]claim{
			{threeRegions.rowName(bestLeader), wins(epaxosColumn)},
			{fiveRegions.rowName(bestLeader), wins(epaxosColumn)},
			{fiveRegions.rowName(tailLatency), ahead([]int{raftColumn, multiPaxosColumn, menciusColumn}, []int{epaxosColumn})},
		},
	},
	{
		"Place a single leader yourself, because in the worst region its mean is more than twice that of EPaxos (rows %d and %d).",
		[]claim{
			{threeRegions.rowName(worstLeader), leaderTakesTwiceAsLong},
			{fiveRegions.rowName(worstLeader), leaderTakesTwiceAsLong},
		},
	},
	{
		"With our timeouts, expect some clients of every protocol to wait more than a second after a crash (row %d), " +
			"unless the crashed replica is a follower of Raft or Multi-Paxos (row %d).",
		[]claim{
			{fiveRegions.rowName(leaderCrash), aboveOneSecond(slices.Concat(singleLeader, multiLeader))},
			{fiveRegions.rowName(followerCrash), aboveOneSecond(multiLeader)},
		},
	},
	{
		"Choose Mencius or EPaxos for throughput if the leader's network interface is the bottleneck (row %d).",
		[]claim{{slowNetwork.rowName(), limitedByLeaderInterface}},
	},
}

// wins returns the condition that a column is clearly better than all others.
func wins(column int) func(row) bool {
	return func(r row) bool { return r.wins(column) }
}

// aboveOneSecond returns the condition that exactly the given columns have a median above one second.
func aboveOneSecond(columns []int) func(row) bool {
	return func(r row) bool {
		for k, c := range r.cells {
			if above := c.Median > float64(time.Second); above != slices.Contains(columns, k) {
				return false
			}
		}
		return true
	}
}

func leaderTakesTwiceAsLong(r row) bool {
	return min(r.cells[raftColumn].Min, r.cells[multiPaxosColumn].Min) > 2*r.cells[epaxosColumn].Max
}

func limitedByLeaderInterface(r row) bool {
	otherLimit := func(k int) bool { return r.cells[k].bottleneck != "leader's interface" }
	return r.allBeat(multiLeader, singleLeader) && !slices.ContainsFunc(singleLeader, otherLimit)
}

// ahead returns the condition that each of the first columns is clearly better than each of the second.
func ahead(better, worse []int) func(row) bool {
	return func(r row) bool { return r.allBeat(better, worse) }
}

// unbeaten returns the condition that no figure is clearly better than that of any of the columns.
func unbeaten(columns []int) func(row) bool {
	return func(r row) bool {
		for _, k := range columns {
			if slices.ContainsFunc(r.cells, func(other cell) bool { return r.beats(other, r.cells[k]) }) {
				return false
			}
		}
		return true
	}
}

// adviceText returns the recommendations as a list. It fails if t does not support one of them.
func adviceText(t *table, all []recommendation) (string, error) {
	var b strings.Builder
	for _, advice := range all {
		var numbers []any
		for _, c := range advice.claims {
			i := slices.IndexFunc(t.rows, func(r row) bool { return r.name == c.row })
			if i < 0 || !c.holds(t.rows[i]) {
				return "", fmt.Errorf("the row %q does not support %q; correct the sentence in advice.go. The table is:\n%s", c.row, advice.sentence, t.markdown())
			}
			numbers = append(numbers, i+1)
		}
		fmt.Fprintf(&b, "- "+advice.sentence+"\n", numbers...)
	}
	return b.String(), nil
}
