package scenario

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"go.yaml.in/yaml/v4"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/suggest"
	"github.com/consbench/consbench/bench/support/textfile"
	"github.com/consbench/consbench/bench/workload"
)

// Limits on a scenario file. A typical file is about a kilobyte.
const (
	MaxSize   = 64 << 10 // bytes
	maxErrors = 100      // errors reported
	maxText   = 1 << 10  // bytes in one value
)

// Error describes a problem in a scenario file and its position.
type Error struct {
	File         string
	Line, Column int    // counted from 1; columns are characters
	Path         string // key, such as cluster.nodes; may be empty
	Msg          string
}

func (e *Error) Error() string {
	s := fmt.Sprintf("%s:%d:%d: ", e.File, e.Line, e.Column)
	if e.Path != "" {
		s += e.Path + ": "
	}
	return s + e.Msg
}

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
	errs   []error
	reader reader // position of the previous fault
}

// Parse parses a scenario. name is used in errors. The returned error joins one [Error] per
// problem, in file order.
func Parse(name string, file []byte) (*Scenario, error) {
	d := &decoder{Scenario: Scenario{Name: name, Text: joinSurrogates(textfile.Decode(file))}}
	if root := d.document(); root != nil {
		d.object(root, "")
	}
	slices.SortStableFunc(d.errs, func(a, b error) int {
		x, y := a.(*Error), b.(*Error)
		return cmp.Or(x.Line-y.Line, x.Column-y.Column)
	})
	if n := len(d.errs); n > maxErrors {
		first := *d.errs[maxErrors].(*Error)
		first.Path, first.Msg = "", fmt.Sprintf("and %d more errors after this point", n-maxErrors)
		d.errs = append(d.errs[:maxErrors], &first)
	}
	if len(d.errs) > 0 {
		return nil, errors.Join(d.errs...)
	}
	return &d.Scenario, nil
}

func (d *decoder) wrong(line, column int, path, format string, args ...any) {
	d.errs = append(d.errs, &Error{d.Name, max(line, 1), max(column, 1), path, fmt.Sprintf(format, args...)})
}

func (d *decoder) at(n *yaml.Node, path, format string, args ...any) {
	d.wrong(n.Line, n.Column, path, format, args...)
}

// surrogates matches a JSON surrogate pair, or any other escape so that it is skipped.
var surrogates = regexp.MustCompile(`\\u[dD][89abAB][0-9a-fA-F]{2}\\u[dD][c-fC-F][0-9a-fA-F]{2}|\\.`)

// joinSurrogates replaces JSON surrogate pairs, which YAML does not support, with the characters
// that they encode.
func joinSurrogates(text []byte) []byte {
	if !json.Valid(text) {
		return text
	}
	return surrogates.ReplaceAllFunc(text, func(escape []byte) []byte {
		var s string
		if len(escape) == 2 || json.Unmarshal(slices.Concat([]byte{'"'}, escape, []byte{'"'}), &s) != nil {
			return escape
		}
		return []byte(s)
	})
}

// document parses the file as YAML and returns the root node, or nil after an error.
func (d *decoder) document() *yaml.Node {
	if len(d.Text) > MaxSize {
		d.wrong(1, 1, "", "the file is larger than %s, the limit for a scenario", workload.Size(MaxSize))
		return nil
	}
	for in := d.start(); len(in.rest) > 0; in.next() {
		line, column := in.line, in.column
		r, n := utf8.DecodeRune(in.rest)
		isInvalid := r == utf8.RuneError && n == 1
		isControl := r < ' ' || r == 0x7f
		isSpace := r == '\n' || r == '\t' || r == '\r'
		switch {
		case isInvalid, isControl && !isSpace:
			d.wrong(line, column, "", "the file is not UTF-8 text: it contains the byte 0x%02x", in.rest[0])
			return nil
		case r == 0x85 || r == 0x2028 || r == 0x2029: // YAML 1.1 treats these as line breaks, but editors do not
			d.wrong(line, column, "", "found the Unicode line separator U+%04X; remove it or use an ordinary line break", r)
			return nil
		case r == 0xa0: // YAML does not treat this as white space
			d.wrong(line, column, "", "found a no-break space (U+00A0); use an ordinary space")
			return nil
		}
	}
	var first, second yaml.Node
	loader, err := yaml.NewLoader(bytes.NewReader(d.Text))
	if err == nil {
		err = loader.Load(&first)
	}
	if err == nil {
		err = loader.Load(&second)
	}
	root := &first
	if first.Kind == yaml.DocumentNode && len(first.Content) > 0 {
		root = first.Content[0]
	}
	switch {
	case err == nil:
		d.at(&second, "", "a second YAML document begins here; a file can contain only one scenario")
	case !errors.Is(err, io.EOF):
		d.syntax(err)
	case root.Kind == 0 || root.Kind == yaml.ScalarNode && root.ShortTag() == "!!null":
		d.at(root, "", "the scenario is empty; it needs at least one key, such as doc: the leader crashes")
	default:
		return root
	}
	return nil
}

