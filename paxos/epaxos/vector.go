package epaxos

// vector is a set of instances that has a prefix of the instances of each owner. Element i is the
// length of the prefix of the replica at position i.
type vector []uint64

// allocate makes each of the given vectors an empty set in a cluster of n.
func allocate(n int, vectors ...*vector) {
	all := make(vector, n*len(vectors))
	for _, v := range vectors {
		*v = all[:n:n]
		all = all[n:]
	}
}

// raise adds the instances of w to v.
func (v vector) raise(w vector) {
	for i, seq := range w {
		v[i] = max(v[i], seq)
	}
}

// lower removes the instances that w lacks from v.
func (v vector) lower(w vector) {
	for i, seq := range w {
		v[i] = min(v[i], seq)
	}
}

// covers reports whether v has all instances of w.
func (v vector) covers(w vector) bool {
	for i, seq := range w {
		if v[i] < seq {
			return false
		}
	}
	return true
}

func (v vector) has(in *instance) bool { return in.seq <= v[in.owner] }

// sum returns the number of instances in v.
func (v vector) sum() (n uint64) {
	for _, seq := range v {
		n += seq
	}
	return n
}
