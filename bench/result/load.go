package result

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/internal/encoding/strictjson"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/textfile"
)

// maxFile is the size limit of a result file.
const maxFile = 256 << 20

// Load reads a result file and checks that it is complete and well formed. Errors name the file and
// the field. The caller must check that the runs succeeded, are correct and have the expected
// configuration.
func Load(path string) (*File, error) { return load(path, Parse) }

// load reads the file at path and parses it. Errors name the file.
func load[T any](path string, parse func([]byte) (*T, error)) (*T, error) {
	data, err := read(path)
	if err == nil {
		var file *T
		if file, err = parse(data); err == nil {
			return file, nil
		}
	}
	return nil, fmt.Errorf("%s: %w", path, err)
}

// LoadLeniently reads a result file that another version may have written, typically in order to
// replace it. The file must be JSON with the right schema name, but fields may be missing or
// unknown, and only [ValidateConfigs] checks values.
func LoadLeniently(path string) (*File, error) {
	return load(path, func(data []byte) (*File, error) {
		if err := checkSchema(data, Schema); err != nil {
			return nil, err
		}
		file := new(File)
		if err := json.Unmarshal(data, file); err != nil {
			return nil, err
		}
		return file, ValidateConfigs(file)
	})
}

// read reads a file of up to maxFile bytes.
func read(path string) ([]byte, error) {
	data, err := textfile.Read(path, maxFile, "a result file")
	return Redact(textfile.Decode(data)), err
}

// Parse is like [Load] but takes the contents of a file.
func Parse(data []byte) (*File, error) {
	file, err := parse(data, Schema, (*File).validate)
	if err == nil {
		for i := range file.Runs {
			file.Runs[i].SetClockStep(file.Environment.Floors.Clock)
		}
	}
	return file, err
}

// LoadElections is like [Load] for a result of consbench elections.
func LoadElections(path string) (*Elections, error) { return load(path, ParseElections) }

// ParseElections is like [LoadElections] but takes the contents of a file.
func ParseElections(data []byte) (*Elections, error) {
	return parse(data, ElectionsSchema, (*Elections).validate)
}

// parse decodes and validates a file that must have the given schema.
func parse[T any](data []byte, schema string, validate func(*T) error) (*T, error) {
	if err := checkSchema(data, schema); err != nil {
		return nil, err
	}
	file := new(T)
	if err := Unmarshal(data, file); err != nil {
		return nil, err
	}
	return file, validate(file)
}

// SchemaOf returns the schema that the JSON file at path declares, or "" if it cannot be read.
func SchemaOf(path string) string {
	var head struct {
		Schema string `json:"schema"`
	}
	if data, err := read(path); err != nil || json.Unmarshal(data, &head) != nil {
		return ""
	}
	return head.Schema
}

// HoldsElections reports whether the file at path has the schema of [Elections].
func HoldsElections(path string) bool {
	data, err := read(path)
	return err == nil && checkSchema(data, ElectionsSchema) == nil
}

