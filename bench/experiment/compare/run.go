package compare

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/experiment/internal/paired"
	"github.com/consbench/consbench/bench/experiment/internal/parallel"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/outage"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
)

const maxSides = 26 // verbose reports label the sides with letters

// Side is one side of a comparison.
type Side struct {
	Name   string
	Config bench.Config // must have exactly one protocol
	Path   string       // path of File
	File   *result.File // if set, these recorded runs are used and the side is not run

	// Source, if it is not nil, supplies the runs of this side instead of [Options.Run].
	Source paired.Source

	Capacity *result.Capacity // the search that chose its clients, or nil
	Dropped  []string         // see [result.Side.Dropped]
}

// Recorded returns the side of the runs of one protocol in a file. cfg is the configuration of the file.
func Recorded(name, path string, file *result.File, cfg bench.Config, protocol string) Side {
	s := Side{Name: name, Path: path, File: file}
	s.Config = cfg.Without(file.SkippedBy(protocol)).WithClientsOf(protocol)
	s.Config.Protocols = []string{protocol}
	if run := lists.Find(file.Runs, func(r result.Run) bool { return r.Protocol == protocol }); run != nil {
		s.Capacity, s.Config.Saturate = run.Capacity, run.Capacity != nil
	}
	return s
}

// Options configure a comparison.
type Options struct {
	Pairs int // number of live pairs, or of seeds in simulation; seeds are added if there are too few elections
	// ChooseSeeds adds seeds to a simulation, as far as its budget allows. It lowers the number of live pairs that are slow.
	ChooseSeeds bool
	// ChooseDuration lengthens runs that have too few samples for the key percentiles, and live runs that start slowly.
	// It is only for sides that have the same duration and no schedule.
	ChooseDuration bool
	// AwaitRecovery lengthens live runs until they include the end of their outages. It is only for sides that have the
	// same duration, and whose schedule has only faults.
	AwaitRecovery bool
	// ShortenRuns lets the later runs of a row of a table end soon after their failover. It is only for rows that the
	// longest outage or a failover time decides.
	ShortenRuns bool
	// Jobs is the highest number of simulations that run in parallel. It does not affect the result.
	Jobs int
	// CountsAllocations also compares the metrics of simulations that are counted for the whole process, so they run one
	// at a time. Such a metric in Metrics has the same effect.
	CountsAllocations bool

	Differences []result.Difference
	Metrics     []string // see [result.Comparison.Metrics]
	// Run executes one run, as [bench.Run] does.
	Run      func(context.Context, bench.Config, bench.Progress) (*result.File, error)
	Progress bench.Progress
	// Interim, if it is not nil, is called when further runs have finished. soFar returns the comparison as if it had been
	// interrupted now. Both are valid only during the call.
	Interim  func(soFar func() *result.Comparison)
	Estimate func(string) // is told how long the live pairs will take, if that is long; may be nil
}

// Check returns an error if the sides cannot be compared.
func Check(sides []Side) error {
	if len(sides) < 2 {
		return errors.New("a comparison needs two sides, such as: consbench compare raft multipaxos")
	}
	if len(sides) > maxSides {
		return fmt.Errorf("too many sides: %d (the maximum is %d)", len(sides), maxSides)
	}
	if s := lists.Find(sides, func(s Side) bool { return len(s.Config.Protocols) != 1 }); s != nil {
		return fmt.Errorf("%s has the protocols %q, but a side must have exactly one", s.Name, s.Config.Protocols)
	}
	sim := lists.Find(sides, simulated)
	live := lists.Find(sides, func(s Side) bool { return !simulated(s) })
	if sim != nil && live != nil {
		return fmt.Errorf("%s is simulated and %s is live: simulated and real time cannot be compared", sim.Name, live.Name)
	}
	return nil
}

func simulated(s Side) bool { return s.Config.Network == bench.NetworkSim }

// Run compares the first side with each of the others. If ctx is canceled, it compares the
// completed pairs and also returns [bench.ErrInterrupted].
func Run(ctx context.Context, sides []Side, o Options) (*result.Comparison, error) {
	if err := Check(sides); err != nil {
		return nil, err
	}
	r := newRunner(ctx, sides, o)
	err := r.fresh()
	r.finish()
	return r.c, err
}

