package content

import (
	"maps"
	"slices"

	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
)

// MeasuredOn returns the section that describes the machine and gives the rerun command, if there is
// one.
func MeasuredOn(e *result.Environment, rerun []string) doc.Section {
	return doc.Section{Name: "Measured on", Blocks: []doc.Block{wording.Environment(e, rerun)}}
}

// Origin returns the section that records the start time, the settings and the module versions of a
// result.
func Origin(file, started string, e *result.Environment, settings []Setting) doc.Section {
	s := doc.Section{Title: file, Name: "Configuration", Folded: true}
	s.Add(doc.Text("Started at " + started + "."))
	t := &doc.Table{Columns: []doc.Column{{Name: "setting"}, {Name: "value", Words: true}, {Name: "source", Words: true}}}
	for _, one := range settings {
		from := "set"
		if one.Default {
			from = "default"
		}
		t.Rows = append(t.Rows, []doc.Cell{doc.Words(one.Name), doc.Words(one.Value), doc.Words(from)})
	}
	modules := &doc.Table{Columns: []doc.Column{{Name: "module"}, {Name: "version", Words: true}}}
	for _, name := range slices.Sorted(maps.Keys(e.Modules)) {
		modules.Rows = append(modules.Rows, []doc.Cell{doc.Words(name), doc.Words(e.Modules[name])})
	}
	s.Add(t, modules)
	return s
}

// Setting is a flag and its value in a configuration.
type Setting struct {
	Name, Value string
	Default     bool // the user did not set it
	Implied     bool // see config.Setting.Implied
}
