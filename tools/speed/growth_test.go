package main

import (
	"context"
	"errors"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/cmd"
)

func TestEveryVerbAndBackendHasAJob(t *testing.T) {
	for _, j := range growthJobs() {
		if j.command == "" {
			t.Errorf("%s has no row in growth_jobs.go", j.name)
		}
		if hasOwnLimit := j.cpuLimit != 0 || j.memoryLimit != 0; hasOwnLimit != (j.reason != "") {
			t.Errorf("%s must have both a limit and its reason, or neither", j.name)
		}
	}
	for verb, j := range faultJobs {
		schedule, err := fault.Parse(j.schedule(faultSeconds))
		if err != nil || !slices.ContainsFunc(schedule, func(f fault.Fault) bool { return f.Verb == verb }) {
			t.Errorf("the job of %v does not schedule it; the error is %v", verb, err)
		}
	}
}

func TestEveryCommandHasAJob(t *testing.T) {
	exempt := []string{
		"scenario", "machine", "explain", "metrics", "version", "certs", "deploy", "completion", // Their work has no size.
		"calibrate",           // It makes a fixed number of live runs, like those of the backends.
		"play", "load", "wal", // They are neither experiments nor exports.
	}
	var lines []string
	for _, j := range growthJobs() {
		lines = append(append(lines, j.command), j.servers...)
	}
	for _, c := range cmd.Command(builtin.Protocols(), io.Discard, io.Discard).Commands() {
		runsIt := func(line string) bool { return strings.HasPrefix(line, "consbench "+c.Name()+" ") }
		if c.IsAvailableCommand() && slices.Contains(exempt, c.Name()) == slices.ContainsFunc(lines, runsIt) {
			t.Errorf("the command %s must either have a row in growth_jobs.go or be exempt", c.Name())
		}
	}
}

func TestCheckGrowth(t *testing.T) {
	usual := cost{seconds: 0.5, start: 0.2, memory: 100e6, result: 1e6, page: 1e5}
	linear := cost{seconds: 3.2, start: 0.2, memory: 600e6, result: 10e6, page: 1e6}
	with := func(change func(*cost)) cost {
		changed := linear
		change(&changed)
		return changed
	}
	slow := with(func(c *cost) { c.seconds = 5 }) // With the start of the program, it would have grown only ten times.
	for name, c := range map[string]struct {
		job   job
		large []cost // of each attempt
		want  []string
	}{
		"linear":            {large: []cost{linear}},
		"slow":              {large: []cost{slow, slow}, want: []string{"CPU"}},
		"disturbed once":    {large: []cost{slow, linear}},
		"slow for a reason": {job: job{cpuLimit: 100, reason: "it must"}, large: []cost{slow}},
		"memory that the result does not need": {
			large: slices.Repeat([]cost{with(func(c *cost) { c.result = 2e6 })}, 2), want: []string{"memory"},
		},
		"large page": {large: slices.Repeat([]cost{with(func(c *cost) { c.page = 2e6 })}, 2), want: []string{"page"}},
	} {
		c.job.size = 1
		attempts := 0
		execute := func(_ context.Context, _ job, size int) (cost, error) {
			if size == 1 {
				return usual, nil
			}
			attempts++
			return c.large[(attempts-1)%len(c.large)], nil
		}
		g, err := measureGrowth(t.Context(), execute, c.job)
		if got := g.excesses(c.job); err != nil || !slices.Equal(got, c.want) || attempts != len(c.large) {
			t.Errorf("%s: %v grew too much after %d attempts, want %v; the error is %v", name, got, attempts, c.want, err)
		}
		if err := checkGrowth(t.Context(), io.Discard, execute, []job{c.job}); (err != nil) != (c.want != nil) {
			t.Errorf("%s: got the error %v", name, err)
		}
	}
}

func TestJobThatCannotRunFails(t *testing.T) {
	broken := func(context.Context, job, int) (cost, error) { return cost{}, errors.New("exit status 2") }
	if checkGrowth(t.Context(), io.Discard, broken, commandJobs) == nil {
		t.Error("got no error")
	}
}

func TestSelectGrowth(t *testing.T) {
	for text, want := range map[string]int{"": len(growthJobs()), "growth/fault": len(fault.Verbs()), "cpu": 0, "groups": 0} {
		if selected, err := selectWorkloads(text); len(selected.growth) != want || err != nil {
			t.Errorf("%q selects %d jobs with the error %v, want %d", text, len(selected.growth), err, want)
		}
	}
}