// newRunner returns a runner that has only the samples of the recorded sides.
func newRunner(ctx context.Context, sides []Side, o Options) *runner {
	r := &runner{ctx: ctx, sides: slices.Clone(sides), o: o, pooled: map[pool]*hdrhistogram.Histogram{}, c: &result.Comparison{
		Schema: result.ComparisonSchema, Started: time.Now().UTC().Format(time.RFC3339),
		Exact: simulated(sides[0]), Pairs: o.Pairs, Metrics: o.Metrics,
		Confidence: stat.DefaultConfidence, Power: stat.DefaultPower, Tolerance: stat.DefaultTolerance,
		Differences: append([]result.Difference{}, o.Differences...),
	}}
	isProcessWide := func(metric string) bool { return !measure.Lookup(metric).Exact }
	if o.CountsAllocations || slices.ContainsFunc(o.Metrics, isProcessWide) {
		r.o.CountsAllocations, r.o.Jobs = true, 1
	}
	if r.o.Progress == nil {
		r.o.Progress = func(bench.Update) {}
	}
	for _, s := range sides {
		definitions := measure.Definitions
		if s.File != nil {
			definitions = s.File.Environment.Definitions
		}
		r.c.Sides = append(r.c.Sides, result.Side{
			Definitions: definitions, Name: s.Name, File: s.Path, Protocol: s.Config.Protocols[0], Network: s.Config.Network, Config: s.Config.Saved(), Samples: []result.Sample{},
			Capacity: s.Capacity, Dropped: s.Dropped,
		})
	}
	for i := range sides {
		if f := sides[i].File; f != nil {
			r.recorded(i, f)
		}
	}
	return r
}

// finish derives the verdicts and the notes from the samples so far.
func (r *runner) finish() {
	r.storeHistograms()
	for i := range r.c.Sides {
		side := &r.c.Sides[i]
		side.Capacity = r.sides[i].Capacity.After(side.Limit())
	}
	Judge(r.c)
	if r.c.Notes == nil { // Further seeds do not change them, and the caller may have added its own.
		r.c.Notes = r.notes()
	}
	r.c.RunWarnings = r.c.CountWarnings()
}

// offerInterim calls [Options.Interim].
func (r *runner) offerInterim() {
	if r.o.Interim == nil {
		return
	}
	r.o.Interim(func() *result.Comparison {
		copied := *r
		copied.c = new(*r.c)
		copied.c.Sides, copied.c.Interrupted = slices.Clone(r.c.Sides), true
		copied.finish()
		return copied.c
	})
}

type runner struct {
	unhealthy bool // a run left an external cluster unhealthy, so no other may follow

	ctx   context.Context
	sides []Side
	o     Options
	c     *result.Comparison

	ran    bool // a run was executed here, so the environment describes this machine
	pooled map[pool]*hdrhistogram.Histogram

	limiter   *parallel.Limiter
	work      float64       // of the seeds after the pilot, in the unit of budget
	seedWork  float64       // of one of the latest seeds
	lastEvent time.Duration // the latest [lastEvent] of all runs
	short     time.Duration // the duration of further runs, or 0 if they are whole
}

// pool names the latencies of one kind of operation in all good runs of a side.
type pool struct {
	side int
	kind string
}

// recorded adds the runs of a file as samples. Simulated runs are paired by seed, and live runs by
// their position in the file.
func (r *runner) recorded(i int, f *result.File) {
	if r.c.Environment.Go == "" {
		r.c.Environment = f.Environment
	}
	pair := 0
	for j := range f.Runs {
		run := &f.Runs[j]
		if run.Protocol != r.sides[i].Config.Protocols[0] {
			continue
		}
		s := SampleWithRegions(run, &r.sides[i].Config, pair)
		if r.c.Exact {
			s.Pair = int(run.Seed - r.firstSeed())
		}
		r.add(i, s, run)
		pair++
	}
}

// firstSeed returns the seed of pair 0.
func (r *runner) firstSeed() uint64 {
	if fresh := lists.Find(r.sides, func(s Side) bool { return s.File == nil }); fresh != nil {
		return fresh.Config.Seed
	}
	return r.sides[0].Config.Seed
}

