package store

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// Kind identifies the command that wrote a result.
type Kind string

// Kinds of results.
const (
	Run        Kind = "run"
	Comparison Kind = "compare"
	Elections  Kind = "elections"
	Gate       Kind = "gate"
	Sweep      Kind = "sweep"
	Advice     Kind = "advise"
)

// kinds maps the schema of a result to its kind.
var kinds = map[string]Kind{
	result.Schema: Run, result.ComparisonSchema: Comparison, result.ElectionsSchema: Elections,
	result.GateSchema: Gate, result.SweepSchema: Sweep, result.AdviceSchema: Advice,
}

// Entry summarizes one result for a listing.
type Entry struct {
	ID          string             `json:"id"`   // SHA-256 of the file in UTF-8, in hexadecimal
	Path        string             `json:"path"` // relative to the store, with forward slashes
	Kind        Kind               `json:"kind"`
	Started     time.Time          `json:"started"`
	Environment result.Environment `json:"environment"`
	Revision    string             `json:"revision,omitempty"` // may be abbreviated; empty if unknown
	Modified    bool               `json:"modified,omitempty"` // the build had uncommitted changes
	Interrupted bool               `json:"interrupted,omitempty"`
	Runs        []Head             `json:"runs,omitempty"`    // only for the kind Run
	Config      config.Saved       `json:"-"`                 // a bench.Config, only for the kind Run
	Scenario    string             `json:"-"`                 // empty if no scenario was run
	About       string             `json:"about,omitempty"`   // a short description; for the kind Run, the caller sets it
	Verdict     string             `json:"verdict,omitempty"` // only for the kind Gate

	outside bool // Path is not below the store
}

// Short returns the abbreviated ID that listings show.
func (e *Entry) Short() string { return e.ID[:ShortID] }

// ShortID is the number of digits of an ID that are shown. MinID is the shortest prefix that Find
// accepts.
const (
	ShortID = 8
	MinID   = 4
)

// Head summarizes one run for a listing.
type Head struct {
	Protocol    string  `json:"protocol"`
	Network     string  `json:"network"`
	Nodes       int     `json:"nodes"`
	Seed        uint64  `json:"seed"`
	Fingerprint string  `json:"fingerprint"`
	Verdict     string  `json:"verdict"` // CORRECT, INCORRECT, ..., FAILED, INTERRUPTED
	Throughput  float64 `json:"throughput_per_s"`
	P99         *int64  `json:"response_p99_ns"`
	Unavailable int64   `json:"unavailable_ns"`

	P99AtLeast         bool `json:"response_p99_at_least,omitempty"` // P99 is only a lower bound
	UnavailableAtLeast bool `json:"unavailable_at_least,omitempty"`  // Unavailable is only a lower bound
}

// Name returns the protocol, cluster size and network, such as raft/3/sim.
func (h *Head) Name() string { return fmt.Sprintf("%s/%d/%s", h.Protocol, h.Nodes, h.Network) }

// IsCorrect reports whether the run was complete and passed every check.
func (h *Head) IsCorrect() bool { return strings.EqualFold(h.Verdict, string(result.OutcomeCorrect)) }

// file has the fields of a result file that a listing needs.
type file struct {
	Schema      string
	Started     string
	Environment result.Environment
	Interrupted bool
	Scenario    json.RawMessage
	Config      config.Saved
	Runs        []struct {
		Protocol, Network, Fingerprint, Error string
		Aborted                               string
		Health                                result.Health
		Nodes                                 int
		Seed                                  uint64
		Interrupted                           bool
		Throughput                            float64 `json:"throughput_per_s"`
		Unavailable                           int64   `json:"unavailable_ns"`
		UnavailableAtLeast                    bool    `json:"unavailable_at_least"`
		Latency                               struct {
			Response struct {
				P99          *int64
				Count        uint64
				Unanswered   uint64
				RankedLast   uint64 `json:"ranked_last"`
				ShortestWait *int64 `json:"shortest_wait"`
			}
		} `json:"latency_ns"`
		Verdict result.Verdict
	}
	Pairs    int
	Sides    []struct{ Name, Network string }
	Settings []struct {
		Config struct {
			Protocol string
			Nodes    int
		}
		Trials int
	}
	Curves []struct {
		Protocol string
		Points   []struct{}
	}
	Places  []struct{}
	Over    []struct{ Setting string }
	Against json.RawMessage // a string in a gate result, and another type in other results
	Verdict json.RawMessage
}

// parse returns the entry for the contents of a result file.
func parse(data []byte) (Entry, error) {
	var f file
	err := json.Unmarshal(result.Redact(data), &f) // the ID remains the hash of the original data
	kind, known := kinds[f.Schema]
	if err != nil || !known { // only files that are not valid results are parsed twice
		var other struct{ Schema string }
		if json.Unmarshal(data, &other) == nil && result.OtherFile(other.Schema) != nil {
			return Entry{}, result.OtherFile(other.Schema)
		}
	}
	if err != nil {
		return Entry{}, decodeError(data, err)
	}
	switch {
	case f.Schema == "":
		return Entry{}, errors.New("has no schema field, so it is not a consbench result")
	case !known:
		return Entry{}, fmt.Errorf("schema %q is not a result schema that this version supports", f.Schema)
	}
	started, err := time.Parse(time.RFC3339, f.Started)
	if err != nil {
		return Entry{}, fmt.Errorf("started: %q is not a time such as 2006-01-02T15:04:05Z", f.Started)
	}
	if err := f.Config.Validate(); err != nil {
		return Entry{}, fmt.Errorf("config: %w", err)
	}
	sum := sha256.Sum256(data)
	e := Entry{
		ID: hex.EncodeToString(sum[:]), Kind: kind, Started: started.UTC(), Environment: f.Environment, Interrupted: f.Interrupted,
	}
	e.Revision, e.Modified = f.Environment.Commit()
	return e, e.fill(&f)
}

