package main

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// gitLabJob is the subset of a GitLab CI job that the trial can run. As in a [workflow], any other key is an error.
type gitLabJob struct {
	Extends      string
	Needs        []string
	Variables    map[string]string
	BeforeScript []string `yaml:"before_script"`
	Script       []string
	AfterScript  []string `yaml:"after_script"`
	AllowFailure struct {
		ExitCode int `yaml:"exit_codes"`
	} `yaml:"allow_failure"`

	Image, Stage, Rules, Cache, Artifacts any
}

// pipeline holds the jobs of a GitLab CI file by name.
type pipeline map[string]gitLabJob

// resolve returns a job with the keys that it inherits. As in GitLab, variables are merged and lists are replaced.
func (p pipeline) resolve(name string) gitLabJob {
	j := p[name]
	if j.Extends == "" {
		return j
	}
	base := p.resolve(j.Extends)
	variables := map[string]string{}
	maps.Copy(variables, base.Variables)
	maps.Copy(variables, j.Variables)
	inherit := func(own, inherited []string) []string {
		if own == nil {
			return inherited
		}
		return own
	}
	j.Variables = variables
	j.Needs = inherit(j.Needs, base.Needs)
	j.BeforeScript = inherit(j.BeforeScript, base.BeforeScript)
	j.Script = inherit(j.Script, base.Script)
	j.AfterScript = inherit(j.AfterScript, base.AfterScript)
	j.AllowFailure = cmp.Or(j.AllowFailure, base.AllowFailure)
	return j
}

// mainStep returns before_script and script, which GitLab runs in one shell.
func (j gitLabJob) mainStep() step {
	commands := slices.Concat(j.BeforeScript, j.Script)
	commands = slices.DeleteFunc(commands, installsPackage)
	return step{Run: strings.Join(commands, "\n"), Env: j.Variables}
}

// readGitLabJobs returns the jobs that run a gate, sorted by name. The jobs that they need become their first steps.
func readGitLabJobs(path string) ([]*job, error) {
	var p pipeline
	if err := decodeFile(path, &p); err != nil {
		return nil, err
	}
	var jobs []*job
	for _, name := range slices.Sorted(maps.Keys(p)) {
		source := p.resolve(name)
		isHidden := strings.HasPrefix(name, ".")
		if isHidden || !source.mainStep().isGate() {
			continue
		}
		j := &job{
			name:    strings.TrimPrefix(name, "consbench-"),
			depth:   cmp.Or(source.Variables["GIT_DEPTH"], "20"), // the default of a new project
			gitLab:  true,
			warning: source.AllowFailure.ExitCode,
		}
		for _, needed := range source.Needs {
			if _, exists := p[needed]; !exists {
				return nil, fmt.Errorf("%s: job %s needs %s, which does not exist", path, name, needed)
			}
			j.Steps = append(j.Steps, p.resolve(needed).mainStep())
		}
		after := step{If: "always()", Run: strings.Join(source.AfterScript, "\n"), Env: source.Variables}
		j.Steps = append(j.Steps, source.mainStep(), after)
		jobs = append(jobs, j)
	}
	return jobs, nil
}
