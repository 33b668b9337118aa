package export

import (
	"cmp"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// sideName returns the name of the configuration of a side that consists of runs.
func sideName(s *result.Side) result.ConfigName {
	cfg := s.Config.Value()
	return result.NameOfRun(s.Protocol, s.Network, cfg.Nodes, s.Config)
}

// comparedNames returns the names of the two configurations that a compares. They are empty for an
// older comparison of elections, which does not record them.
func comparedNames(c *result.Comparison, a *result.Against) (base, side result.ConfigName) {
	if a.Setting != "" || c.Sides[a.Base].Trials > 0 {
		return a.BaseName, a.SideName
	}
	return sideName(&c.Sides[a.Base]), sideName(&c.Sides[a.Side])
}

// sideSettings splits the settings of side i into those that all sides share and a label for the side.
// The label is the side's letter and its name as typed, followed by the settings that neither the shared
// ones nor that name state.
func sideSettings(c *result.Comparison, i int) (shared []string, label string) {
	s := &c.Sides[i]
	typed := strings.FieldsFunc(s.Name, func(r rune) bool { return r == ':' || r == ',' })
	label = result.NameWord(result.Letter(i) + "~" + s.Name)
	if !slices.Contains(typed, s.Protocol) && s.Name != s.Protocol {
		label += ",protocol=" + result.NameWord(s.Protocol)
	}
	all := lists.Map(c.Sides, func(s result.Side) []string { return sideName(&s).Settings() })
	for _, setting := range all[i] {
		switch {
		case !slices.ContainsFunc(all, func(other []string) bool { return !slices.Contains(other, setting) }):
			shared = append(shared, setting)
		case s.File != "" || !slices.Contains(typed, setting):
			label += "," + setting
		}
	}
	return shared, label
}

// pointName returns the name of the configuration of a point in a sweep.
func pointName(c *result.SweepCurve, p *result.SweepPoint) result.ConfigName {
	cfg := p.Config.Value()
	return result.NameOfRun(c.Protocol, cfg.Network, cfg.Nodes, p.Config)
}

// histogramTag returns the tag of a histogram: raft.response for the default configuration, and a tag
// such as raft.response/network=tcp/nodes=3/batch=8 for any other.
func histogramTag(name result.ConfigName, kind string) string {
	protocol, rest, _ := strings.Cut(strings.TrimPrefix(string(name), "protocol="), "/")
	if rest == "network=sim/nodes=3" {
		return protocol + "." + kind
	}
	return protocol + "." + kind + "/" + rest
}

// junitSettings returns the settings in a name as a suffix for a class name. Decimal points become
// commas, because Jenkins takes a dot for the end of a package name.
func junitSettings(name result.ConfigName) string {
	settings := name.Settings()
	if len(settings) == 0 {
		return ""
	}
	return " " + strings.ReplaceAll(strings.Join(settings, "/"), ".", ",")
}

// nameSection returns a folded section that lists the configurations in d by name. It has no blocks if
// d records none.
func nameSection(d *Document) doc.Section {
	var facts doc.Facts
	seen := map[[2]string]bool{}
	add := func(label string, name result.ConfigName) {
		if key := [2]string{label, string(name)}; name != "" && !seen[key] {
			seen[key] = true
			facts.Add(label, string(name))
		}
	}
	switch d.Kind() {
	case Result:
		for i := range d.Result.Runs {
			add("Run", d.Result.ConfigName(&d.Result.Runs[i]))
		}
	case Comparison:
		for _, c := range d.Comparison.PerScenario() {
			for _, a := range lists.Pointers(c.Against) {
				base, side := comparedNames(c, a)
				add("Side "+result.Letter(a.Base), base)
				add("Side "+result.Letter(a.Side), side)
			}
		}
	case Elections:
		for i := range d.Elections.Settings {
			add("Setting", d.Elections.Settings[i].Config.ConfigName())
		}
	case Sweep:
		for _, c := range lists.Pointers(d.Sweep.Curves) {
			for j := range c.Points {
				add("At "+c.Points[j].Value, pointName(c, &c.Points[j]))
			}
		}
	case Verdict:
		for _, r := range lists.Pointers(d.Gate.Rows) {
			add(strings.TrimSpace("Against "+cmp.Or(r.Source, "baseline")+" "+r.Workload), r.Name)
		}
	}
	s := doc.Section{Title: "Configuration names", Folded: true}
	s.Add(facts)
	return s
}
