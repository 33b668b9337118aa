package values

import "github.com/consbench/consbench/bench/result"

// addLag adds the metrics of replication lag.
func addLag(m map[string]ofRun) {
	for name, read := range map[string]func(*result.Lag) (value *int64, atLeast bool){
		"lag.max": func(l *result.Lag) (*int64, bool) { return l.Max, l.MaxAtLeast },
		"lag.end": func(l *result.Lag) (*int64, bool) { return l.End, l.EndAtLeast },
		"at_risk": func(l *result.Lag) (*int64, bool) { return &l.AtRisk, l.AtRiskAtLeast },
	} {
		m[name] = func(r *result.Run) (Figure, bool) {
			if r.Lag == nil {
				return Figure{}, false
			}
			field, atLeast := read(r.Lag)
			value, known := orUnknown(field)
			return Figure{Value: value, AtLeast: atLeast}, known
		}
	}
}
