package main

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/sample"
)

// defaultLevel is the level of the binomial test of each share in the default soak. It judges under 100 shares, so
// chance fails at most 1% of the soaks, even if the true rate of every share is at its limit. A share with a limit of
// 1% and 200 seeds fails about nine times in ten if its true rate is 7%. The long soak tests at a level of 1% instead.
const defaultLevel = 0.0001

// total adds up the finished shards of one part.
type total struct {
	part     part
	seeds    int
	cpu      time.Duration
	shares   []sample.Share
	coverage *sample.Coverage // nil unless the test reports its coverage
	failed   []*shard
}

func totalOf(p part, shards []*shard) *total {
	t := &total{part: p}
	for _, s := range shards {
		if s.part != p || !s.finished() {
			continue
		}
		t.seeds += s.seeds
		t.cpu += s.result.CPU
		if s.result.Failure != "" {
			t.failed = append(t.failed, s)
		}
		for _, report := range s.result.Reports {
			if report.Share != nil {
				t.addShare(*report.Share)
			}
			if report.Coverage != nil {
				t.addCoverage(*report.Coverage)
			}
		}
	}
	return t
}

func (t *total) addShare(share sample.Share) {
	i := slices.IndexFunc(t.shares, func(s sample.Share) bool { return s.Name == share.Name })
	if i < 0 {
		t.shares = append(t.shares, share)
		return
	}
	t.shares[i].Cases += share.Cases
	t.shares[i].Misses += share.Misses
}

// addCoverage keeps the code paths that no shard has reached.
func (t *total) addCoverage(c sample.Coverage) {
	if t.coverage != nil {
		c.Unreached = lists.Filter(c.Unreached, func(path string) bool { return slices.Contains(t.coverage.Unreached, path) })
	}
	t.coverage = &c
}

func (t *total) complete() bool { return t.seeds == t.part.seeds }

// exceeded reports whether a share has too many misses. Only a long part has enough seeds to judge a strict share
// without an allowance for chance.
func (t *total) exceeded(share sample.Share) bool {
	if t.part.long {
		return share.Exceeded(t.complete())
	}
	return share.Significant(defaultLevel)
}

// fewestFailing returns the lowest number of misses with which a share fails. It returns false if there is none.
func (t *total) fewestFailing(share sample.Share) (int, bool) {
	for share.Misses = 1; share.Misses <= share.Cases; share.Misses++ {
		if t.exceeded(share) {
			return share.Misses, true
		}
	}
	return 0, false
}

// unapplied describes each check that the finished shards of the part do not suffice for.
func (t *total) unapplied() []string {
	if t.seeds == 0 {
		return []string{t.part.name + ": all checks, because no shard has run"}
	}
	var all []string
	if t.coverage != nil && !t.complete() && len(t.coverage.Unreached) > 0 {
		missing := strings.Join(t.coverage.Unreached, ", ")
		all = append(all, fmt.Sprintf("%s: the coverage, which still lacks %s", t.part.name, missing))
	}
	for _, share := range t.shares {
		_, canFail := t.fewestFailing(share)
		awaitsAllSeeds := share.Strict && t.part.long && !t.complete()
		switch {
		case !canFail:
			all = append(all, fmt.Sprintf("%s: the limit of %q, because it has too few cases (%d) to fail",
				t.part.name, share.Name, share.Cases))
		case awaitsAllSeeds:
			all = append(all, fmt.Sprintf("%s: the strict limit of %q", t.part.name, share.Name))
		}
	}
	return all
}

// failures describes each reason for which the part has failed.
func (t *total) failures() []string {
	var all []string
	for _, s := range t.failed {
		all = append(all, fmt.Sprintf("%v: %s\n  log:    %s\n  replay: %s", s, s.result.Failure, s.logPath(), s.replay()))
	}
	for _, share := range t.shares {
		if t.exceeded(share) {
			all = append(all, fmt.Sprintf("%s, %v", t.part.name, share))
		}
	}
	if t.complete() && t.coverage != nil && len(t.coverage.Unreached) > 0 {
		all = append(all, fmt.Sprintf("%s: no seed reached %s", t.part.name, strings.Join(t.coverage.Unreached, ", ")))
	}
	return all
}