// syntax records an error of the YAML parser. It replaces messages that do not name the offending
// character.
func (d *decoder) syntax(err error) {
	e, ok := errors.AsType[*yaml.LoadError](err)
	if !ok {
		d.wrong(1, 1, "", "invalid YAML: %v", err)
		return
	}
	line, column, msg := e.Mark.Line, e.Mark.Column, e.Message
	if r := d.start(); r.to(line, column) {
		switch c := r.next(); {
		case c == '\t':
			msg = "found a tab; indent with spaces"
		case strings.Contains(msg, "cannot start any token"):
			msg = fmt.Sprintf("%q cannot start a value; remove it or put the value in quotes", c)
		case strings.Contains(msg, "mapping values are not allowed"):
			msg = `a key is not allowed here; indent the keys of a section equally, and put a value that contains ": " in quotes`
		}
	}
	d.wrong(line, column, "", "invalid YAML: %s", msg)
}

// plain reports whether n has the given kind and no anchor, alias or tag. Otherwise it records an
// error, which ends with example if the kind is wrong.
func (d *decoder) plain(n *yaml.Node, kind yaml.Kind, path, example string) bool {
	words := map[yaml.Kind]string{yaml.MappingNode: "a mapping of keys to values", yaml.SequenceNode: "a list", yaml.ScalarNode: "a single value"}
	switch {
	case n.Kind == yaml.AliasNode:
		d.at(n, path, "*%s: aliases are not supported; write the value out", clip(n.Value))
	case n.Anchor != "":
		d.at(n, path, "&%s: anchors and aliases are not supported", clip(n.Anchor))
	case n.Style&yaml.TaggedStyle != 0:
		d.at(n, path, "%s: tags are not supported", clip(n.Tag))
	case n.Kind == yaml.ScalarNode && n.ShortTag() == "!!null" && n.Kind != kind:
		d.at(n, path, "has no value; expected %s%s", words[kind], example)
	case n.Kind == yaml.ScalarNode && kind == yaml.SequenceNode:
		d.at(n, path, "expected a list but found a single value; write [%s]", clip(n.Value))
	case n.Kind == yaml.ScalarNode && kind == yaml.MappingNode && strings.Contains(n.Value, ":"):
		d.at(n, path, "%q is not a mapping; put a space after each colon, as in nodes: 5", clip(n.Value))
	case n.Kind != kind:
		d.at(n, path, "found %s but expected %s%s", words[n.Kind], words[kind], example)
	default:
		return true
	}
	return false
}

// clip shortens text that is quoted in an error.
func clip(s string) string {
	if r := []rune(s); len(r) > 60 {
		return string(r[:57]) + "..."
	}
	return s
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
	if !d.plain(n, yaml.MappingNode, section, "") {
		return
	}
	names := keysOf(section)
	seen := map[string]int{}
	for i := 0; i+1 < len(n.Content); i += 2 {
		key, value := n.Content[i], n.Content[i+1]
		if !d.plain(key, yaml.ScalarNode, section, "") {
			continue
		}
		below, known := join(section, clip(key.Value)), slices.Contains(names, key.Value)
		if section == "" {
			d.sections = append(d.sections, key.Value)
		}
		line := seen[key.Value]
		if line == 0 && key.Value != "<<" {
			seen[key.Value] = key.Line
		}
		switch {
		case line != 0:
			d.at(key, below, "duplicate key; it first appears on line %d", line)
		case key.Value == "<<":
			d.at(key, section, "<<: merge keys are not supported; write the keys out")
		case !known && strings.Contains(key.Value, ":"):
			d.at(key, below, "unknown key; put a space after each colon, as in nodes: 5")
		case !known:
			d.at(key, below, "unknown key%s", cmp.Or(hint(key.Value, names), "; the valid keys are "+strings.Join(names, ", ")))
		case below == "doc":
			d.Doc, _ = d.value(value, nil, below)
		case below == "outcome":
			d.outcome(value, below)
		case below == "expect":
			d.each(value, below, d.expectation)
		case settingAt(below) == nil:
			d.object(value, below)
		default:
			d.setting(value, settingAt(below), below)
		}
	}
}

