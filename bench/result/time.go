package result

import "time"

// FormatTime returns a time of day as results and exports have it: in RFC 3339, in UTC, and with milliseconds. It returns
// "" for the zero time.
func FormatTime(t time.Time) string {
	if t.IsZero() {
		return ""
	}
	return t.UTC().Format("2006-01-02T15:04:05.000Z07:00")
}

// TimeOfDay converts nanoseconds since the start of the measured period. It returns the zero time if the run has no
// [Run.MeasuredFrom].
func (r *Run) TimeOfDay(ns int64) time.Time {
	from, err := time.Parse(time.RFC3339, r.MeasuredFrom)
	if err != nil {
		return time.Time{}
	}
	return from.Add(time.Duration(ns))
}
