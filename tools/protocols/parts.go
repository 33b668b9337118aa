package main

import (
	"errors"
	"fmt"
	"regexp"

	"github.com/consbench/consbench/bench/support/atomicfile"
	"github.com/consbench/consbench/bench/support/lists"
)

// simulated is the make target that regenerates all simulated figures. The other targets make live runs.
const simulated = "figures"

// part is a generated page, or a generated section of a page.
type part struct {
	target  string // the make target that regenerates it
	name    string // what ONLY selects
	page    string
	whole   bool              // the text replaces the whole page
	measure func(*lab) string // returns the Markdown, and writes the plots
}

var parts = []part{
	{target: simulated, name: "protocols", page: "results/protocols.md", whole: true, measure: protocolsPage},
	{target: simulated, name: "packets", page: "results/packets.md", measure: packetAccuracy},
	{target: simulated, name: "disk", page: diskPage, measure: diskTail},
	{target: simulated, name: "groups", page: groupsPage, measure: groupRecovery.measure},
	{target: "disk", name: "live", page: diskPage, measure: diskAgainstLive},
	{target: "groups", name: "active", page: groupsPage, measure: activeGroups.measure},
	{target: "groups", name: "cpu", page: groupsPage, measure: groupCPU.measure},
	{target: "groups", name: "idle", page: groupsPage, measure: idleGroups.measure},
	{target: "groups", name: "logs", page: groupsPage, measure: groupLogs.measure},
}

const endMarker = "<!-- end of the figures -->\n"

// startMarker returns the line of the page that precedes the text of p.
func (p part) startMarker() string {
	return "<!-- make " + p.target + " writes the figures: " + p.name + " -->\n"
}

// writeParts regenerates the parts of a make target whose names match only.
func writeParts(run runner, target string, only *regexp.Regexp, commit string) error {
	if target != simulated && commit == "" {
		return errors.New("-commit is required, because live figures name the commit that they measured")
	}
	ofTarget := lists.Filter(parts, func(p part) bool { return p.target == target })
	selected := lists.Filter(ofTarget, func(p part) bool { return only.MatchString(p.name) })
	if len(selected) == 0 {
		names := lists.Map(ofTarget, func(p part) string { return p.name })
		return fmt.Errorf("-only: %q matches none of the parts that this program writes for make %s: %v", only, target, names)
	}
	for _, p := range selected {
		if err := p.write(run, commit); err != nil {
			return err
		}
	}
	return nil
}

// write measures p and updates its page. Simulated figures name no commit, so that their text changes only
// if a figure does.
func (p part) write(run runner, commit string) error {
	l := newLab(run)
	text := p.measure(l)
	if l.err != nil {
		return l.err
	}
	if p.whole {
		return atomicfile.WriteFile(p.page, []byte(text))
	}
	if p.target != simulated {
		text += "\nThese figures are from commit " + commit + ".\n"
	}
	return replaceBetween(p.page, p.startMarker(), endMarker, text+"\n")
}
