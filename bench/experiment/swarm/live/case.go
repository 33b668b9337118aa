package live

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/support/textfile"
)

// Schema identifies the format in which cases are saved.
const Schema = "consbench.live-case/v1"

// maxCase bounds a saved case, in bytes.
const maxCase = 1 << 20

// Case is one run of a search.
type Case struct {
	Schema   string            `json:"schema"`
	Protocol string            `json:"protocol"`
	Seed     uint64            `json:"seed"`               // 0 for the runs that precede the search
	Settings map[string]string `json:"settings"`           // flags of consbench run, by name
	Faults   []string          `json:"faults"`             // arguments of --fault
	Upgrades bool              `json:"upgrades,omitempty"` // its restarts need --upgrade-to
}

// caseSettings lists the settings that a case may have. None of them starts a program or names a server.
var caseSettings = []string{
	"nodes", "duration", "rate", "clients", "think-time", "keys", "batch", "delay", "jitter", "storage", "size",
	"election-timeout", "heartbeat", "pre-vote", "check-quorum",
}

// duration returns the length of the measured period of a case that the search has made.
func (c *Case) duration() time.Duration {
	d, _ := time.ParseDuration(c.Settings["duration"])
	return d
}

// Write writes the case in the form that [Read] reads.
func (c *Case) Write(w io.Writer) error {
	e := json.NewEncoder(w)
	e.SetEscapeHTML(false)
	e.SetIndent("", "  ")
	return e.Encode(c)
}

// IsCase reports whether path is a regular file that names [Schema], even if it is otherwise invalid. A pipe is left
// unread for the caller.
func IsCase(path string) bool {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return false
	}
	data, err := textfile.Read(path, maxCase, "a saved case")
	return err == nil && bytes.Contains(textfile.Decode(data), []byte(Schema))
}

// Read reads a saved case. Unknown fields and settings are an error.
func Read(path string) (*Case, error) {
	data, err := textfile.Read(path, maxCase, "a saved case")
	if err != nil {
		return nil, err
	}
	return parse(textfile.Decode(data))
}

func parse(data []byte) (*Case, error) {
	c := new(Case)
	d := json.NewDecoder(bytes.NewReader(data))
	d.DisallowUnknownFields()
	if err := d.Decode(c); err != nil {
		return nil, fmt.Errorf("not a saved case: %w", err)
	}
	if c.Schema != Schema {
		return nil, fmt.Errorf("not a saved case: schema is %q, not %q", c.Schema, Schema)
	}
	_, err := c.config(config.Defaults())
	return c, err
}

// The clients of a case with a rate. Few requests are open, because each new leader gets all open reads again.
const clients, inflight = 4, 4

// config returns the configuration of the case's run, given that of the search.
func (c *Case) config(cfg config.Config) (config.Config, error) {
	cfg.Seed, cfg.Faults = c.Seed, c.Faults
	if !c.Upgrades {
		cfg.UpgradeTo = ""
	}
	cfg.Check = config.CheckLinearizable
	cfg.Clients, cfg.Inflight = clients, inflight
	if c.hasHeavyLoad() {
		cfg.Rate, cfg.Inflight = 0, 1
	}
	cfg.Warmup = 0
	for _, name := range slices.Sorted(maps.Keys(c.Settings)) {
		if !slices.Contains(caseSettings, name) {
			return cfg, fmt.Errorf("a case cannot have the setting %q, only %q", name, caseSettings)
		}
		if err := config.RunSettings.Find(name).Value(&cfg).Set(c.Settings[name]); err != nil {
			return cfg, fmt.Errorf("%s: %w", name, err)
		}
	}
	_, err := cfg.Schedule()
	return cfg, err
}
