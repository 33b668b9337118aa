package scenario

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/support/lists"
)

// Separator joins the names of the parts of a combination, as in cluster.yaml+leader-crash.
const Separator = "+"

// Split returns the parts of a name such as cluster.yaml+leader-crash. A file may have [Separator] in its name, so a
// name is split only if it does not exist, and only after a part that does.
func Split(name string) []string {
	exists := func(name string) bool {
		info, err := os.Stat(name)
		return (err == nil && !info.IsDir()) || Builtin(name) != nil
	}
	if !strings.Contains(name, Separator) || exists(name) {
		return []string{name}
	}
	for at := strings.LastIndex(name, Separator); at > 0; at = strings.LastIndex(name[:at], Separator) {
		if exists(name[:at]) {
			return append([]string{name[:at]}, Split(name[at+len(Separator):])...)
		}
	}
	return []string{name}
}

// LoadAll loads one or more scenarios as [Load] does, and combines them. Among files, a later key replaces an earlier
// one. At most one scenario may be built in. It contributes only what defines it, which takes precedence over the
// files, and not its expectations.
func LoadAll(args []string) (*Scenario, error) {
	names := lists.FlatMap(args, Split)
	if len(names) == 1 {
		return Load(names[0])
	}
	s := &Scenario{Name: strings.Join(names, Separator)}
	var errs []error
	for _, name := range names {
		switch part, err := Load(name); {
		case err != nil:
			errs = append(errs, err)
		case !part.Builtin:
			s.addFile(part)
		case s.test != nil:
			errs = append(errs, fmt.Errorf("%s and %s cannot be combined, because each defines its own faults; "+
				"run them one after another", s.test.Name, name))
		default:
			s.test = part
		}
	}
	if len(errs) > 0 {
		return nil, errors.Join(errs...)
	}
	if s.test != nil {
		s.Doc, s.Outcome = s.test.Name+" on the cluster of "+s.fileNames()+".", s.test.Outcome
	}
	return s, nil
}

// addFile adds a file to a combination.
func (s *Scenario) addFile(file *Scenario) {
	s.files = append(s.files, file)
	s.Doc, s.Outcome, s.Dir = cmp.Or(file.Doc, s.Doc), cmp.Or(file.Outcome, s.Outcome), file.Dir
	if slices.Contains(file.sections, "expect") {
		s.Expect = file.Expect
	}
}

func (s *Scenario) fileNames() string {
	return strings.Join(lists.Map(s.files, func(f *Scenario) string { return f.Name }), " and ")
}

// Files returns the files of a combination in their order. It returns nil if s is not a combination.
func (s *Scenario) Files() []*Scenario { return s.files }

// Test returns the built-in scenario of a combination, or nil if it has none.
func (s *Scenario) Test() *Scenario { return s.test }

// overrides reports whether one of the higher settings takes the place of the named one.
func overrides(higher []string, name string) bool {
	return slices.ContainsFunc(higher, func(h string) bool { return config.RunSettings.Find(h).Overrides(name) })
}

// assignFiles adds the settings of the files of a combination, from the last to the first. It returns their names.
func (s *Scenario) assignFiles(in *config.Input) (given []string) {
	for _, file := range slices.Backward(s.files) {
		later := slices.Clone(given)
		in.AssignExcept(func(a config.Assignment) bool {
			if overrides(later, a.Name) {
				return true
			}
			given = append(given, a.Name)
			return false
		}, file.Assign)
		if slices.Contains(file.sections, "faults") { // An empty list replaces earlier faults too.
			given = append(given, "fault")
		}
	}
	return given
}

// assignCombination implements [Scenario.Assign] for a combination.
func (s *Scenario) assignCombination(in *config.Input) {
	if s.test == nil {
		s.assignFiles(in)
		return
	}
	d := definitions[s.test.Name]
	in.AssignExcept(func(a config.Assignment) bool { return d.replaces(a.Name) }, func(in *config.Input) { s.assignFiles(in) })
	cluster, _ := in.Resolve()
	given := lists.Filter(config.RunSettings.Names(), in.IsSet)
	in.AssignExcept(func(a config.Assignment) bool {
		isFallback := d.suppliesDefault(a.Name, in.IsSet) && !overrides(given, a.Name)
		return !d.defines(a.Name) && !isFallback
	}, s.test.Assign)
	if combined, _ := in.Resolve(); combined.Nodes != cluster.Nodes { // A topology has its own default.
		from := config.Origin{Source: config.FromFile, Text: s.fileNames(), Path: "the default number of nodes"}
		in.Assign(config.Assignment{Name: "nodes", Value: fmt.Sprint(cluster.Nodes), Origin: from})
	}
	s.Adapt(in)
}

// Replaced returns the keys of the files of a combination that give way to its built-in scenario, except for the
// duration, which always does.
func (s *Scenario) Replaced() (keys []string) {
	if s.test == nil {
		return nil
	}
	for _, name := range lists.Unique(s.assignFiles(config.NewInput(config.RunSettings))) {
		if name != "duration" && definitions[s.test.Name].replaces(name) {
			keys = append(keys, config.RunSettings.Find(name).Key)
		}
	}
	return keys
}

// Check returns an error if s is a combination whose built-in scenario needs other nodes or regions than in has. s may
// be nil. Otherwise it must have been assigned to in.
func (s *Scenario) Check(in *config.Input) error {
	if s == nil || s.test == nil {
		return nil
	}
	have, unread := in.Resolve()
	if len(unread) > 0 { // The caller reports those.
		return nil
	}
	want, _ := s.test.Alone().Resolve()
	for _, name := range definitions[s.test.Name].needs {
		setting := config.RunSettings.Find(name)
		if needed := setting.Value(&want).String(); needed != setting.Value(&have).String() {
			flag := config.Flag{Setting: setting, Value: needed}
			return fmt.Errorf("%s does not fit the cluster of %s, because it needs %s", s.test.Name, s.fileNames(), flag)
		}
	}
	return nil
}
