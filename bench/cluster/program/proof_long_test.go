//go:build long && unix

package program_test

import (
	"testing"

	"github.com/consbench/consbench/bench/result"
)

func TestLongFinalProof(t *testing.T) {
	const follower, all = "fault=crash node 1 at 1s for 10ms", "fault=crash all at 1s for 10ms"
	for _, c := range []struct {
		traits, setting, verdict, text string
		warning                        result.WarningCode
	}{
		{"+data_dir", follower, "CORRECT", "keys read back at n1, n2, n3: 2", ""},
		{"+data_dir unready", all, "UNDECIDED", "the cluster accepted no write at the end", ""},
		{"+data_dir unready", follower, "CORRECT", "n1 did not serve reads", result.WarnReadsRefused},
		{"+data_dir drops", follower, "UNDECIDED", "could not be read back at n1", ""},
		{"+data_dir redirects", follower, "CORRECT", "n1, n3 did not serve reads", ""},
		{"+data_dir ignores", follower, "CORRECT", "n1, n3 did not serve reads", ""},
		{"+data_dir forgets", follower, "CORRECT", "", result.WarnTermFell},
		{"+data_dir forgets", "fault=crash node 1 at 0s for 10ms", "CORRECT", "", ""}, // It had no time to store its term.
		{"", "fault=crash all at 1s", "CORRECT", "no majority of the nodes is running", ""},
		{"stale", "rate=10/s", "INCORRECT", "linearizable false", ""}, // There are too few writes for an audit.
	} {
		t.Run(c.traits+" "+c.setting, func(t *testing.T) {
			r := simulate(t, "+status "+c.traits, c.verdict, "keys=2", "rate=120/s", "duration=1050ms", c.setting)
			wantText(t, r.Verdict, c.text)
			for _, code := range []result.WarningCode{result.WarnReadsRefused, result.WarnTermFell} {
				if r.Warned(code) != (code == c.warning) {
					t.Errorf("got the warnings %q, want the code %q", r.Warnings, c.warning)
				}
			}
		})
	}
}