// validate checks the constraints that the Go types cannot express.
func (e *Elections) validate() error {
	if _, err := time.Parse(time.RFC3339, e.Started); err != nil {
		return wrong("started", "%q is not a time such as 2006-01-02T15:04:05Z", e.Started)
	}
	if len(e.Settings) == 0 {
		return wrong("settings", "empty: nothing was measured")
	}
	seen := map[string]int{} // by configuration
	for i := range e.Settings {
		s := &e.Settings[i]
		bad := func(field, format string, args ...any) error {
			return wrong(fmt.Sprintf("settings[%d]%s", i, field), format, args...)
		}
		setting, err := json.Marshal(&s.Config)
		if err != nil {
			return bad(".config", "%v", err)
		}
		if first, twice := seen[string(setting)]; twice {
			return bad("", "duplicates settings[%d]", first)
		}
		seen[string(setting)] = i
		switch {
		case s.Trials < 1 || s.Trials > s.Config.Trials:
			return bad(".trials", "%d is out of range: expected 1 to config.trials, which is %d", s.Trials, s.Config.Trials)
		case s.Unfinished < 0 || s.Unfinished > s.Trials:
			return bad(".unfinished", "%d is out of range: expected 0 to %d", s.Unfinished, s.Trials)
		case s.SplitVoteRate < 0 || s.SplitVoteRate > 1:
			return bad(".split_vote_rate", "%v is out of range: expected 0 to 1", s.SplitVoteRate)
		case s.Rounds.Mean < 0 || s.Rounds.Max < 0:
			return bad(".rounds", "is negative")
		}
		for _, p := range []struct {
			name string
			of   *Phase
		}{{"detected", &s.Phases.Detected}, {"elected", &s.Phases.Elected}, {"announced", &s.Phases.Announced}, {"first_commit", &s.Phases.FirstCommit}} {
			if len(p.of.Quantiles) != 101 {
				return bad(".phases."+p.name+".quantiles_ns", "has %d values, expected 101", len(p.of.Quantiles))
			}
			for _, v := range append([]*int64{p.of.P50, p.of.P90, p.of.P99, p.of.P999, p.of.Max}, p.of.Quantiles...) {
				if v != nil && *v < 0 {
					return bad(".phases."+p.name, "%d is negative", *v)
				}
			}
			if s.Samples == nil {
				continue
			}
			if n := len(s.Samples.Of(p.name)); n != s.Trials {
				return bad(".samples."+p.name+"_ns", "has %d values for %d trials", n, s.Trials)
			}
			for k, v := range s.Samples.Of(p.name) {
				if v != nil && *v < 0 {
					return bad(fmt.Sprintf(".samples.%s_ns[%d]", p.name, k), "%d is negative", *v)
				}
			}
		}
		if p := s.Published; p != nil && len(p.Quantiles) != 101 {
			return bad(".published.quantiles_ns", "has %d values, expected 101", len(p.Quantiles))
		}
	}
	return nil
}

// checkSchema runs before the other checks, which are meaningless for a different schema.
func checkSchema(data []byte, want string) error {
	if err := strictjson.WellFormed(data); err != nil {
		return err
	}
	var fields map[string]json.RawMessage
	if json.Unmarshal(data, &fields) != nil || fields == nil {
		return wrong("", "not a result file: expected a JSON object")
	}
	raw, ok := fields["schema"]
	if !ok {
		return wrong("schema", "missing, so this is not a result file")
	}
	var schema string
	if json.Unmarshal(raw, &schema) != nil || string(raw) == "null" {
		return wrong("schema", "must be a string")
	}
	if other := OtherFile(schema); other != nil {
		return other
	}
	if schema != want {
		return wrong("schema", "%q is not supported here; expected %q", schema, want)
	}
	return nil
}

// validate checks the constraints that the Go types cannot express.
func (f *File) validate() error {
	if _, err := time.Parse(time.RFC3339, f.Started); err != nil {
		return wrong("started", "%q is not a time such as 2006-01-02T15:04:05Z", f.Started)
	}
	if len(f.Runs) == 0 {
		return wrong("runs", "empty: nothing was measured")
	}
	type identity struct {
		protocol, network, fingerprint string
		nodes, rep                     int
		seed                           uint64
	}
	seen := map[identity]int{}
	for i := range f.Runs {
		r := &f.Runs[i]
		path := fmt.Sprintf("runs[%d]", i)
		id := identity{r.Protocol, r.Network, r.Fingerprint, r.Nodes, r.Rep, r.Seed}
		if first, twice := seen[id]; twice {
			return wrong(path, "duplicates runs[%d]: %s, seed %d, rep %d", first, r.Name(), r.Seed, r.Rep)
		}
		seen[id] = i
		if err := r.validate(path); err != nil {
			return err
		}
	}
	return nil
}

// Name returns the label of the run in tables, such as raft/3/sim.
func (r *Run) Name() string { return fmt.Sprintf("%s/%d/%s", r.Protocol, r.Nodes, r.Network) }