// fill sets the fields that depend on the kind of result.
func (e *Entry) fill(f *file) error {
	switch e.Kind {
	case Run:
		e.Config, e.Scenario = f.Config, textOf(f.Scenario)
		for i := range f.Runs {
			r := &f.Runs[i]
			switch {
			case r.Protocol == "" || r.Network == "" || r.Nodes < 1:
				return fmt.Errorf("runs[%d]: protocol, network or nodes is missing", i)
			case r.Throughput < 0 || r.Unavailable < 0 || r.Latency.Response.P99 != nil && *r.Latency.Response.P99 < 0:
				return fmt.Errorf("runs[%d]: a measurement is negative", i)
			}
			l := &r.Latency.Response
			response := result.Latency{Count: l.Count, Unanswered: l.Unanswered, RankedLast: l.RankedLast, ShortestWait: l.ShortestWait}
			p99 := l.P99
			e.Runs = append(e.Runs, Head{
				Protocol: r.Protocol, Network: r.Network, Nodes: r.Nodes, Seed: r.Seed, Fingerprint: r.Fingerprint,
				Throughput: r.Throughput, P99: p99, Unavailable: r.Unavailable,
				P99AtLeast: p99 != nil && response.QuantileAtLeast(.99, float64(*p99)), UnavailableAtLeast: r.UnavailableAtLeast,
				Verdict: (&result.Run{Error: r.Error, Interrupted: r.Interrupted, Aborted: r.Aborted, Health: r.Health, Verdict: r.Verdict}).OutcomeWord(),
			})
		}
		if len(e.Runs) == 0 {
			return errors.New("runs is empty: nothing was measured")
		}
	case Comparison:
		var names []string
		for _, s := range f.Sides {
			names = append(names, s.Name)
		}
		e.About = strings.Join(names, " ") + ", pairs: " + strconv.Itoa(f.Pairs)
	case Elections:
		var names []string
		trials := 0
		for _, s := range f.Settings {
			names = append(names, s.Config.Protocol)
			trials += s.Trials
		}
		e.About = fmt.Sprintf("%s, settings: %d, trials: %d", strings.Join(lists.Unique(names), " "), len(f.Settings), trials)
	case Gate:
		e.About, e.Verdict = "baselines", strings.ToUpper(textOf(f.Verdict))
		if revision := textOf(f.Against); revision != "" {
			e.About = "against " + revision
		}
	case Advice:
		e.About = fmt.Sprintf("placements: %d", len(f.Places))
	case Sweep:
		var names []string
		points := 0
		for _, c := range f.Curves {
			names = append(names, c.Protocol)
			points += len(c.Points)
		}
		e.About = strings.Join(lists.Unique(names), " ")
		for _, o := range f.Over {
			e.About += " over " + o.Setting
		}
		e.About += fmt.Sprintf(", points: %d", points)
	}
	return nil
}

// textOf returns the value of a JSON string, or "" if raw is not a string.
func textOf(raw json.RawMessage) string {
	var s string
	_ = json.Unmarshal(raw, &s) // Any other value leaves s empty.
	return s
}

// decodeError turns a JSON error into a description of what is wrong with the file.
func decodeError(data []byte, err error) error {
	var syntax *json.SyntaxError
	var kind *json.UnmarshalTypeError
	switch {
	case len(data) == 0:
		return errors.New("is empty")
	case errors.As(err, &syntax) && strings.Contains(err.Error(), "unexpected end"):
		return fmt.Errorf("is truncated: it ends in the middle of a value (%d bytes)", len(data))
	case errors.As(err, &syntax):
		return fmt.Errorf("is not JSON: %w (byte %d)", err, syntax.Offset)
	case errors.As(err, &kind):
		return fmt.Errorf("%s: found %s, expected %s (byte %d)", strings.ToLower(kind.Field), kind.Value, kind.Type.Kind(), kind.Offset)
	}
	return err
}

// Machine describes the properties that determine the figures of live runs: the processor, the
// available CPUs, the operating system and the memory. Results from one machine get the same text.
func Machine(e *result.Environment) string {
	quota := ""
	if e.Quota > 0 {
		quota = fmt.Sprintf(", CPU quota %.3g", e.Quota)
	}
	return fmt.Sprintf("%s, %d CPUs%s, GOMAXPROCS %d, %s/%s, %.0f GiB", e.CPU, e.CPUs, quota, e.GOMAXPROCS, e.OS, e.Arch, math.Round(float64(e.Memory)/(1<<30)))
}

// UnlikeText says that the results a and b come from machines with the differences that [Unlike] has listed.
func UnlikeText(a, b string, differences []string) string {
	return fmt.Sprintf("%s and %s were measured on different machines (%s), which may explain any difference",
		a, b, strings.Join(differences, ", "))
}

// Unlike lists the differences between two machines.
func Unlike(a, b *result.Environment) []string {
	var out []string
	differ := func(name string, x, y any) {
		if x != y {
			out = append(out, fmt.Sprintf("%s %v and %v", name, x, y))
		}
	}
	gib := func(e *result.Environment) string {
		return fmt.Sprintf("%.0f GiB", math.Round(float64(e.Memory)/(1<<30)))
	}
	differ("CPU", a.CPU, b.CPU)
	differ("CPUs", a.CPUs, b.CPUs)
	differ("CPU quota", a.Quota, b.Quota)
	differ("GOMAXPROCS", a.GOMAXPROCS, b.GOMAXPROCS)
	differ("system", a.OS+"/"+a.Arch, b.OS+"/"+b.Arch)
	differ("memory", gib(a), gib(b))
	return out
}
