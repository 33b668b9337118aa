package result

// Outage returns the start time of the fault or operation that caused the longest unavailability, and
// the length of that unavailability, in nanoseconds. If none caused any, it returns [Run.Slowest].
func (r *Run) Outage() (at, length int64) {
	for i := range r.Faults {
		if f := &r.Faults[i]; f.Unavailable > length {
			at, length = f.At, f.Unavailable
		}
	}
	for i := range r.Operations {
		if o := &r.Operations[i]; o.Pause != nil && *o.Pause > length {
			at, length = o.Start(), *o.Pause
		}
	}
	if length == 0 {
		return r.Slowest()
	}
	return at, length
}

// Slowest returns when the command with the longest response time was due, and that response time,
// in nanoseconds. The due time is accurate to one interval of the series.
func (r *Run) Slowest() (at, length int64) {
	for _, s := range r.Series {
		if s.Longest != nil && *s.Longest > length {
			at, length = max(0, s.T-*s.Longest), *s.Longest
		}
	}
	return at, length
}
