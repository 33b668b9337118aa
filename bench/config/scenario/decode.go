package scenario

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/internal/encoding/strictyaml"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/suggest"
)

// Limits on a scenario file. A typical file is about a kilobyte.
const (
	MaxSize = strictyaml.MaxSize // bytes
	maxText = 1 << 10            // bytes in one value
)

// Error describes a problem in a scenario file and its position.
type Error = strictyaml.Error

// Setting is a key in a scenario file and its value, in the syntax of the matching flag.
type Setting struct {
	Option       string // flag of consbench run
	Value        string
	Path         string // cluster.nodes, faults[0] ...
	Line, Column int
	Names        []Name // the items, if the value is a list of names
}

// Name is one item in a list of names.
type Name struct {
	Value, Path  string
	Line, Column int
}

// Of returns the position for an error message about s. If the message begins with one of the names
// of s in quotes, that is the position of the last occurrence of the name. Otherwise it is the
// position of s.
func (s *Setting) Of(msg string) (path string, line, column int) {
	for _, n := range slices.Backward(s.Names) {
		if strings.HasPrefix(msg, strconv.Quote(n.Value)) {
			return n.Path, n.Line, n.Column
		}
	}
	return s.Path, s.Line, s.Column
}

// Expected is a threshold that runs must meet.
type Expected struct {
	Protocols    []string // empty means all protocols
	Threshold    stat.Threshold
	File         string // the name of the scenario that has it
	Line, Column int
}

// AppliesTo reports whether the runs of a protocol must meet the limit.
func (e Expected) AppliesTo(protocol string) bool {
	return len(e.Protocols) == 0 || slices.Contains(e.Protocols, protocol)
}

// Scenario is a parsed scenario file. Each setting is valid on its own; the caller checks that they
// work together.
type Scenario struct {
	Name     string // name of the built-in scenario or of the file
	Doc      string
	Outcome  string // the metric that decides the scenario in a comparison; "" selects the default
	Settings []Setting
	Expect   []Expected
	Text     []byte // contents of the file, in UTF-8
	Dir      string // directory for resolving relative file names; "" if the source has none
	Builtin  bool
	Result   *Result // the saved run that replaces Settings, or nil

	sections []string // the top-level keys of the file

	// A combination has these parts instead of Settings and Text; see [LoadAll].
	files []*Scenario
	test  *Scenario // its built-in scenario; may be nil
}

// decoder reads one file.
type decoder struct {
	Scenario
	*strictyaml.Decoder
	examples int // the number of errors so far that show a valid fault
}

var format = strictyaml.Format{Noun: "scenario", FirstKey: "doc: the leader crashes", Pair: "nodes: 5", Hint: hint}

// Parse parses a scenario. name is used in errors. The returned error joins one [Error] per
// problem, in file order.
func Parse(name string, file []byte) (*Scenario, error) {
	d := &decoder{Decoder: strictyaml.NewDecoder(name, file, format)}
	d.Scenario = Scenario{Name: name, Text: d.Source()}
	if root := d.Document(); root != nil {
		d.object(root, "")
	}
	if err := d.Err(); err != nil {
		return nil, err
	}
	return &d.Scenario, nil
}

// sections lists the top-level keys in order. A key that is not itself a setting contains settings.
var sections = []string{"doc", "protocols", "seed", "repeat", "cluster", "timers", "network", "storage", "workload", "faults", "expect", "outcome"}

// keysOf returns the keys of a section, or the top-level keys for "".
func keysOf(section string) (keys []string) {
	if section == "" {
		return sections
	}
	for _, s := range config.RunSettings {
		if key, ok := strings.CutPrefix(s.Key, section+"."); ok {
			keys = append(keys, key)
		}
	}
	return keys
}

// settingAt returns the setting with the given key path, or nil if there is none.
func settingAt(path string) *config.Setting {
	return lists.Find(config.RunSettings, func(s config.Setting) bool { return s.Key == path })
}

// object reads a section.
func (d *decoder) object(n *yaml.Node, section string) {
	d.Fields(n, section, keysOf(section), func(key string, value *yaml.Node, below string) {
		if section == "" {
			d.sections = append(d.sections, key)
		}
		switch {
		case below == "doc":
			d.Doc, _ = d.value(value, nil, below)
		case below == "outcome":
			d.outcome(value, below)
		case below == "expect":
			d.Each(value, below, d.expectation)
		case settingAt(below) == nil:
			d.object(value, below)
		default:
			d.setting(value, settingAt(below), below)
		}
	})
}

// outcome reads the metric that decides the scenario in a comparison.
func (d *decoder) outcome(n *yaml.Node, path string) {
	if !d.Plain(n, yaml.ScalarNode, path, ", such as response.p99") {
		return
	}
	switch m, err := measure.Find(strictyaml.Clip(n.Value)); {
	case err != nil:
		d.At(n, path, "%v", err)
	case m.Better == measure.Neither:
		d.At(n, path, "%s is neither better nor worse when it is higher; use a metric such as response.p99", m.Name)
	case !measure.IsRegistered(measure.Lookup(m.Name).Name):
		d.At(n, path, "comparisons do not have %s; use a percentile that consbench metrics lists, such as response.p90", m.Name)
	default:
		d.Outcome = m.Name
	}
}

// hint says where an unknown key belongs, or suggests a similar key.
func hint(key string, names []string) string {
	if slices.Contains(sections, key) {
		return "; it belongs at the top level, next to cluster and network"
	}
	if key == "write" || key == "read" {
		return "; if this file is a server config, give it to --server"
	}
	for _, s := range config.RunSettings {
		if section, name, _ := strings.Cut(s.Key, "."); name != "" && (name == key || s.Key == key) {
			return fmt.Sprintf("; it belongs in %s, as in %[1]s: {%s: ...}", section, name)
		}
	}
	return suggest.Hint(key, names)
}