// outcome reads the metric that decides the scenario in a comparison.
func (d *decoder) outcome(n *yaml.Node, path string) {
	if !d.plain(n, yaml.ScalarNode, path, ", such as response.p99") {
		return
	}
	switch m, err := measure.Find(clip(n.Value)); {
	case err != nil:
		d.at(n, path, "%v", err)
	case m.Better == measure.Neither:
		d.at(n, path, "%s is neither better nor worse when it is higher; use a metric such as response.p99", m.Name)
	case !measure.IsRegistered(measure.Lookup(m.Name).Name):
		d.at(n, path, "comparisons do not have %s; use a percentile that consbench metrics lists, such as response.p90", m.Name)
	default:
		d.Outcome = m.Name
	}
}

// hint says where an unknown key belongs, or suggests a similar key.
func hint(key string, names []string) string {
	if slices.Contains(sections, key) {
		return "; it belongs at the top level, next to cluster and network"
	}
	for _, s := range config.RunSettings {
		if section, name, _ := strings.Cut(s.Key, "."); name != "" && (name == key || s.Key == key) {
			return fmt.Sprintf("; it belongs in %s, as in %[1]s: {%s: ...}", section, name)
		}
	}
	return suggest.Hint(key, names)
}

func join(path, key string) string {
	if path == "" {
		return key
	}
	return path + "." + key
}

// each reads the items of a list.
func (d *decoder) each(n *yaml.Node, path string, item func(n *yaml.Node, path string)) {
	if d.plain(n, yaml.SequenceNode, path, "") {
		for i, one := range n.Content {
			item(one, path+"["+strconv.Itoa(i)+"]")
		}
	}
}

// setting reads the value of a setting. Each fault, phase and proposal becomes its own Setting,
// while a list of names becomes one.
func (d *decoder) setting(n *yaml.Node, s *config.Setting, path string) {
	add := func(n *yaml.Node, path, text string, names []Name) {
		d.Settings = append(d.Settings, Setting{s.Name, text, path, n.Line, n.Column, names})
	}
	kind := s.Value(new(config.Config)).Type()
	if !slices.Contains([]string{"list", "phase", "proposal", "fault"}, kind) {
		if text, ok := d.value(n, s, path); ok {
			add(n, path, text, nil)
		}
		return
	}
	if n.Kind == yaml.SequenceNode && len(n.Content) == 0 && kind != "fault" {
		d.at(n, path, "the list is empty")
		return
	}
	var names []string
	var places []Name
	d.each(n, path, func(item *yaml.Node, at string) {
		text, ok := d.value(item, s, at)
		switch {
		case !ok:
		case kind == "fault":
			d.faults(item, s.Name, text, at)
		case kind == "phase" || kind == "proposal":
			add(item, at, text, nil)
		case strings.ContainsRune(text, ',') || strings.TrimSpace(text) == "":
			d.at(item, at, "%q is not a single name", clip(text))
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
			d.at(n, path, "expected a threshold such as unavailable<=500ms, or protocols and a threshold such as raft, multipaxos: unavailable<=500ms")
			return
		}
		for name := range strings.SplitSeq(n.Content[0].Value, ",") {
			name = strings.TrimSpace(name)
			if name == "" || slices.Contains(e.Protocols, name) {
				d.at(n.Content[0], path, "%q is not a list of protocols, such as raft, multipaxos", clip(n.Content[0].Value))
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
	if !d.plain(n, yaml.ScalarNode, path, example) {
		return "", false
	}
	text := n.Value
	if s != nil && s.IsSwitch() && (strings.EqualFold(text, "true") || strings.EqualFold(text, "false")) {
		text = strings.ToLower(text)
	}
	switch {
	case n.ShortTag() == "!!null":
		d.at(n, path, "has no value")
	case len(text) > maxText:
		d.at(n, path, "%q: the value is longer than %d bytes", clip(text), maxText)
	default:
		err := check(s, n.ShortTag(), text)
		if err == nil && s != nil && len(s.Choices) > 0 && !slices.Contains(s.Choices, text) {
			err = fmt.Errorf("%q is not one of %s%s", clip(text), strings.Join(s.Choices, ", "), s.ChoiceHint(text))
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
			return fmt.Errorf("%s must be a string; put it in quotes, as in %[1]q", clip(text))
		}
		return nil
	case "number", "bool":
		isNumber := tag == "!!int" || tag == "!!str" // in quotes
		badNumber := kind == "number" && (!isNumber || octal(text))
		badBool := kind == "bool" && text != "true" && text != "false"
		if badNumber || badBool {
			return v.(interface{ Refuse(string) error }).Refuse(clip(text))
		}
	}
	return v.Set(text)
}

// octal reports a leading zero: 010 is 8 to YAML 1.1 and 10 to YAML 1.2.
func octal(text string) bool {
	text = strings.TrimLeft(text, "+-")
	return len(text) > 1 && text[0] == '0'
}
