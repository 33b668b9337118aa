//go:build long

package main

import (
	"bytes"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/consbench/consbench/cmd"
)

// TestLongCompare compares simulated runs, both saved and new.
func TestLongCompare(t *testing.T) {
	if testing.Short() {
		t.Skip("a simulation gives the race detector nothing to find")
	}
	t.Chdir(t.TempDir()) // Absolute paths would make the line breaks of the reports depend on TMPDIR.
	const both, nine, mine, other, ran, voted = "both.json", "nine.json", "mine.yaml", "other.yaml", "ran.json", "voted.json"
	for path, text := range map[string]string{
		mine:  "protocols: [raft]\nseed: 9\nrepeat: 2\nworkload: {clients: 8, duration: 300ms, warmup: 100ms}\nexpect: [p99 <= 10ms]\n",
		other: "protocols: [raft, multipaxos]\nworkload: {clients: 4, duration: 300ms, warmup: 100ms}\n",
	} {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	short := []string{"-d", "300ms", "--warmup", "100ms", "--clients", "8"}
	for _, k := range []struct {
		args   []string
		status int
		want   []string // regular expressions, of lines
	}{
		{append([]string{"run", "-p", "raft,paxos", "-o", both}, short...), 0, nil},
		{append([]string{"run", "-p", "raft", "--seed", "9", "-o", nine}, short...), 0, nil},
		{append([]string{"compare", "raft", "raft"}, short...), 0, []string{`Compared with raft \(A\), the results of raft \(B\) are identical\.`, ` \(means of 12 seeds\)`}},
		{append([]string{"compare", "raft", "raft", "--all", "--pairs", "1"}, short...), 0, []string{` allocs/commit +inconclusive: .*`, ` throughput +same .*  1\.000`}},
		{append([]string{"compare", "raft", "paxos", "--pairs", "6", "-v"}, short...), 0, []string{` commit\.p50 .* worse 2\.\dx`, ` messages/commit .* worse .*`, `WORSE +the worst change is response\.p\d+ .*`}},
		{append([]string{"compare", "raft", "raft:batch=1", "--think-time", "0s", "--pairs", "6", "-v"}, short...), 0, []string{"DIFFERENT +--batch:   A 1024   B 1", "ALSO WORSE +wire_bytes/commit.*"}},
		{append([]string{"compare", "raft:read-mode=lease", "raft:read-mode=index", "--read-ratio", "50%", "--pairs", "1", "-v"}, short...), 0, []string{"DIFFERENT +--read-mode:   A lease   B index\n"}},
		{append([]string{"compare", "raft:read-mode=index", "raft:read-mode=lease,max-clock-drift=1%", "--read-ratio", "50%", "--pairs", "1", "-v"}, short...), 0, []string{"DIFFERENT +--max-clock-drift:   A none   B 1%"}},
		{[]string{"compare", both + ":raft", both + ":paxos", "-v"}, 0, []string{`A +.*both\.json:raft \(raft, recorded\).*`, ` messages/commit .* few seeds 2\.0x higher`}},
		{[]string{"compare", mine, other + ":raft", "--pairs", "2"}, 0, []string{`The sides have different workloads \(--clients\)\. They are not ranked`, "DIFFERENT +--clients 8 vs 4", "RERUN +consbench compare .*"}},
		{[]string{"compare", other, "--pairs", "1", "-v"}, 0, []string{`A +.*other\.yaml:raft, 1 valid run, .*`, `B +.*other\.yaml:multipaxos, 1 valid run`}},
		{[]string{"compare", mine, "--protocol", "raft,multipaxos", "--pairs", "2", "-v"}, 0, []string{`B +.*mine\.yaml:multipaxos, 2 valid runs`}},
		{[]string{"compare", mine + ":batch=1", mine, "--seed", "5", "--pairs", "2", "-v"}, 0, []string{"DIFFERENT +--batch:   A 1   B 1024", "NOTES +A verdict needs 6 seeds.*", "RERUN +consbench compare .* --seed 5.*"}},
		{[]string{"compare", mine, other}, 2, []string{`consbench: .*other.yaml: contains several protocols \(raft, multipaxos\): select one, such as .*other.yaml:raft`}},
		{[]string{"compare", "raft,multipaxos"}, 2, []string{"separate the protocols with spaces"}},
		{[]string{"compare", "raft", "hashicorp"}, 2, []string{"it needs the program consbench-peers"}},
		{[]string{"run", "-p", "etcd"}, 2, []string{"it needs the program consbench-peers"}},
		{[]string{"run", "--topology", "us-east-1,eu-west-1,us-west-2"}, 2, []string{"use --topology wan9 and list them in --replica-regions"}},
		{[]string{"compare", "leader-crahs", "raft"}, 2, []string{`consbench: "leader-crahs" is not a protocol .*, a scenario or a file; did you mean "leader-crash"\?`}},
		{[]string{"compare", "raft", "multipaxos", "-p", "raft"}, 2, []string{"consbench: --protocol: applies only to scenarios; give protocols as arguments, .*"}},
		{[]string{"run", mine, "-o", ran}, 0, nil},
		{[]string{"gate", "--baseline", ran, "-v"}, 0, []string{" +PASS +raft/3/sim seed 9: .*", " response.p99 +PASS .* <=10ms"}},
		{[]string{"elections", "-p", "raft,multipaxos", "--trials", "100", "-o", voted}, 0, nil},
		{[]string{"gate", "--baseline", voted, "-v"}, 0, []string{"EXACT +.*voted.json: the gate repeated 2 election settings"}},
		{[]string{"gate", "--baseline", voted, "--threshold", "failover<=1ms"}, 99, []string{" election.first_commit +FAIL .* <=1ms"}},
		{[]string{"gate", "--baseline", voted, "--update"}, 0, []string{"[0-9]+ metrics unchanged: exit 0"}},
		{[]string{"compare", voted, "-v"}, 0, []string{`A +.*voted.json:raft \(raft, recorded\), 1 election setting, 100 trials`, "Election timeout 150ms-300ms, 100 trials", " election.detected +same .* 1.000"}},
		{[]string{"compare", voted + ":raft", voted + ":raft"}, 0, []string{"are identical"}},
		{[]string{"compare", voted + ":raft", "raft"}, 2, []string{"consbench: raft is not a result of consbench elections; election results can be compared only with each other"}},
		{[]string{"compare", voted, voted + ":raft"}, 2, []string{`consbench: .*voted.json: contains several protocols \(raft, multipaxos\): select one, such as .*voted.json:raft`}},
		{[]string{"gate", "leader-crash"}, 2, []string{"consbench: leader-crash: a scenario needs --against, .*"}},
		{[]string{"compare", nine, "raft", "--warmup", "100ms"}, 0, []string{".* are identical.", "LOAD +closed loop 8 clients, 300ms per run", "RERUN .* --seed 9"}},
		{append([]string{"compare", nine, "raft", "--seed", "8"}, short...), 1, []string{"NOTES +No valid run of raft pairs with one of nine.json.*"}},
		{[]string{"compare", both, "raft"}, 2, []string{`consbench: .*both.json: contains several protocols \(raft, paxos\): select one, such as .*both.json:raft`}},
		{[]string{"compare", both + ":zab", "raft"}, 2, []string{`consbench: .*both.json: the file has no results for "zab", only for raft, paxos`}},
	} {
		var out bytes.Buffer
		if status := cmd.Main(protocols(), k.args, &out, &out); status != k.status {
			t.Errorf("%v: status %d, want %d:\n%s", k.args, status, k.status, &out)
			continue
		}
		text := strings.Join(strings.Fields(strings.ReplaceAll(out.String(), "\\\n", "")), " ") // wrapped text in one line
		for _, want := range k.want {
			if !regexp.MustCompile(`(?m)^`+want+`$`).MatchString(out.String()) && !regexp.MustCompile(strings.ReplaceAll(want, " +", " ")).MatchString(text) {
				t.Errorf("%v: no %s in\n%s", k.args, want, &out)
			}
		}
	}
}