// setting reads the value of a setting. Each fault, phase and proposal becomes its own Setting,
// while a list of names becomes one.
func (d *decoder) setting(n *yaml.Node, s *config.Setting, path string) {
	add := func(n *yaml.Node, path, text string, names []Name) {
		d.Settings = append(d.Settings, Setting{s.Name, text, path, n.Line, n.Column, names})
	}
	if !s.IsList() {
		if text, ok := d.value(n, s, path); ok {
			add(n, path, text, nil)
		}
		return
	}
	kind := s.Value(new(config.Config)).Type()
	if n.Kind == yaml.SequenceNode && len(n.Content) == 0 && kind != "fault" {
		d.At(n, path, "the list is empty")
		return
	}
	var names []string
	var places []Name
	d.Each(n, path, func(item *yaml.Node, at string) {
		text, ok := d.value(item, s, at)
		switch {
		case !ok:
		case kind == "fault":
			d.faults(item, s.Name, text, at)
		case kind == "phase" || kind == "proposal":
			add(item, at, text, nil)
		case strings.ContainsRune(text, ',') || strings.TrimSpace(text) == "":
			d.At(item, at, "%q is not a single name", strictyaml.Clip(text))
		default:
			names = append(names, text)
			places = append(places, Name{text, at, item.Line, item.Column})
		}
	})
	if len(names) > 0 {
		add(n, path, strings.Join(names, ","), places)
	}
}

// expectation reads a threshold, optionally restricted to some protocols.
func (d *decoder) expectation(n *yaml.Node, path string) {
	e := Expected{File: d.Name, Line: n.Line, Column: n.Column}
	if n.Kind == yaml.MappingNode && n.Anchor == "" {
		if len(n.Content) != 2 || n.Content[0].Kind != yaml.ScalarNode {
			d.At(n, path, "expected a threshold such as unavailable<=500ms, or protocols and a threshold such as raft, multipaxos: unavailable<=500ms")
			return
		}
		for name := range strings.SplitSeq(n.Content[0].Value, ",") {
			name = strings.TrimSpace(name)
			if name == "" || slices.Contains(e.Protocols, name) {
				d.At(n.Content[0], path, "%q is not a list of protocols, such as raft, multipaxos", strictyaml.Clip(n.Content[0].Value))
				return
			}
			e.Protocols = append(e.Protocols, name)
		}
		n = n.Content[1]
	}
	text, ok := d.value(n, nil, path)
	if !ok {
		return
	}
	var err error
	e.Threshold, err = stat.ParseLimit(text)
	if err != nil {
		d.refused(n, err, path)
		return
	}
	d.Expect = append(d.Expect, e)
}

// value reads the value of setting s, or a string if s is nil, and returns it in flag syntax.
func (d *decoder) value(n *yaml.Node, s *config.Setting, path string) (string, bool) {
	example := ""
	if s == nil && path != "doc" {
		example = ", such as unavailable<=500ms"
	} else if s != nil && strings.HasSuffix(path, "]") && s.Kind != "names" {
		example = ", such as " + s.Example
	}
	if !d.Plain(n, yaml.ScalarNode, path, example) {
		return "", false
	}
	text := n.Value
	if s != nil && s.IsSwitch() && (strings.EqualFold(text, "true") || strings.EqualFold(text, "false")) {
		text = strings.ToLower(text)
	}
	switch {
	case n.ShortTag() == "!!null":
		d.At(n, path, "has no value")
	case len(text) > maxText:
		d.At(n, path, "%q: the value is longer than %d bytes", strictyaml.Clip(text), maxText)
	default:
		err := check(s, n.ShortTag(), text)
		if err == nil && s != nil && len(s.Choices) > 0 && !slices.Contains(s.Choices, text) {
			err = fmt.Errorf("%q is not one of %s%s", strictyaml.Clip(text), strings.Join(s.Choices, ", "), s.ChoiceHint(text))
		}
		if err == nil {
			return text, true
		}
		d.refused(n, err, path)
	}
	return "", false
}

// check returns an error if text is not a valid value for s. A number or boolean must also have
// that type in YAML, or be quoted.
func check(s *config.Setting, tag, text string) error {
	kind := "text"
	var v config.Value
	if s != nil {
		v = s.Value(new(config.Config))
		kind = v.Type()
		if tag == "!!str" && config.NamesFile(s.Name, text) {
			kind = "name"
		}
	}
	switch kind {
	case "text", "list", "name": // files are read later, when the sources are merged
		takesNumbers := s != nil && (s.Name == "leader" || config.SelectsTrace(s.Name))
		if tag != "!!str" && !takesNumbers {
			return fmt.Errorf("%s must be a string; put it in quotes, as in %[1]q", strictyaml.Clip(text))
		}
		return nil
	case "number", "bool":
		isNumber := tag == "!!int" || tag == "!!str" // in quotes
		badNumber := kind == "number" && (!isNumber || octal(text))
		badBool := kind == "bool" && text != "true" && text != "false"
		if badNumber || badBool {
			return v.(interface{ Refuse(string) error }).Refuse(strictyaml.Clip(text))
		}
	}
	return v.Set(text)
}

// octal reports a leading zero: 010 is 8 to YAML 1.1 and 10 to YAML 1.2.
func octal(text string) bool {
	text = strings.TrimLeft(text, "+-")
	return len(text) > 1 && text[0] == '0'
}
