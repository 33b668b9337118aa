package result

// SweepDiffSchema names the format of [SweepDiff].
const SweepDiffSchema = "consbench.sweepdiff/v1"

// SweepDiff compares two sweeps, A and B, over the same setting, curve by curve.
type SweepDiff struct {
	Schema    string           `json:"schema"`
	Names     [2]string        `json:"names,omitzero"` // of A and B
	Setting   string           `json:"setting"`
	Exact     bool             `json:"exact"`               // both sweeps are simulated
	Redefined bool             `json:"redefined,omitempty"` // the sweeps were recorded with different versions of the metric definitions
	Means     bool             `json:"means,omitempty"`     // both sweeps have means, so the averages of the points are means and not medians
	Options   []Difference     `json:"options"`
	Curves    []SweepCurveDiff `json:"curves"`
	OnlyCurve [2][]string      `json:"only_curves"` // curves that are only in A and only in B

	RunWarnings []CountedWarning `json:"run_warnings,omitempty"`
	FailedRuns  []FailedRuns     `json:"failed_runs,omitempty"` // of both sweeps
}

// SweepCurveDiff compares a curve that is in both sweeps.
type SweepCurveDiff struct {
	Curve    string           `json:"curve"`
	Points   []SweepPointDiff `json:"points"`
	Only     [2][]string      `json:"only_values"` // values that have a good run only in A and only in B
	Knee     [2]string        `json:"knee"`        // value at the knee; empty if there is none
	Overload [2]string        `json:"overload"`    // where overload occurred; empty if it did not
	Found    *[2]string       `json:"found"`       // searches: the highest value that met the objective; empty if none did
}

// SweepPointDiff compares the two sweeps at one value of the setting. Unknown figures are null.
type SweepPointDiff struct {
	Value       string      `json:"value"`
	Throughput  [2]*float64 `json:"throughput_per_s"`                // averages over the runs
	P99         [2]*float64 `json:"response_p99_ns"`                 // averages over the runs
	Mean        [2]*float64 `json:"response_mean_ns"`                // averages over the runs
	P99AtLeast  [2]bool     `json:"response_p99_at_least,omitzero"`  // P99 is only a lower bound
	MeanAtLeast [2]bool     `json:"response_mean_at_least,omitzero"` // Mean is only a lower bound
	Redefined   string      `json:"redefined,omitempty"`             // the metrics that the two sweeps define differently, separated by commas
	Runs        [2]int      `json:"runs"`                            // number of good runs

	// Against holds the verdicts on B, as in [SweepPoint]. Live sweeps have none, because their runs were not interleaved.
	Against *Against `json:"against,omitempty"`

	// Sources are the points of A and B, for the report.
	Sources [2]*SweepPoint `json:"-"`
}
