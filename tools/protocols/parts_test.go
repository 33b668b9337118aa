package main

import (
	"errors"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/result"
)

func TestPagesHaveTheMarkersOfTheirParts(t *testing.T) {
	for _, p := range parts {
		page, err := os.ReadFile("../../" + p.page)
		if err != nil {
			t.Fatal(err)
		}
		if !p.whole && !strings.Contains(string(page), p.startMarker()) {
			t.Errorf("%s lacks the line %q", p.page, p.startMarker())
		}
	}
}

func TestOnlyLivePartsNameTheCommit(t *testing.T) {
	t.Chdir(t.TempDir())
	for target, want := range map[string]string{
		simulated: "\nnew\n\n",
		"disk":    "\nnew\n\nThese figures are from commit abc.\n\n",
	} {
		p := part{target: target, name: "x", page: "page.md", measure: func(*lab) string { return "\nnew\n" }}
		page := func(figures string) string { return "before\n" + p.startMarker() + figures + endMarker + "after\n" }
		if err := errors.Join(os.WriteFile(p.page, []byte(page("old\n")), 0o644), p.write(nil, "abc")); err != nil {
			t.Fatal(err)
		}
		if got, _ := os.ReadFile(p.page); string(got) != page(want) {
			t.Errorf("make %s wrote\n%swant\n%s", target, got, page(want))
		}
	}
}

func TestBadSelectionRunsNothing(t *testing.T) {
	for _, c := range []struct{ target, only, commit, want string }{
		{simulated, "cpu", "", "[protocols packets disk groups]"},
		{"groups", "cpu", "", "-commit is required"},
	} {
		err := writeParts(nil, c.target, regexp.MustCompile(c.only), c.commit)
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%+v: got the error %v", c, err)
		}
	}
}

func TestPacketSummaryFollowsTheErrors(t *testing.T) {
	l := newLab(func(flags []string) ([]result.Run, error) {
		run := result.Run{Protocol: "raft", Measured: 1e9, Throughput: 5000, Verdict: result.Verdict{Correct: true}}
		if slices.Contains(flags, "cubic") {
			run.Throughput = 600
		}
		return []result.Run{run}, nil
	})
	got := comparePackets(l, []packetCase{
		{protocol: "raft", flags: "-n 3", throughput: 750},
		{protocol: "raft", flags: "-n 3", throughput: 550},
		{protocol: "raft", flags: "-n 5", fault: "crash leader", throughput: 400, bufferLimited: true},
	})
	for _, want := range []string{
		"within 20% of the kernel", "off by up to 50%", "1 of these 3 figures",
		"| 1 | `-p raft -n 3` | throughput | 750/s | 600/s | -20% | 5,000/s |\n",
		"| 3 | `-p raft -n 5 --fault 'crash leader'` | throughput | 400/s | 600/s | **+50%** | 5,000/s |\n",
	} {
		if l.err != nil || !strings.Contains(got, want) {
			t.Errorf("error %v, or no %q in\n%s", l.err, want, got)
		}
	}
}
