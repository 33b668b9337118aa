//go:build long

package gate

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/smr"
	paths "github.com/consbench/consbench/bench/smr/probe"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/nightly"
)

// intendedPaths lists the uncommon code paths for which a workload exists, if its figures cannot show them.
var intendedPaths = map[string][]paths.ID{
	"full-window":   {paths.RaftWindowFull, paths.MultiWindowFull, paths.MultiReproposed},
	"two-failovers": {paths.RaftAppendRejected, paths.RaftLogTruncated, paths.MultiAcceptOverwrites},
	"diverged-logs": {paths.RaftLogTruncated, paths.RaftSplitVote, paths.MultiValueReplaced, paths.MultiPromisePaged},
	"split-votes":   {paths.RaftSplitVote},
	"no-pre-vote":   {paths.RaftVoteRefusedLog},
	"partition":     {paths.RaftQuorumLost, paths.RaftLogTruncated, paths.MultiQuorumLost},
	"hung-disks":    {paths.RaftAppendNoRoom, paths.MultiAcceptNoRoom},
	"bad-link":      {paths.RaftAppendEarly, paths.RaftAppendRepeated, paths.MultiAcceptedOvertaken},
}

// TestLongWorkloadsReachTheirPaths checks the workloads whose conditions the saved suite does not show.
func TestLongWorkloadsReachTheirPaths(t *testing.T) {
	checkShares(t, func(workload, protocol string) bool { return pathsOf(workload, protocol) != nil })
}

// TestLongWorkloadsReachTheirConditions checks all other workloads. With -v, it prints each share below 100%.
func TestLongWorkloadsReachTheirConditions(t *testing.T) {
	nightly.Only(t)
	checkShares(t, func(workload, protocol string) bool { return pathsOf(workload, protocol) == nil })
}

func pathsOf(workload, protocol string) []paths.ID {
	return lists.Filter(intendedPaths[workload], func(id paths.ID) bool { return id.Info().Where == protocol })
}

// checkShares requires each condition of the selected workloads in at least half of the seeds.
func checkShares(t *testing.T, selects func(workload, protocol string) bool) {
	const fewestSeeds = 8 // A workload gets DefaultSeeds if one of these misses a condition.
	for _, p := range builtin.Protocols() {
		for _, run := range (suite{suiteOptions(p)}).runs() {
			if !selects(run.workload, p.Name) {
				continue
			}
			t.Run(p.Name+"/"+run.workload, func(t *testing.T) {
				t.Parallel()
				misses := map[string]int{}
				for i := 0; i < fewestSeeds || len(misses) > 0 && i < DefaultSeeds; i++ {
					for _, name := range missedConditions(t, p, run) {
						misses[name]++
					}
					run.config.Seed++
				}
				for _, name := range slices.Sorted(maps.Keys(misses)) {
					t.Logf("%s occurs in %d of %d seeds", name, DefaultSeeds-misses[name], DefaultSeeds)
					if 2*misses[name] > DefaultSeeds {
						t.Errorf("%s is too rare with %v", name, run.input.RunFlags())
					}
				}
			})
		}
	}
}

// missedConditions simulates one seed, and names the purposes and the intended paths that it lacks.
func missedConditions(t *testing.T, p smr.Protocol, run suiteRun) (missed []string) {
	var reached paths.Set
	counting := p
	counting.New = func(c smr.Config) (smr.Core, error) {
		c.Probes = &reached
		return p.New(c)
	}
	file, err := bench.Run(t.Context(), run.config, []smr.Protocol{counting}, nil)
	if incomplete(err) {
		return []string{"a complete run"}
	} else if err != nil {
		t.Fatalf("seed %d: %v", run.config.Seed, err)
	}
	w := lists.Find(Suite, func(w Workload) bool { return w.Name == run.workload })
	for i, shows := range purposesOf(*w) {
		if !shows(&run.config, &file.Runs[0]) {
			missed = append(missed, fmt.Sprint("purpose ", i+1))
		}
	}
	for _, id := range pathsOf(run.workload, p.Name) {
		if reached.Hits(id) == 0 {
			missed = append(missed, id.String())
		}
	}
	return missed
}
