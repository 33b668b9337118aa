package result

// Preference describes where the leader was in a run with the operation prefer. It rests on the leader at the start of
// each interval of [Run.Series], so its times have the resolution of that series.
type Preference struct {
	Target string `json:"target"` // as written in the schedule: node 1, region eu-west-1 ...

	Away       int64 `json:"away_ns"`               // the time in which no preferred replica led; see the metric leader.away
	Leaderless int64 `json:"leaderless_ns"`         // the part of Away in which nobody led
	Absences   int   `json:"absences"`              // the number of separate times that Away consists of
	AwayAtEnd  bool  `json:"away_at_end,omitempty"` // the last of them had not ended when the measured period did

	// The response times of the commands that were due while a preferred replica led, and while another one did.
	// Each is nil if there was no such command.
	Preferred *Latency `json:"preferred_ns,omitempty"`
	Elsewhere *Latency `json:"elsewhere_ns,omitempty"`
}

func (p *Preference) validate(path string) error {
	if p == nil {
		return nil
	}
	unsigned := unsignedFields{
		{"away_ns", float64(p.Away)}, {"leaderless_ns", float64(p.Leaderless)}, {"absences", float64(p.Absences)},
	}
	return unsigned.validate(path + ".preference")
}
