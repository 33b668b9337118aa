package main

import (
	"strings"
	"testing"
)

func TestGateOfTwoFiles(t *testing.T) {
	t.Chdir(t.TempDir()) // There is no repository here.
	t.Setenv("GITHUB_ACTIONS", "")
	expect := func(status int, command string, want ...string) string {
		t.Helper()
		return expectOutput(t, status, words(command), want...)
	}
	const run = "run -d 100ms --warmup 20ms --quiet "
	expect(0, run+"-o old.json")
	expect(0, run+"-o same.json --seed 7")
	expect(0, run+"-o slow.json --delay 2ms --jitter 200us")
	expect(0, "gate old.json same.json -v", "same.json against old.json: saved simulations")
	expect(0, "gate slow.json old.json", "No simulated workload is worse")
	report := expect(99, "gate old.json slow.json -o gate.json", "The files differ in --delay (1ms and 2ms).", "WORSE")
	lacks(t, report, "--update")
	expect(0, "export --to junit gate.json", "<failure", `name="slow.json against old.json: `)
	expect(0, "report gate.json", "WORSE")
	lacks(t, expect(0, "compare old.json slow.json", "worse"), "may be chance")

	expect(0, run+"-o a.json --loss 0.1%")
	expect(0, run+"-o b.json --loss 0.1%")
	expect(4, "gate a.json b.json --inconclusive warn", "TO REPEAT consbench run ", "--repeat 10", "-o b.json")
	expect(0, "gate a.json b.json --threshold p50<=+10%", "too few runs to test the default thresholds")
	expect(4, "gate a.json b.json --threshold p50<=+10% --threshold default", "-o a.json", "-o b.json")
	expect(4, "gate a.json b.json --threshold default --format json", `"--threshold default"`)

	expect(0, run+"-o light.json --clients 8")
	expect(2, "gate old.json light.json", "have different loads: --clients (64 and 8)")
	expect(2, "gate old.json light.json --format junit", "<error message=\"nothing was compared, old.json and light.json have different")
	expect(2, "gate old.json missing.json --format junit", "<error message=\"nothing was compared, missing.json: no such file")
	expect(2, "gate old.json same.json --allow p50<=+9% --threshold p50<=+5%", "--threshold already replaces")
	expect(2, "gate old.json same.json --allow speed", "durability")
	expect(2, "gate --baseline old.json --allow durability", "only to two saved results")
	expect(2, "gate old.json missing.json --rate 1k/s --budget 1m --threshold q99<=+5%",
		"missing.json: no such file", "--rate: does not apply", "--budget: does not apply", `unknown metric "q99"`)
	expect(2, "gate old.json gate.json", "compares only results of consbench run")
	expect(2, "gate old.json same.json slow.json", `unexpected argument "slow.json"`)
	expect(2, "gate --baseline old.json --unlike-machines", "--unlike-machines: applies only to two saved results")
}

func TestGateNamesAWeakerGuarantee(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv("GITHUB_ACTIONS", "")
	const run = "run -d 400ms --warmup 20ms --rate 10k/s --storage disk --sync-latency 1ms --keys 100 --read-ratio 90% "
	runLine(t, 0, run+"--read-mode index -o old.json")
	for flag, guarantee := range map[string]string{
		"--read-mode index --fsync off": "durability", "--read-mode stale": "read_consistency",
	} {
		runLine(t, 0, run+flag+" -o new.json")
		runLine(t, 99, "gate old.json new.json", "The new result promises less", "--allow "+guarantee)
		runLine(t, 0, "gate old.json new.json --allow "+guarantee)
	}
}

func TestGateReproducesElections(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv("GITHUB_ACTIONS", "")
	expectOutput(t, 0, words("elections --nodes 3 --trials 40 --seed 9 --election-timeout 200ms-300ms,900ms-1s --quiet -o old.json"))
	report := expectOutput(t, 99, words("gate --baseline old.json --quiet --threshold election.first_commit<=500ms"), "REPRODUCE")
	report = strings.Join(strings.Fields(strings.ReplaceAll(report, "\\", "")), " ")
	_, figure, _ := strings.Cut(report, "In those trials, election.first_commit is ")
	figure, _, _ = strings.Cut(figure, ". ")
	_, command, _ := strings.Cut(report, "REPRODUCE consbench ")
	command, _, _ = strings.Cut(command, " 1 metric failed")
	if figure == "" || strings.Contains(command, "200ms-300ms") {
		t.Fatalf("want the figure and the command of the slower setting: %s", report)
	}
	expectOutput(t, 99, words(command), figure)
}

// Both gates end right after the statement, because there is no repository.
func TestGateStatesItsParts(t *testing.T) {
	t.Chdir(t.TempDir())
	expectOutput(t, 2, words("gate --against main -p raft --budget 40s"),
		"- simulate the standard suite with both, for raft", "- run cases of consbench check", "- compare both in pairs of live runs",
		"--budget (40s) limits only the live pairs.", "--deadline (not set) limits the whole gate.")
	text := expectOutput(t, 2, words("gate --against main -p raft --network sim --cases 0 --deadline 15m"),
		"--deadline (15m) limits the whole gate.")
	lacks(t, text, "live", "cases")
}
