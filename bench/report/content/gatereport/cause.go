package gatereport

import (
	"fmt"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// reproduction returns the blocks that lead from a failure to its cause, if the gate has one.
func (g *report) reproduction() []doc.Block {
	r, harm := g.Reproduction, g.found.Harm
	// Later checks, such as live runs, may have found a greater harm, which the command would not show.
	if r == nil || harm == nil || harm.Row.Metric != r.Row.Metric || harm.Row.Layer != r.Row.Layer {
		return nil
	}
	line := command("Reproduce", r.Command, "run", "elections")
	if line == nil {
		return nil
	}
	text, condition := "This command repeats one of the seeds", " With that seed, "
	if r.Row.Elections {
		text, condition = "This command repeats the election trials", " In those trials, "
	}
	text += g.place(&r.Row) + "."
	before, now := Values(&r.Row)
	if r.Row.New != nil {
		text += condition + r.Row.Metric + " is " + now
		if r.Row.Old != nil && before != now {
			text += " instead of " + before
		}
		text += "."
	}
	return []doc.Block{doc.Verbose.Of(doc.Text(sharedConditions(g.Conditions))), doc.Text(text), line}
}

// sharedConditions says what the failing workloads have in common, and how usual that is.
func sharedConditions(c *result.GateConditions) string {
	if c == nil {
		return ""
	}
	subject := fmt.Sprintf("The %d workloads in which this kind of regression of %s was confirmed", c.Failing, c.Protocol)
	if len(c.Shared) == 0 {
		return subject + " share no condition that sets them apart."
	}
	return fmt.Sprintf("%s all have %s. In all, %d of %d workloads do.",
		subject, doc.And(lists.Map(c.Shared, doc.Keep)), c.Matching, c.Workloads)
}

// maxScenarios is the most changed scenarios that a report describes. A changed default affects all of them alike.
const maxScenarios = 3

// changedScenarios returns a paragraph for each scenario that differs from its baseline.
func changedScenarios(g *result.Gate) []string {
	if len(g.Scenarios) <= maxScenarios {
		return lists.Map(g.Scenarios, changedScenario)
	}
	others := lists.Map(g.Scenarios[maxScenarios:], func(s result.GateScenario) string { return s.Scenario })
	return append(lists.Map(g.Scenarios[:maxScenarios], changedScenario),
		"These scenarios also differ from their baselines: "+doc.And(others)+".")
}

func changedScenario(s result.GateScenario) string {
	if s.Unusable {
		return "The scenario " + s.Scenario + " is missing or no longer valid. The gate used the settings in " + s.Baseline + "."
	}
	changes := lists.Map(s.Settings, func(d result.GateDefault) string {
		return d.Setting + " went from " + d.Old + " to " + d.New
	})
	if s.Inputs {
		changes = append(changes, "its topology or cost model has other values")
	}
	for _, limit := range s.Added {
		changes = append(changes, "it now expects "+limit)
	}
	for _, limit := range s.Removed {
		changes = append(changes, "it no longer expects "+limit)
	}
	text := "The scenario " + s.Scenario + " has changed: " + doc.And(changes) + "."
	if s.Followed {
		return text
	}
	return text + " The gate ignored this, and used the settings in " + s.Baseline + ". For a baseline that follows its scenario, run " +
		doc.Keep(config.Program()+" gate --save DIR "+config.Quote(s.Scenario)) + "."
}
