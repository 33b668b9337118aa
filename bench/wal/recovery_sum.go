package wal

// Add adds the recovery of another log of the same node.
func (r *Recovery) Add(other Recovery) {
	r.Records += other.Records
	r.Bytes += other.Bytes
	r.Torn += other.Torn
	r.Snapshot, r.Lost = max(r.Snapshot, other.Snapshot), r.Lost || other.Lost
	a, b := r.Spent, other.Spent
	r.Spent = Spent{a.Scan + b.Scan, a.Wait + b.Wait, a.Replay + b.Replay, a.Sync + b.Sync}
}
