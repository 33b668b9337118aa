package crosscheck

import (
	"bytes"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/testdir"
	"github.com/consbench/consbench/cmd"
)

// The commands are compared for one seed in commandsEvery, and for one in undecidedEvery of the
// seeds whose verdict is UNDECIDED.
const (
	commandsEvery  = 200
	undecidedEvery = 20
)

// outcome is how all commands must report a verdict.
type outcome struct {
	exit   int
	status string // in comparisons and sweeps
	export string // the status in exports
	gate   string
}

var outcomes = map[string]outcome{
	"CORRECT":   {0, "good", "correct", "pass"},
	"UNDECIDED": {1, "undecided", "undecided", "broken"},
	"INCORRECT": {3, "incorrect", "incorrect", "incorrect"},
	"":          {1, "failed", "failed", "broken"}, // the run had no result
}

// asProgram is the environment variable that makes the test binary act as consbench. Each command
// expects to have a process to itself.
const asProgram = "CROSSCHECK_AS_PROGRAM"

func TestMain(m *testing.M) {
	bench.KnowFloors("", result.Floors{}) // simulations do not need them, and measuring them takes time
	if os.Getenv(asProgram) != "" {
		os.Exit(cmd.Main(protocols, os.Args[1:], os.Stdout, os.Stderr))
	}
	testdir.Tests{M: m}.Run()
}

// session runs commands on the flags of one configuration.
type session struct {
	*checker
	dir     string
	flags   []string
	verdict string // a key of outcomes
	want    outcome
}

// checkCommands checks that run, compare, sweep, gate and export agree with the recorded run on the
// verdict, the exit status and the figures.
func (c *checker) checkCommands(t *testing.T, flags []string) {
	s := &session{checker: c, dir: t.TempDir(), flags: flags}
	defer os.RemoveAll(s.dir) // a long test would otherwise keep thousands of files
	if c.recording != nil {
		s.verdict = c.run.Verdict.Word()
	}
	s.want = outcomes[s.verdict]
	s.checkCompare()
	s.checkSweep()
	var file result.File
	if s.saved(&file, "run", arguments(flags)...) {
		s.sameFigures("run", file.Runs[0].Verdict.Word() == s.verdict, func(metric string) (float64, bool) { return values.OfRun(&file.Runs[0], metric) })
		s.checkExports()
		s.checkGate(&file)
	}
}

func (s *session) path(command string) string { return filepath.Join(s.dir, command+".json") }

// isSetting reports whether an environment entry would change what a command does or where it writes.
func isSetting(entry string) bool {
	return strings.HasPrefix(entry, "CONSBENCH_") || strings.HasPrefix(entry, "GITHUB_")
}

// runProgram runs a command and returns its exit status and its output.
func runProgram(args ...string) (exit int, output, messages string) {
	var stdout, stderr bytes.Buffer
	process := exec.Command(os.Args[0], args...)
	process.Env = append(slices.DeleteFunc(os.Environ(), isSetting), asProgram+"=1")
	process.Stdout, process.Stderr = &stdout, &stderr
	if err := process.Run(); process.ProcessState == nil {
		panic(err)
	}
	return process.ProcessState.ExitCode(), stdout.String(), stderr.String()
}

func (s *session) checkExit(command string, got, want int, messages string) {
	if got != want {
		s.errorf("%s exits with %d, want %d for the verdict %q: %s", command, got, want, s.verdict, strings.TrimSpace(messages))
	}
}

// execute runs a command, checks its exit status and returns its output.
func (s *session) execute(exit int, args ...string) (output, messages string) {
	got, output, messages := runProgram(args...)
	s.checkExit(args[0], got, exit, messages)
	return output, messages
}

// saved runs a command and decodes the file that it saves. It returns false if there is no file.
func (s *session) saved(into any, command string, args ...string) bool {
	report, messages := s.execute(s.want.exit, slices.Concat([]string{command, "--quiet", "--output", s.path(command)}, args)...)
	s.checkWords("the output of "+command, report+messages)
	return s.load(into, command)
}

// load decodes the file that a command has saved. It returns false if there is no file.
func (s *session) load(into any, command string) bool {
	data, err := os.ReadFile(s.path(command))
	if err == nil {
		err = json.Unmarshal(data, into)
	}
	if err != nil && s.recording != nil {
		s.errorf("%s saved no result: %v", command, err)
	}
	return err == nil
}

// checkWords checks that a text for people names a bad verdict if and only if the run has it.
func (s *session) checkWords(what, text string) {
	for _, word := range []string{"INCORRECT", "UNDECIDED"} {
		if has := strings.Contains(text, word); has != (word == s.verdict) {
			s.errorf("%s contains %s: %v, but the verdict is %q:\n%s", what, word, has, s.verdict, text)
		}
	}
}

// sameFigures checks that a command has the verdict and the figures of the recorded run.
func (s *session) sameFigures(command string, sameVerdict bool, read func(metric string) (float64, bool)) {
	if !sameVerdict {
		s.errorf("%s has another verdict than %s", command, s.verdict)
	}
	if s.verdict != "CORRECT" {
		return
	}
	for _, metric := range []string{"throughput", "goodput", "offered", "acknowledged", "response.p50", "response.max", "unavailable", "needless_elections", "commit.max", "execution.max", "fast_path"} {
		want, wantKnown := values.OfRun(s.run, metric)
		if got, known := read(metric); known != wantKnown || known && got != want {
			s.errorf("%s has %s = %v (known: %v), want %v (known: %v)", command, metric, got, known, want, wantKnown)
		}
	}
}

