package result

// TCP describes the connections between the replicas in the measured period.
type TCP struct {
	Segments      uint64 `json:"segments"`      // segments with data that all replicas sent, including retransmissions
	Retransmitted uint64 `json:"retransmitted"` // segments that were sent again
	Abandoned     uint64 `json:"abandoned"`     // how often a replica gave up a dead connection; both ends may do so

	// The shares of the period in which TCP held back data on a link that a proposer needed, by reason.
	Congestion    float64 `json:"congestion"`
	SendBuffer    float64 `json:"send_buffer"`
	ReceiveWindow float64 `json:"receive_window"`
}

// RetransmittedShare returns the fraction of the segments that were retransmissions.
func (t *TCP) RetransmittedShare() float64 {
	return float64(t.Retransmitted) / float64(max(t.Segments, 1))
}

// Limited returns the share of the period in which TCP held back data for any reason.
func (t *TCP) Limited() float64 { return min(1, t.Congestion+t.SendBuffer+t.ReceiveWindow) }
