package result

// Router describes the work of passing messages between the processes that --exec started, in the
// measured period.
type Router struct {
	Messages float64 `json:"messages_per_s"` // lines that the nodes printed
	Delay    float64 `json:"delay_ns"`       // mean time from reading a line to writing it, less the modelled delay
	Busy     float64 `json:"busy"`           // share of the time that its event loop spent routing

	// Proxied is set if the nodes' connections passed through the proxy. Their bytes are then known, although
	// the run is opaque.
	Proxied bool `json:"proxied,omitempty"`
}