// SampleOf extracts the values that a comparison stores for a run of cfg.
func SampleOf(run *result.Run, cfg *bench.Config, pair int) result.Sample {
	s := result.Sample{Pair: pair, Seed: run.Seed, Status: run.Outcome().Status(), Detail: run.Reason(), Disturbed: bench.Disturbed(run)}
	for _, w := range run.CodedWarnings() {
		s.Warnings = append(s.Warnings, w.Text)
		s.WarningCodes = append(s.WarningCodes, w.Code)
	}
	s.Aborted = run.Outcome() == result.OutcomeAborted
	if run.Health.Worse() {
		s.Unhealthy = run.Health.Advice()
	}
	if s.Status != result.Good {
		return s
	}
	s.SetState(run.State, run.StateEvidence)
	s.OrdinaryGap, s.LongestOutage = run.OrdinaryGap, run.LongestOutage
	s.RegionalOutage = len(outage.Regional(run)) > 0
	s.LoadHidOutage = finding.LoadHidOutage(run)
	if run.Downtime != nil {
		s.LongestUncounted = run.Downtime.LongestUncounted
	}
	s.Findings = slices.DeleteFunc(finding.Serious(cfg, run), func(f result.Finding) bool {
		// Verdicts depend on the state, so reports state these findings from there.
		return f.Code == result.FindingOverloaded || f.Code == result.FindingUnrecovered && s.State == result.StateStalled
	})
	s.Parts = run.Parts
	s.EmptySnapshot = finding.HadEmptySnapshot(run)
	s.Bottleneck, s.Limit, s.Hidden = run.Bottleneck(), run.Limit, run.Hidden
	s.Values, s.Elections, s.Never, s.Waited = map[string]float64{}, map[string][]int64{}, map[string]int{}, map[string][]int64{}
	s.Faults = injectedFaults(run)
	s.SkippedFaults = len(run.Faults) - s.Faults
	s.Caused = causedElections(run)
	if s.Faults > 0 {
		s.HitLeader = hitLeader(run)
	}
	for _, m := range measure.Metrics() {
		if values, never, known := values.OfElections(run, m.Name); known {
			s.Elections[m.Name] = values
			if never > 0 {
				s.Never[m.Name] = never
			}
		}
		for _, f := range values.OfFailovers(run, m.Name) {
			if f.AtLeast {
				s.Waited[m.Name] = append(s.Waited[m.Name], int64(f.Value))
			}
		}
		AddValue(&s, run, m.Name)
	}
	return s
}

func injectedFaults(run *result.Run) int {
	return lists.Count(run.Faults, func(f result.Fault) bool { return f.Skipped == "" })
}

func causedElections(run *result.Run) int {
	return lists.Count(run.Elections, func(e result.Election) bool { return e.Crash != nil })
}

// AddValue copies a metric of a run to its sample, if the run has a value for it.
func AddValue(s *result.Sample, run *result.Run, metric string) {
	if f, known := values.Of(run, metric); known {
		s.Values[metric] = f.Value
		if f.AtLeast && !slices.Contains(s.AtLeast, metric) {
			s.AtLeast = append(s.AtLeast, metric)
		}
	}
}

// DropProcessWide removes the metrics that cannot be attributed to one of several parallel runs.
func DropProcessWide(s *result.Sample) {
	for _, m := range measure.Metrics() {
		if !m.Exact {
			delete(s.Values, m.Name)
		}
	}
}

// add records a sample of run, which is nil if the run has no result. A good sample from the warm-up is
// discarded.
func (r *runner) add(i int, s result.Sample, run *result.Run) {
	side := &r.c.Sides[i]
	if run != nil {
		side.Setup, side.Nearest = run.Setup, side.Nearest || run.Nearest
		side.ClientRouting = cmp.Or(side.ClientRouting, run.ClientRouting)
		side.Forwards = side.Forwards || run.Forwarded > 0
		side.NoConflicts = side.NoConflicts || run.Warned(result.WarnNoConflicts)
	}
	switch s.Status {
	case result.Good:
		if s.Pair < 0 && !r.c.Exact {
			return
		}
		side.Good++
		if s.FailoverOnly {
			break
		}
		for _, metric := range r.o.Metrics {
			if !measure.IsRegistered(metric) {
				AddValue(&s, run, metric)
			}
		}
		r.poolLatencies(i, run)
	case result.Incorrect:
		side.Incorrect++
	case result.Undecided:
		side.Undecided++
	case result.Failed:
		side.Failed++
	default:
		side.Interrupted++
	}
	side.Samples = append(side.Samples, s)
}

// poolLatencies adds the latencies of a good run to those of its side.
func (r *runner) poolLatencies(side int, run *result.Run) {
	for kind, latency := range keyLatencies(run) {
		h, err := hdrhistogram.Decode([]byte(latency.HDR))
		switch all := r.pooled[pool{side, kind}]; {
		case latency.Count == 0 || err != nil: // a damaged histogram in a recorded file affects only the plot
		case all == nil:
			r.pooled[pool{side, kind}] = h
		default:
			all.Merge(h)
		}
	}
}

// storeHistograms copies the pooled latencies to the sides.
func (r *runner) storeHistograms() {
	for of, h := range r.pooled {
		side := &r.c.Sides[of.side]
		if side.Histograms == nil {
			side.Histograms = map[string]string{}
		}
		if encoded, err := h.Encode(hdrhistogram.V2CompressedEncodingCookieBase); err == nil {
			side.Histograms[of.kind] = string(encoded)
		}
	}
}
