package main

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/capability"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

var updateManual = flag.Bool("update", false, "rewrite the table in docs/your-system/what-works-where.md")

// TestManualTable checks that the table at the end of docs/your-system/what-works-where.md matches the declarations.
func TestManualTable(t *testing.T) {
	const path = "../../docs/your-system/what-works-where.md"
	const heading = "|Flags, faults and metrics|Work with|No effect with|\n|---|---|---|\n"
	raw, err := os.ReadFile(path)
	must(t, err)
	text := strings.ReplaceAll(string(raw), "\r\n", "\n")
	introduction, _, _ := strings.Cut(text, heading)
	want := introduction + heading + manualTable()
	if *updateManual {
		must(t, os.WriteFile(path, []byte(want), 0o644))
	} else if text != want {
		t.Errorf("%s is out of date; run make docs", path)
	}
}

// manualTable returns one line for all settings, faults and metrics that work in the same places.
func manualTable() string {
	var lines lists.Groups[string, string]
	add := func(name string, c *capability.Capability) {
		works := systemsWith(c, func(g *capability.Gap) bool { return g == nil })
		ignored := systemsWith(c, func(g *capability.Gap) bool { return g != nil && g.Effect == capability.Ignored })
		if works != "all" {
			lines.Add(works+"|"+ignored, name)
		}
	}
	for _, s := range config.RunSettings {
		if s.Group == config.GroupService || slices.Contains([]string{"network", "processes", "cluster"}, s.Name) {
			continue // The introduction covers these.
		}
		for _, need := range s.Needs {
			name := "`" + strings.TrimSuffix("--"+s.Name+"="+need.Value, "=") + "`"
			if need.Capability == capability.GroupLeaders {
				name += " with groups"
			}
			add(name, need.Capability)
		}
	}
	add("`--transcript`", capability.Transcripts)
	for _, verb := range fault.Verbs() {
		name := verb.String()
		if verb.Subject() != fault.OnStorage { // Only the faults of disks differ after their first word.
			name, _, _ = strings.Cut(name, " ")
		}
		add("`"+name+"`", verb.Needs())
	}
	add("`isolate`, `partition` or `cut` of a region", capability.RegionCuts)
	for _, m := range measure.Metrics() {
		name := m.Name
		// The metric recovery has no dot, so recovery.* would not include it.
		if family, _, isMember := strings.Cut(name, "."); isMember && !measure.IsRegistered(family) {
			name = family + `.\*`
		}
		if needed := measure.Needs(m.Name); needed != nil {
			add("_"+name+"_", needed)
		}
	}
	var table strings.Builder
	for _, line := range lines {
		fmt.Fprintf(&table, "|%s|%s|\n", strings.Join(lists.Unique(line.Values), ", "), line.Key)
	}
	return table.String()
}

// backendNames has the names that the manual gives to backends. A set comes before its members.
var backendNames = []struct {
	name string
	set  capability.Backend
}{
	{"all", capability.All},
	{"cores", capability.Cores},
	{"simulation", capability.Simulation},
	{"one process", capability.InProcess},
	{"`--processes`", capability.Processes},
	{"`--cluster`", capability.Remote},
	{"libraries", capability.Library},
	{"programs, running servers", capability.Programs},
	{"programs", capability.Programs &^ capability.RunningServers},
	{"simulated programs", capability.SimulatedProgram},
	{"live programs", capability.LiveProgram | capability.DescribedServers},
	{"`--server`", capability.DescribedServers},
	{"running servers", capability.RunningServers},
	{"external clusters", capability.External},
	{"`--start`", capability.StartedServers},
	{"`--endpoints`", capability.ExistingServers},
}

// systemsWith names the systems whose gap matches. It names protocols only where those of a backend differ.
func systemsWith(c *capability.Capability, matches func(*capability.Gap) bool) string {
	var matching []capability.System
	whole := capability.All // the backends on which all protocols match
	running := smr.Exec(config.Described("etcd"))
	running.Endpoints = []string{"127.0.0.1:2379"}
	for _, p := range append(allProtocols(), smr.Exec(pythonNode), smr.Exec(config.Described(etcdDescription)), running) {
		for _, at := range []capability.Placement{{}, {Simulated: true}, {Processes: true}, {Remote: true}, {Started: true}} {
			if s := capability.Of(&p, at); matches(s.Gap(c)) {
				matching = append(matching, s)
			} else {
				whole &^= s.Backend
			}
		}
	}
	var names []string
	for _, s := range matching {
		existing := capability.System{Protocol: s.Protocol, Backend: capability.ExistingServers}
		onlyStarted := s.Backend == capability.StartedServers && (existing.Backend.In(whole) || !matches(existing.Gap(c)))
		switch {
		case s.Backend.In(whole):
		case onlyStarted:
			names = append(names, "`--start="+strings.TrimSuffix(s.Protocol.Name, "-server")+"`")
		default:
			names = append(names, s.Protocol.Name)
		}
	}
	for _, b := range backendNames {
		if whole&b.set == b.set {
			names = append(names, b.name)
			whole &^= b.set
		}
	}
	return strings.Join(lists.Unique(names), ", ")
}
