package main

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"
)

const (
	// template is the workflow whose commands the trial runs by default, relative to the root of the repository.
	template = "docs/ci/github.yml"
	// budgetVariable holds the time budget of the live job.
	budgetVariable = "GATE_BUDGET"
	// protocolsVariable names the protocols to check. The trial overrides only these two variables.
	protocolsVariable = "GATE_PROTOCOLS"
	// unlessPush is the only condition that a job may have. It holds for a pull request.
	unlessPush = "github.event_name != 'push'"
)

// emptyExpression matches the expressions that are empty for a pull request in a repository without secrets.
var emptyExpression = regexp.MustCompile(`\$\{\{ (secrets|github\.event\.merge_group)\.\w+ }}`)

// workflow is the subset of a GitHub Actions workflow that the trial can run. Any other key is an
// error, because ignoring one such as continue-on-error could change the outcome of a job.
type workflow struct {
	Name        string
	On          any
	Permissions any
	Env         map[string]string
	Jobs        map[string]*job
}

type job struct {
	If      string
	RunsOn  string `yaml:"runs-on"`
	Timeout int    `yaml:"timeout-minutes"`
	Env     map[string]string
	Steps   []step

	name  string
	depth string // the number of commits that the job checks out; "0" means all
	busy  int    // the number of busy processes that compete with the job's gates

	gitLab  bool // the job is from a GitLab CI file
	warning int  // if set, the exit status that GitLab shows as a warning instead of a failure
}

// ownJob returns the job of a change that names its own gate command.
func ownJob(c *change) *job {
	return &job{name: "its own command", depth: "2", busy: c.busy, Steps: []step{
		{Run: `go build -trimpath -o "$RUNNER_TEMP/consbench" ./cmd/consbench`},
		{Run: `"$RUNNER_TEMP/consbench" gate ` + c.gate + ` -o gate.json`},
	}}
}

type step struct {
	Name, If, Uses, Run string
	With, Env           map[string]string
}

// readJobs returns the jobs of the template at path, sorted by name. Only steps that run commands
// remain, and the Env of each step includes the variables of its job and of the workflow.
func readJobs(path string) ([]*job, error) {
	read := readGitHubJobs
	if filepath.Base(path) == "gitlab.yml" {
		read = readGitLabJobs
	}
	jobs, err := read(path)
	if err != nil {
		return nil, err
	}
	hasBudget := func(s step) bool { return s.isGate() && strings.Contains(s.Run, "$"+budgetVariable) }
	if !slices.ContainsFunc(jobs, func(j *job) bool { return slices.ContainsFunc(j.Steps, hasBudget) }) {
		return nil, fmt.Errorf("%s: no job takes the budget of the gate from $%s", path, budgetVariable)
	}
	return jobs, nil
}

// decodeFile reads a YAML file into out, and rejects the keys that out does not have.
func decodeFile(path string, out any) error {
	text, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	decoder := yaml.NewDecoder(bytes.NewReader(text))
	decoder.KnownFields(true)
	if err := decoder.Decode(out); err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	return nil
}

func readGitHubJobs(path string) ([]*job, error) {
	var w workflow
	if err := decodeFile(path, &w); err != nil {
		return nil, err
	}
	var jobs []*job
	for _, name := range slices.Sorted(maps.Keys(w.Jobs)) {
		j := w.Jobs[name]
		j.name = name
		if err := j.prepare(w.Env); err != nil {
			return nil, fmt.Errorf("%s: job %s: %w", path, name, err)
		}
		jobs = append(jobs, j)
	}
	return jobs, nil
}

// installsPackage reports whether a command is left out, because the trial does not install packages on this machine.
func installsPackage(command string) bool {
	return strings.Contains(command, "apt-get") && !gateCommand.MatchString(command)
}

// prepare removes the steps that set up a GitHub runner or upload files, and checks the others.
func (j *job) prepare(global map[string]string) error {
	if j.If != "" && j.If != unlessPush {
		return fmt.Errorf("the trial cannot evaluate the condition %s", j.If)
	}
	var commands []step
	for _, s := range j.Steps {
		action, _, _ := strings.Cut(s.Uses, "@")
		switch {
		case action == "actions/checkout":
			j.depth = cmp.Or(s.With["fetch-depth"], "1")
		case action == "actions/setup-go", action == "actions/cache", action == "actions/upload-artifact":
		case action != "":
			return fmt.Errorf("the trial cannot run the action %s", s.Uses)
		case installsPackage(s.Run):
		case s.If != "" && s.If != "always()":
			return fmt.Errorf("the trial cannot evaluate the condition %s", s.If)
		case strings.Contains(s.Run, "${{"):
			return fmt.Errorf("the trial cannot evaluate the expression in %q", s.Run)
		default:
			env := map[string]string{}
			for _, level := range []map[string]string{global, j.Env, s.Env} {
				for name, value := range level {
					env[name] = emptyExpression.ReplaceAllString(value, "")
				}
			}
			s.Env = env
			commands = append(commands, s)
		}
	}
	j.Steps = commands
	if j.depth == "" || !slices.ContainsFunc(commands, step.isGate) {
		return errors.New("it needs a checkout and a step that runs consbench gate with -o FILE")
	}
	return nil
}

// gateCommand matches a call of consbench gate, and captures the name of its result file.
var gateCommand = regexp.MustCompile(`consbench"? gate .* -o (\S+)`)

// resultFile returns the file in which the step's gate stores its verdict, or "" if the step runs no gate.
func (s step) resultFile() string {
	if found := gateCommand.FindStringSubmatch(s.Run); found != nil {
		return found[1]
	}
	return ""
}

func (s step) isGate() bool { return s.resultFile() != "" }
