package scenario

import (
	"bytes"
	"cmp"
	"embed"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/support/suggest"
	"github.com/consbench/consbench/bench/support/textfile"
)

//go:embed builtin/*.yaml
var builtin embed.FS

// Names returns the names of the built-in scenarios in alphabetical order.
func Names() (out []string) {
	entries, err := builtin.ReadDir("builtin")
	if err != nil {
		panic(err) // it is in the binary
	}
	for _, e := range entries {
		out = append(out, strings.TrimSuffix(e.Name(), ".yaml"))
	}
	return out
}

// StandardName stands for the scenarios of [Standard] in a list of scenarios.
const StandardName = "standard"

// Standard returns the names of the built-in scenarios that every built-in protocol can run, and in which the order
// of the regions does not matter.
func Standard() []string {
	return []string{
		"steady", "three-regions", "capacity", "leader-crash", "follower-crash", "partition-minority", "constrained",
		"flapping-link", "slow-follower", "lossy-link", "overload",
	}
}

// Builtin returns the built-in scenario with the given name, or nil if there is none.
func Builtin(name string) *Scenario {
	text, err := builtin.ReadFile("builtin/" + name + ".yaml")
	if err != nil {
		return nil
	}
	s, err := Parse(name, text)
	if err != nil {
		panic(fmt.Sprintf("scenario: %s: %v", name, err)) // a test reads all of them
	}
	s.Builtin = true
	return s
}

// Is reports whether arg looks like a scenario: a built-in name, a name that ends in .yaml or .yml,
// any existing file or pipe, or a combination.
func Is(arg string) bool {
	arg = Split(arg)[0]
	if Builtin(arg) != nil || strings.HasSuffix(arg, ".yaml") || strings.HasSuffix(arg, ".yml") {
		return true
	}
	info, err := os.Stat(arg)
	return err == nil && !info.IsDir()
}

// ofLoad matches the keys of the replies of Prometheus and CloudWatch, and a table whose first column is the time.
var ofLoad = regexp.MustCompile(`"(resultType|Datapoints)"|(?i)^\W{0,2}time(stamp)?"?[,;\t]`)

// Load returns the built-in scenario named arg, or else reads the file arg. Use ./name for a file
// that has the name of a built-in scenario. The file may also be a result of consbench run, and arg may name a
// combination; see [Split] and [LoadAll].
func Load(arg string) (*Scenario, error) {
	if parts := Split(arg); len(parts) > 1 {
		return LoadAll(parts)
	}
	if s := Builtin(arg); s != nil {
		return s, nil
	}
	f, err := os.Open(arg)
	if errors.Is(err, os.ErrNotExist) {
		hint := cmp.Or(suggest.Hint(arg, Names()), "; consbench scenario ls lists the built-in ones")
		return nil, fmt.Errorf("%q is neither a built-in scenario nor a file%s", arg, hint)
	}
	if err != nil {
		return nil, err
	}
	defer f.Close()
	info, err := f.Stat()
	switch {
	case err != nil:
		return nil, err
	case info.IsDir():
		return nil, fmt.Errorf("%s is a directory, not a scenario file", arg)
	}
	text, err := io.ReadAll(io.LimitReader(f, MaxSize+1))
	if err == nil && bytes.HasPrefix(bytes.TrimSpace(textfile.Decode(text)), []byte("{")) {
		whole, err := textfile.ReadAll(io.MultiReader(bytes.NewReader(text), f), maxResultSize, "a result file")
		if err != nil {
			return nil, fmt.Errorf("%s: %w", arg, err)
		}
		if whole = textfile.Decode(whole); ofResult.Match(whole) {
			return parseResult(arg, whole)
		}
	}
	isLoad := strings.EqualFold(filepath.Ext(arg), ".csv") || ofLoad.Match(text)
	switch {
	case err != nil:
		return nil, err
	case info.Mode().IsRegular() && info.Size() > MaxSize:
		text = make([]byte, MaxSize+1) // too large; Parse rejects it by size alone
	}
	s, err := Parse(arg, text)
	if err != nil && isLoad {
		return nil, fmt.Errorf("%s is not a scenario; to replay it as a recorded load, use --rate-file %s", arg, config.Quote(arg))
	}
	dir := filepath.Dir(arg)
	if err == nil && info.Mode().IsRegular() && dir != "/dev" && dir != "/dev/fd" { // not a pipe or redirected input
		s.Dir = dir
	}
	return s, err
}

// Alone returns the settings of a run of the scenario without flags or variables.
func (s *Scenario) Alone() *config.Input {
	in := config.NewInput(config.RunSettings)
	s.Assign(in)
	return in
}

// Assign adds the settings of the scenario to in. Relative file names are resolved against the
// directory of the scenario, so that the files can be kept together and run from anywhere.
func (s *Scenario) Assign(in *config.Input) {
	if s.files != nil {
		s.assignCombination(in)
	}
	if s.Result != nil {
		in.AssignSaved(s.Name, s.Result.configFor(in))
	}
	for _, set := range s.Settings {
		value := set.Value
		if config.NamesFile(set.Option, value) && !filepath.IsAbs(value) {
			value = filepath.Join(s.Dir, value)
			if !config.NamesFile(set.Option, value) { // Join turned ./epyc into a built-in name
				value = "./" + value
			}
		}
		origin := func(path string, line, column int) config.Origin {
			return config.Origin{Source: config.FromFile, Text: fmt.Sprintf("%s:%d:%d", s.Name, line, column), Path: path}
		}
		in.Assign(config.Assignment{Name: set.Option, Value: value, Origin: origin(set.Path, set.Line, set.Column), Locate: func(msg string) config.Origin {
			if set.Option == "fault" && !strings.HasPrefix(msg, config.Canonical("fault", set.Value)+":") {
				return config.Origin{}
			}
			return origin(set.Of(msg))
		}})
	}
}
