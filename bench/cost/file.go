package cost

import (
	"embed"
	"encoding/json"
	"fmt"
	"io/fs"
	"slices"
	"strings"
)

// File is a cost model file (schema consbench.cost/v1): a model and how it was obtained.
type File struct {
	Schema   string       `json:"schema"`
	About    string       `json:"about"`              // describes the machine or the source of the figures
	Network  string       `json:"network,omitempty"`  // network of the calibration runs
	Protocol string       `json:"protocol,omitempty"` // protocol of the calibration runs
	Model    Model        `json:"model"`
	Errors   *Model       `json:"standard_errors,omitempty"` // standard error of each time coefficient
	Fitted   []Comparison `json:"fitted,omitempty"`          // runs that the model was fitted to
	Held     []Comparison `json:"held_out,omitempty"`        // runs held out to validate the model
}

// Comparison holds the measured and predicted throughput of one run on one CPU.
type Comparison struct {
	Run        string     `json:"run"`              // flags of the run
	Throughput [2]float64 `json:"throughput_per_s"` // measured and predicted commands per second of CPU time
}

// Recommended is the name of the built-in model that hints suggest and that advise uses by default.
// Results record only the name of a built-in model, so a new calibration needs a new name.
const Recommended = "epyc"

//go:embed models/*.json
var models embed.FS

// Names returns the names of the built-in models.
func Names() (out []string) {
	entries, err := fs.ReadDir(models, "models")
	if err != nil {
		panic(err) // they are part of the program
	}
	for _, e := range entries {
		out = append(out, strings.TrimSuffix(e.Name(), ".json"))
	}
	slices.Sort(out)
	return out
}

// Builtin returns the built-in model with the given name, or nil if there is none. A path such as
// ./epyc is not the name of a built-in model.
func Builtin(name string) *Model {
	data, err := models.ReadFile("models/" + name + ".json")
	if err != nil {
		return nil
	}
	f := new(File)
	if err := json.Unmarshal(data, f); err != nil {
		panic(fmt.Sprintf("cost: model %s: %v", name, err))
	}
	return &f.Model
}
