package config

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/consbench/consbench/bench/cost"
	"github.com/consbench/consbench/bench/internal/encoding/strictjson"
	"github.com/consbench/consbench/bench/support/suggest"
	"github.com/consbench/consbench/bench/support/textfile"
)

// maxCostFile is the size limit of a cost model file.
const maxCostFile = 1 << 20

// LoadCost returns the built-in cost model with the given name, or else reads the model from the
// file with that name.
func LoadCost(name string) (*cost.Model, error) {
	if m := cost.Builtin(name); m != nil {
		return m, nil
	}
	data, err := textfile.Read(name, maxCostFile, "a cost model")
	if errors.Is(err, fs.ErrNotExist) {
		names := append(cost.Names(), "none")
		return nil, fmt.Errorf("%q is not %s or a file%s", name, strings.Join(names, ", "), suggest.Hint(filepath.Base(name), names))
	}
	if info, statErr := os.Stat(name); statErr == nil && info.IsDir() {
		return nil, fmt.Errorf("%s is a directory, not a cost model; create one with consbench calibrate -o cost.json", name)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	file, err := ParseCost(data)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return &file.Model, nil
}

// ShadowedCost returns a warning if the cost setting names a built-in model while a file of that
// name exists, and "" otherwise. A name from a scenario is looked up in scenarioDir.
func (in *Input) ShadowedCost(scenarioDir string) string {
	for _, a := range in.assigned {
		if a.Name != "cost" || a.saved != nil || cost.Builtin(a.Value) == nil {
			continue
		}
		path := a.Value
		if a.Origin.Source == FromFile {
			path = filepath.Join(scenarioDir, path)
		}
		if info, err := os.Stat(path); err == nil && info.Mode().IsRegular() {
			return fmt.Sprintf("%s: using the built-in cost model %s, not the file %s; write ./%[2]s to use the file", a.Origin.Text, a.Value, path)
		}
	}
	return ""
}

// ParseCost parses a cost model file. Every coefficient must be present, even if it is 0.
func ParseCost(data []byte) (*cost.File, error) {
	if len(data) > maxCostFile {
		return nil, &textfile.TooLargeError{Limit: maxCostFile, What: "a cost model"}
	}
	f := new(cost.File)
	if err := strictjson.Unmarshal(textfile.Decode(data), f); err != nil {
		return nil, err
	}
	if f.Schema != cost.Schema {
		return nil, fmt.Errorf("schema: %.60q is not %s, the schema that consbench calibrate writes", f.Schema, cost.Schema)
	}
	return f, f.Model.Validate()
}
