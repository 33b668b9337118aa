package result

// SizeClass holds the results of the writes that have one of the weighted sizes of a run.
type SizeClass struct {
	Min      int     `json:"min_bytes"`
	Max      int     `json:"max_bytes"` // it exceeds Min if the class is a range
	Share    float64 `json:"share"`     // the configured weight, from 0 to 1
	Response Latency `json:"response_ns"`
}
