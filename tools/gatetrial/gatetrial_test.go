package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
)

const (
	root               = "../.."
	execTemplate       = "docs/ci/exec/github.yml"
	execGitLabTemplate = "docs/ci/exec/gitlab.yml"
)

func write(t *testing.T, path, text string) string {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	return path
}

func read(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// TestChangesCompile checks that every pair still matches, and that the edited packages compile.
func TestChangesCompile(t *testing.T) {
	repository, err := filepath.Abs(root)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range changes {
		t.Run(c.name, func(t *testing.T) {
			files, err := c.edit(root)
			if err != nil || len(files) == 0 {
				t.Fatalf("%d files edited: %v", len(files), err)
			}
			dir, replace := t.TempDir(), map[string]string{}
			var packages []string
			for name, text := range files {
				if strings.HasSuffix(name, ".go") {
					replace[filepath.Join(repository, name)] = write(t, filepath.Join(dir, name), text)
					packages = append(packages, "./"+filepath.Dir(name))
				}
			}
			if len(packages) == 0 {
				return
			}
			overlay, _ := json.Marshal(map[string]any{"Replace": replace})
			build := exec.Command("go", append([]string{"build", "-overlay", write(t, filepath.Join(dir, "overlay.json"), string(overlay))}, packages...)...)
			build.Dir = repository
			if out, err := build.CombinedOutput(); err != nil {
				t.Errorf("%v\n%s", err, out)
			}
		})
	}
}

// TestCoverage checks that the changes are spread as docs/contributing/trials.md says.
func TestCoverage(t *testing.T) {
	count := func(match func(change) bool) int {
		return len(slices.DeleteFunc(slices.Clone(changes), func(c change) bool { return !match(c) }))
	}
	for _, area := range []string{"Raft", "Multi-Paxos", "Paxos", "Mencius", "EPaxos", "log", "transport", "client", "defaults"} {
		if count(func(c change) bool { return c.harmful() && c.area == area }) == 0 {
			t.Errorf("no harmful change in the area %s", area)
		}
	}
	for _, k := range harmfulKinds {
		if count(func(c change) bool { return c.kind == k }) == 0 {
			t.Errorf("no change of the kind %s", k)
		}
	}
	for _, c := range changes {
		if count(func(other change) bool { return other.name == c.name }) > 1 {
			t.Errorf("several changes are named %s", c.name)
		}
	}
	harmful := count(func(c change) bool { return c.harmful() })
	compiled := count(func(c change) bool { return !c.harmful() && c.kind != noCode })
	if harmless := len(changes) - harmful; harmful < 12 || harmless < 6 || compiled < 3 {
		t.Errorf("%d harmful and %d harmless changes, of which %d change the program; want at least 12, 6 and 3", harmful, harmless, compiled)
	}
}

// TestTemplatesAgree checks that the other templates run the same gate commands as the one that the
// trial runs. They may differ only in how they name the revision and the result file.
func TestTemplatesAgree(t *testing.T) {
	checkTemplatesAgree(t, template, 3)
	checkTemplatesAgree(t, execTemplate, 2)
}

func checkTemplatesAgree(t *testing.T, template string, files int) {
	gate := regexp.MustCompile(`consbench"? (gate --[^#'\n]*)`)
	specific := regexp.MustCompile(` -o \S+|( --against| --deadline) (?:"[^"]*"|\S+)`)
	commands := func(text string) (all []string) {
		for _, found := range gate.FindAllStringSubmatch(text, -1) {
			all = append(all, strings.TrimSpace(specific.ReplaceAllString(found[1], "$1")))
		}
		return all
	}
	jobs, err := readJobs(filepath.Join(root, template))
	if err != nil {
		t.Fatal(err)
	}
	var want []string
	for _, j := range jobs {
		for _, s := range j.Steps {
			want = append(want, commands(s.Run)...)
		}
	}
	if len(want) < len(jobs) {
		t.Fatalf("found the commands %q in %d jobs", want, len(jobs))
	}
	paths, _ := filepath.Glob(filepath.Join(root, filepath.Dir(template), "*"))
	paths = slices.DeleteFunc(paths, func(path string) bool { return path == filepath.Join(root, filepath.Dir(execTemplate)) })
	if len(paths) < files {
		t.Fatalf("found only the templates %q", paths)
	}
	comment := regexp.MustCompile(`(?m)^\s*(#|//).*`)
	for _, path := range paths {
		if got := commands(comment.ReplaceAllString(read(t, path), "")); !slices.Equal(got, want) {
			t.Errorf("%s runs %q, want %q", path, got, want)
		}
	}
}

// TestTemplatesKeepResults checks that all templates upload the result with its evidence, and excuse noisy live runs.
func TestTemplatesKeepResults(t *testing.T) {
	upload := regexp.MustCompile(`(path: |paths: \[|artifacts: ')gate\.\*`)
	for _, name := range strings.Fields("github.yml gitlab.yml Jenkinsfile exec/github.yml exec/gitlab.yml") {
		text := read(t, filepath.Join(root, "docs/ci", name))
		if !upload.MatchString(text) {
			t.Errorf("%s does not upload gate.*", name)
		}
		for _, found := range gateCommand.FindAllStringSubmatch(text, -1) {
			command, file := found[0], found[1]
			isLive, excusesNoise := strings.Contains(command, "--against"), strings.Contains(command, "--inconclusive warn")
			if !strings.HasPrefix(file, "gate.") || isLive != excusesNoise {
				t.Errorf("%s runs %s", name, command)
			}
		}
	}
}

// fakeWorkflow runs a fake gate in two jobs. The file consbench stands for the program under test.
const fakeWorkflow = `
env:
  GATE_BUDGET: 10m
jobs:
  exact:
    steps:
      - uses: actions/checkout@v7
      - run: bash -n consbench
      - run: bash consbench gate exact -o exact.json
  live:
    env:
      JOB: live
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 2
      - run: test "$(git rev-parse HEAD^1^{tree})" = "$(git -C ../origin rev-parse main^{tree})"
      - run: test "$GATE_BUDGET" != 10m && bash consbench gate "$JOB" -o live.json
      - name: Disk
        run: test "$GATE_BUDGET" != 7s && bash consbench gate disk --storage disk -o disk.json
`

const fakeProgram = `
shift; file=${!#}
finish() { echo "{\"verdict\": \"$1\"}" >$file; printf 'It was\n  slow.\nMore.\n\nDetails.\n'; exit $2; }
true
finish pass 0
`

func TestTrial(t *testing.T) {
	const noTime = `'inconclusive", "unmeasured_protocols": ["raft"], "why": "budget' 4`
	const failLive = `[ $1 = exact ] || finish fail 99`
	for _, c := range []struct {
		name, main, edit string
		kind             kind
		budget           time.Duration // 0 means 7s
		row, err         string
	}{
		{name: "caught first", kind: sync, edit: "finish fail 99", row: "| caught by exact | It was slow. |"},
		{name: "caught second", kind: sync, edit: failLive, row: "| caught by live | It was slow. |"},
		{name: "caught by a second gate", kind: sync, edit: "[ $1 != disk ] || finish fail 99", row: "| caught by live (Disk) |"},
		{name: "missed", kind: sync, edit: ":", row: "| MISSED |  |", err: "unexpected results for c"},
		{name: "inconclusive is missed", kind: sync, edit: "finish inconclusive 0", row: "| MISSED |", err: "unexpected"},
		{name: "error is not caught", kind: sync, edit: "finish broken 1", row: "| ERROR in exact: exit 1 |", err: "unexpected"},
		{name: "99 without a verdict", kind: sync, edit: "exit 99", row: "| ERROR in exact: exit 99 |", err: "unexpected"},
		{name: "build error", kind: sync, edit: "fi", err: "c: job exact: bash -n consbench"},
		{name: "passed", kind: noCode, edit: ":", row: "| passed |"},
		{name: "warning", kind: noCode, edit: "[ $1 = exact ] || finish inconclusive 0", row: "| exit 0, inconclusive in live |"},
		{name: "no time", kind: noCode, budget: 9 * time.Minute, edit: `[ $1 != live ] || finish ` + noTime, row: "| NOT MEASURED in live (budget 11m15s) |", err: "unexpected"},
		{name: "more time", kind: sync, edit: `[ $1 = exact ] || { [ $GATE_BUDGET = 9s ] && finish fail 99 || finish ` + noTime + `; }`, row: "| caught by live (budget 9s) |"},
		{name: "false alarm", kind: noCode, edit: failLive, row: "| FALSE ALARM in live |", err: "unexpected"},
		{name: "main fails", kind: sync, main: "exit 99\n", edit: ":", err: "does not pass the unchanged working tree"},
	} {
		t.Run(c.name, func(t *testing.T) {
			dir := t.TempDir()
			write(t, filepath.Join(dir, template), fakeWorkflow)
			write(t, filepath.Join(dir, "consbench"), c.main+fakeProgram)
			if err := git(t.Context(), dir, "init"); err != nil {
				t.Fatal(err)
			}
			o := options{root: dir, template: template, budget: cmp.Or(c.budget, 7*time.Second), changes: []change{{name: "c", kind: c.kind, pairs: "@@ consbench\n-true\n+" + c.edit}}}
			var out, log bytes.Buffer
			err := o.run(t.Context(), &out, &log)
			if (err == nil) != (c.err == "") || err != nil && !strings.Contains(err.Error(), c.err) {
				t.Errorf("got error %v, want %q\n%s", err, c.err, &log)
			}
			if !strings.Contains(out.String(), c.row) {
				t.Errorf("the table lacks %q:\n%s", c.row, &out)
			}
		})
	}
}

// TestGitLabTemplate runs the jobs of the template for other languages with a fake consbench in their cache.
func TestGitLabTemplate(t *testing.T) {
	jobs, err := readJobs(filepath.Join(root, execGitLabTemplate))
	if err != nil {
		t.Fatal(err)
	}
	const fake = `#!/bin/bash
file=${!#}
finish() { echo "{\"verdict\": \"$1\"}" >$file; exit $2; }
[ $1 = gate ] || { cp gate.json $file; exit; }
[ $2 = --against ] || finish pass 0
[ $3 = $(git rev-parse HEAD^1) ] || exit 2
`
	for ending, want := range map[string]string{
		"finish pass 0":         "passed",
		"finish inconclusive 0": "exit 0, inconclusive in live",
		"finish fail 99":        "FALSE ALARM in live",
		"finish inconclusive 4": "ERROR in live: exit 4",
	} {
		s, err := newScratch(t.Context(), filepath.Join(root, "examples/python"), t.TempDir())
		if err != nil {
			t.Fatal(err)
		}
		s.cached = filepath.Join(t.TempDir(), "consbench")
		if err := os.WriteFile(s.cached, []byte(fake+ending), 0o755); err != nil {
			t.Fatal(err)
		}
		o, err := try(t.Context(), s, jobs, change{kind: noCode}, time.Minute)
		if err != nil {
			t.Fatal(err)
		}
		if got, _ := o.result(false); got != want {
			t.Errorf("%s: got %q, want %q\n%s", ending, got, want, o.last().messages)
		}
		if exported := read(t, filepath.Join(s.workspace, "gate.xml")); !strings.Contains(exported, o.last().verdict) {
			t.Errorf("%s: the job exported %q", ending, exported)
		}
	}
}

// TestOwnCommand checks what is expected of a change that has a gate command of its own.
func TestOwnCommand(t *testing.T) {
	c := change{kind: cpuTime, gate: "--against HEAD~1", noLiveRuns: true, fails: []string{"raft/3/sim", "epaxos/3/sim"}}
	if steps := ownJob(&c).Steps; !steps[len(steps)-1].isGate() {
		t.Errorf("the job does not end with a gate: %v", steps)
	}
	noTime := gateResult{status: exitInconclusive, verdict: "inconclusive", unmeasured: []string{"raft"}}
	excused := noTime
	excused.status = 0
	for name, test := range map[string]struct {
		gate           gateResult
		valgrind, want bool
	}{
		"all runs failed":             {gateResult{status: exitFailed, verdict: "fail", failed: c.fails}, true, true},
		"a protocol was left out":     {gateResult{status: exitFailed, verdict: "fail", failed: c.fails[:1]}, true, false},
		"no time and no valgrind":     {noTime, false, true},
		"valgrind should have helped": {noTime, true, false},
		"no time was excused":         {excused, false, false},
	} {
		o := outcome{change: c, gates: []gateResult{test.gate}}
		if text, expected := o.result(test.valgrind); expected != test.want {
			t.Errorf("%s: %q is expected: %t, want %t", name, text, expected, test.want)
		}
	}
}

func TestUnsupportedWorkflows(t *testing.T) {
	for _, c := range []struct{ old, new, err string }{
		{"run: bash -n consbench", "run: a\n        continue-on-error: true", "continue-on-error"},
		{"run: bash -n consbench", "uses: other/action@v1", "cannot run the action other/action@v1"},
		{"run: bash -n consbench", "run: a\n        if: failure()", "cannot evaluate the condition"},
		{"  live:", "  live:\n    if: failure()", "cannot evaluate the condition"},
		{"bash -n consbench", "a ${{ b }}", "cannot evaluate the expression"},
		{" -o exact.json", "", "runs consbench gate with -o FILE"},
		{"$GATE_BUDGET", "10m", "no job takes the budget"},
	} {
		path := write(t, filepath.Join(t.TempDir(), "w.yml"), strings.ReplaceAll(fakeWorkflow, c.old, c.new))
		if _, err := readJobs(path); err == nil || !strings.Contains(err.Error(), c.err) {
			t.Errorf("%s: got error %v, want %q", c.new, err, c.err)
		}
	}
}

func TestChoose(t *testing.T) {
	short, _ := choose(changes, nil, true)
	if len(short) >= len(changes) || !slices.ContainsFunc(short, func(c change) bool { return c.harmful() }) ||
		!slices.ContainsFunc(short, func(c change) bool { return !c.harmful() }) {
		t.Errorf("the short trial needs a few harmful and harmless changes, but has %v", short)
	}
	if got, err := choose(changes, []string{"comment"}, false); err != nil || len(got) != 1 || got[0].name != "comment" {
		t.Errorf("got %v, %v; want the change named comment", got, err)
	}
	if _, err := choose(changes, []string{"typo"}, false); err == nil {
		t.Error("an unknown name was accepted")
	}
}
