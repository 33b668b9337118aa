package client

// ring is a queue of numbers with a fixed capacity.
type ring struct {
	at         []uint32
	head, tail int // tail - head numbers; positions modulo the length
}

func newRing(n int) ring {
	size := 1
	for size < n {
		size *= 2
	}
	return ring{at: make([]uint32, size)}
}

func (r *ring) len() int     { return r.tail - r.head }
func (r *ring) peek() uint32 { return r.at[r.head&(len(r.at)-1)] }

func (r *ring) pop() uint32 {
	v := r.peek()
	r.head++
	return v
}

// take removes the newest number if last is set, and otherwise the oldest.
func (r *ring) take(last bool) uint32 {
	if !last {
		return r.pop()
	}
	r.tail--
	return r.at[r.tail&(len(r.at)-1)]
}

func (r *ring) push(v uint32) {
	if r.len() == len(r.at) {
		panic("client: ring overflow; an element was queued twice")
	}
	r.at[r.tail&(len(r.at)-1)] = v
	r.tail++
}
