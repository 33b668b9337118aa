package result

// SecondLeader is a time in which a described server claimed to lead while another one kept serving the clients.
type SecondLeader struct {
	Node    uint32 `json:"node"`    // the one that only claimed to lead
	Serving uint32 `json:"serving"` // the one that served the clients

	// From and Until are nanoseconds since the start of the measured period.
	From  int64 `json:"from_ns"`
	Until int64 `json:"until_ns"`
}

// Length returns the nanoseconds from From to Until.
func (s *SecondLeader) Length() int64 { return s.Until - s.From }