func (s *session) checkSample(command string, sample result.Sample) {
	s.sameFigures(command+" ("+sample.Status+")", sample.Status == s.want.status, func(metric string) (float64, bool) {
		v, known := sample.Values[metric]
		return v, known
	})
}

// without returns the flags as arguments, except for one, and the value of that one.
func (s *session) without(name string) (args []string, value string) {
	var others []string
	for i := 0; i < len(s.flags); i += 2 {
		if s.flags[i] == name {
			value = s.flags[i+1]
		} else {
			others = append(others, s.flags[i:i+2]...)
		}
	}
	return arguments(others), value
}

// checkCompare compares the protocol with itself. The first run of each side is the recorded run.
// Even with --pairs=1, compare adds seeds until it has enough failovers. Its exit status and its
// report cover those runs too, so they must say UNDECIDED if one of them is.
func (s *session) checkCompare() {
	args, protocol := s.without("protocol")
	exit, report, messages := runProgram(slices.Concat([]string{"compare", protocol, protocol, "--pairs=1", "--quiet", "--output", s.path("compare")}, args)...)
	all := *s // with the verdict of all seeds
	undecided := func(sample result.Sample) bool { return sample.Status == outcomes["UNDECIDED"].status }
	var file result.Comparison
	if s.load(&file, "compare") {
		for _, side := range file.Sides {
			s.checkSample("compare", side.Samples[0])
			if s.verdict == "CORRECT" && slices.ContainsFunc(side.Samples[1:], undecided) {
				all.verdict = "UNDECIDED"
			}
		}
	}
	all.checkExit("compare", exit, outcomes[all.verdict].exit, messages)
	all.checkWords("the output of compare", report+messages)
}

func (s *session) checkSweep() {
	args, size := s.without("size")
	var file result.Sweep
	if s.saved(&file, "sweep", append(args, "--over=size="+size)...) {
		s.checkSample("sweep", file.Curves[0].Points[0].Samples[0].Sample)
	}
}

// checkGate gates the run against itself. The baseline claims that the run was once correct,
// because the gate accepts no other baseline.
func (s *session) checkGate(baseline *result.File) {
	v := &baseline.Runs[0].Verdict
	v.Correct, v.At = true, nil
	for i := range v.Checks {
		v.Checks[i].OK, v.Checks[i].Undecided = true, false
	}
	baseline.Runs[0].PerCommit.Allocs = 1e9 // a short run has too few commands to average out the set-up
	data, err := json.Marshal(baseline)
	if err == nil {
		err = os.WriteFile(s.path("baseline"), data, 0o600)
	}
	if err != nil {
		panic(err)
	}
	if r := &baseline.Runs[0]; r.Totals.Commits == 0 && (r.Reads == nil || r.Reads.Acknowledged == 0) { // such a baseline is a usage error
		s.execute(2, "gate", "--baseline", s.path("baseline"))
		return
	}
	var file result.Gate
	if s.run.Stuck() { // Its baseline was not, so this is a regression.
		s.execute(99, "gate", "--quiet", "--output", s.path("gate"), "--baseline", s.path("baseline"))
		if s.load(&file, "gate") && (file.Verdict != result.GateFail || file.Rows[0].Metric != result.Progress) {
			s.errorf("gate has the verdict %s and the rows %v for a run that is stuck", file.Verdict, file.Rows)
		}
		return
	}
	if s.saved(&file, "gate", "--baseline", s.path("baseline")) && (file.Verdict != s.want.gate || file.Exit != s.want.exit) {
		s.errorf("gate has the verdict %s and status %d for a run that is %s", file.Verdict, file.Exit, s.verdict)
	}
}

// checkExports exports the file of run in every format.
func (s *session) checkExports() {
	export := func(format string) string {
		output, _ := s.execute(0, "export", "--to", format, s.path("run"))
		return output
	}
	correct := s.verdict == "CORRECT"

	rows, err := csv.NewReader(strings.NewReader(export("csv"))).ReadAll()
	if err != nil || len(rows) < 2 {
		panic(fmt.Sprintf("the CSV export has %d rows: %v", len(rows), err))
	}
	if got := rows[1][slices.Index(rows[0], "status")]; got != s.want.export {
		s.errorf("the CSV export has the status %s for a run that is %s", got, s.verdict)
	}

	exported, sameStatus := map[string]float64{}, true
	for line := range strings.Lines(export("jsonl")) {
		var row struct {
			Status, Metric string
			Value          *float64
		}
		if err := json.Unmarshal([]byte(line), &row); err != nil {
			panic(err)
		}
		if sameStatus = sameStatus && row.Status == s.want.export; row.Value != nil {
			exported[row.Metric] = *row.Value
		}
	}
	s.sameFigures("the JSONL export", sameStatus, func(metric string) (float64, bool) {
		v, known := exported[metric]
		return v, known
	})

	junit := export("junit")
	failure, problem := strings.Contains(junit, "<failure"), strings.Contains(junit, "<error")
	if failure != (s.verdict == "INCORRECT") || !failure && problem == correct {
		s.errorf("the JUnit export has a failure: %v, and an error: %v, for a run that is %s", failure, problem, s.verdict)
	}
	s.checkWords("the Markdown export", export("markdown"))
	if has := strings.Contains(export("gobench"), "\nBenchmark"); has && !correct || !has && correct && s.run.Commands.Acknowledged > 0 {
		s.errorf("the gobench export has a benchmark: %v, for a run that is %s", has, s.verdict)
	}
	if has := strings.Contains(export("hlog"), "\nTag="); has && !correct || !has && correct && s.run.Commands.Acknowledged > 0 {
		s.errorf("the hlog export has a histogram: %v, for a run that is %s", has, s.verdict)
	}
}
