package result

// Omission describes a check, or a part of one, that did not cover everything. A verdict makes no
// claim about what was omitted.
type Omission struct {
	Check  string `json:"check"`  // what was not checked in full
	Extent string `json:"extent"` // OmissionSkipped or OmissionSampled
	Reason string `json:"reason"`
}

// The extents of an [Omission].
const (
	OmissionSkipped = "skipped" // it was not checked
	OmissionSampled = "sampled" // only a sample was checked
)

// CheckCompareAndSet is the [Omission.Check] of a program that does not support that operation. It is also the metric
// of the row of a gate for a program that has lost it.
const CheckCompareAndSet = "compare-and-set"