func (r *Run) validate(path string) error {
	for name, text := range map[string]string{"protocol": r.Protocol, "network": r.Network} {
		if text == "" {
			return wrong(path+"."+name, "empty")
		}
	}
	if r.Nodes < 1 {
		return wrong(path+".nodes", "%d is not a valid number of nodes", r.Nodes)
	}
	if r.Error != "" && !r.FailedPartway() {
		return nil // it has no figures
	}
	if r.Fingerprint == "" {
		return wrong(path+".fingerprint", "empty")
	}
	return cmp.Or(r.unsigned().validate(path), r.validateOperations(path), r.Preference.validate(path))
}

type field struct {
	name  string
	value float64
}

// unsignedFields lists fields that must not be negative.
type unsignedFields []field

// add appends an optional field if it is set.
func (u *unsignedFields) add(name string, v *int64) {
	if v != nil {
		*u = append(*u, field{name, float64(*v)})
	}
}

// validate reports the first field that is negative.
func (u unsignedFields) validate(path string) error {
	if f := lists.Find(u, func(f field) bool { return f.value < 0 }); f != nil {
		return wrong(path+"."+f.name, "%g must not be negative", f.value)
	}
	return nil
}

// unsigned returns the values that must not be negative although their types are signed.
func (r *Run) unsigned() unsignedFields {
	p := &r.PerCommit
	fields := unsignedFields{
		{"rep", float64(r.Rep)}, {"measured_ns", float64(r.Measured)}, {"wall_ns", float64(r.Wall)},
		{"throughput_per_s", r.Throughput}, {"goodput_per_s", r.Goodput}, {"unavailable_ns", float64(r.Unavailable)},
		{"per_commit.messages", p.Messages}, {"per_commit.heartbeats", p.Heartbeats}, {"per_commit.catch_up", p.CatchUp},
		{"per_commit.wire_bytes", p.WireBytes}, {"per_commit.log_bytes", p.LogBytes}, {"per_commit.fsyncs", p.Fsyncs},
		{"per_commit.allocs", p.Allocs}, {"per_commit.cpu_ns", p.CPU}, {"instructions_per_commit", r.Instructions},
	}
	paths := []string{"latency_ns.response", "latency_ns.service", "latency_ns.commit", "latency_ns.execution", "latency_ns.read", "latency_ns.write"}
	for _, name := range slices.Sorted(maps.Keys(r.Histograms)) {
		paths = append(paths, "histograms_ns."+name)
	}
	for _, path := range paths {
		_, name, _ := strings.Cut(path, ".")
		l, at := r.NamedLatency(name), path+"."
		if l == nil {
			continue
		}
		for _, q := range []struct {
			name string
			v    *int64
		}{
			{"min", l.Min}, {"p50", l.P50}, {"p90", l.P90}, {"p99", l.P99}, {"p99.9", l.P999}, {"p99.99", l.P9999}, {"max", l.Max},
			{"shortest_wait", l.ShortestWait},
		} {
			fields.add(at+q.name, q.v)
		}
		if l.Mean != nil {
			fields = append(fields, field{at + "mean", *l.Mean})
		}
	}
	operations := func(at string, o *Kind) {
		if o != nil {
			fields = append(fields, field{at + ".throughput_per_s", o.Throughput}, field{at + ".goodput_per_s", o.Goodput}, field{at + ".unavailable_ns", float64(o.Unavailable)})
		}
	}
	if u := r.NodeUsage; u != nil {
		fields.add("node_usage.peak_rss_bytes", &u.PeakRSS)
		if u.CPUPerOperation != nil {
			fields = append(fields, field{"node_usage.cpu_per_operation_ns", *u.CPUPerOperation})
		}
	}
	operations("reads", r.Reads)
	operations("writes", r.Writes)
	for i, e := range r.Elections {
		fields = append(fields, field{fmt.Sprintf("elections[%d].rounds", i), float64(e.Rounds)})
	}
	for i, f := range r.Faults {
		fields = append(fields, field{fmt.Sprintf("faults[%d].unavailable_ns", i), float64(f.Unavailable)})
	}
	return fields
}
