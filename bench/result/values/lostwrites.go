package values

import "github.com/consbench/consbench/bench/result"

// lostWrites counts the acknowledged writes that the leader lacked at the end. Of several leaders, the worst one counts.
func lostWrites(r *result.Run) (Figure, bool) {
	l := r.LostWrites
	if !l.Counted() {
		return Figure{}, false
	}
	return Figure{Value: float64(l.Worst().Lost), AtLeast: mayLoseMore(r)}, true
}

// lostWindow returns the longest time that the lost writes of any leader span.
func lostWindow(r *result.Run) (Figure, bool) {
	l := r.LostWrites
	if !l.Counted() {
		return Figure{}, false
	}
	var longest int64
	for _, at := range l.Leaders {
		longest = max(longest, at.Window())
	}
	return Figure{Value: float64(longest), AtLeast: mayLoseMore(r)}, true
}

// mayLoseMore reports whether some keys were not read back, or the failover that a fault called for did not happen.
func mayLoseMore(r *result.Run) bool {
	return !r.LostWrites.Complete() || r.FaultWithoutTakeover() != nil
}