// writeRows writes the row of the part, and one for each of its shares that has a miss.
func (t *total) writeRows(table io.Writer, status string) {
	fmt.Fprintf(table, "%s\t%.0f\t%d of %d\t", t.part.name, t.cpu.Seconds(), t.seeds, t.part.seeds)
	if len(t.shares) == 0 {
		fmt.Fprintf(table, "%d\t-\t%s\n", t.seeds, status)
		return
	}
	var cases, misses int
	for _, share := range t.shares {
		cases += share.Cases
		misses += share.Misses
	}
	fmt.Fprintf(table, "%d\t%d\t%s\n", cases, misses, status)
	for _, share := range t.shares {
		if share.Misses > 0 {
			percent := 100 * float64(share.Misses) / float64(share.Cases)
			limit := fmt.Sprintf("limit %g%%", 100*share.Limit)
			if fewest, canFail := t.fewestFailing(share); canFail {
				limit += fmt.Sprintf(", fails at %d", fewest)
			}
			fmt.Fprintf(table, "  %s\t\t\t%d\t%d\t%.1f%% (%s)\n", share.Name, share.Cases, share.Misses, percent, limit)
		}
	}
}

const legend = `
CASES counts the runs that were compared with a tight bound, and MISSES those
that missed it. The logs in bin/soak list each miss. A part with "-" allows no
miss, and counts each seed as one case.
`

// summarize prints the totals of the parts. It returns an error if any part has failed.
func summarize(out io.Writer, parts []part, shards []*shard) error {
	table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "PART\tCPU-SECONDS\tSEEDS\tCASES\tMISSES\tRESULT")
	var failures, failedParts, unapplied []string
	incomplete := 0
	for _, p := range parts {
		t := totalOf(p, shards)
		status := "passed"
		if !t.complete() {
			status = "incomplete"
			incomplete++
		}
		if t.seeds == 0 {
			status = "skipped"
		}
		unapplied = append(unapplied, t.unapplied()...)
		if reasons := t.failures(); len(reasons) > 0 {
			status = "FAILED"
			failures = append(failures, reasons...)
			failedParts = append(failedParts, p.name)
		}
		t.writeRows(table, status)
	}
	if err := table.Flush(); err != nil {
		return err
	}
	fmt.Fprint(out, legend)
	fmt.Fprintf(out, "\nThe first seed of each part is %d.\n", shards[0].first)
	if len(unapplied) > 0 {
		fmt.Fprintf(out, "\nThe soak did not apply these checks:\n  %s\n", strings.Join(unapplied, "\n  "))
	} else if incomplete == 0 {
		fmt.Fprintln(out, "The soak is complete, and has applied all checks of its parts.")
	}
	if incomplete > 0 {
		finished := lists.Count(shards, (*shard).finished)
		fmt.Fprintf(out, "\n%d of %d parts are incomplete, and %d of %d shards have run.\nRun the same command to continue.\n",
			incomplete, len(parts), finished, len(shards))
	}
	if len(failures) == 0 {
		return nil
	}
	fmt.Fprintf(out, "\n%s\n", strings.Join(failures, "\n"))
	return fmt.Errorf("these parts failed: %s", strings.Join(failedParts, ", "))
}

// mostCPU is the CPU time that the default soak may use. It takes about 80 minutes, and more on a slow machine.
const mostCPU = 2 * time.Hour

// checkCost returns an error if the finished shards of the default soak have used more than mostCPU.
func checkCost(shards []*shard) error {
	var used time.Duration
	for _, s := range shards {
		if s.finished() && !s.part.long {
			used += s.result.CPU
		}
	}
	if used > mostCPU {
		return fmt.Errorf("the default soak has used %.0f CPU-minutes, but may use only %.0f; give its slowest parts fewer seeds",
			used.Minutes(), mostCPU.Minutes())
	}
	return nil
}
