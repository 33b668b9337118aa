package client

import "github.com/consbench/consbench/bench/workload"

// conflicts chooses the keys of a worker with Options.Conflicts.
//
// Without Gets, the commands that a session has in flight lie within one window. They therefore have
// different keys if the session owns at least Inflight of them. Gets can overtake a write any number of
// times, and writes a Get, so a workload with Gets also has to skip the keys that are in use.
type conflicts struct {
	*workload.Conflicts
	users []uint32 // for each key, the slot of its latest request; nil if the workload has no Gets
}

func newConflicts(o *Options) *conflicts {
	first := 0 // Session numbers have gaps if the workers have weights, so count the sessions instead.
	other := *o
	for worker := range o.Worker {
		other.Worker = worker
		first += other.clients()
	}
	seed := o.Seed + uint64(o.Worker)<<32
	c := &conflicts{Conflicts: workload.NewConflicts(*o.Conflicts, o.Keys, o.Sessions, first, o.clients(), seed)}
	if o.Mix.HasReads() && o.Inflight > 1 {
		c.users = make([]uint32, o.Keys)
	}
	return c
}

// unusedKey returns the key, counted from 0, for the next request of session i in a key-value workload.
// That is the hot key, or one of the session's keys that has no request in flight, if there is one.
func (w *Worker) unusedKey(i int) uint32 {
	g := w.groups[0] // Conflicts cannot be combined with several groups.
	c := w.conflicts
	key := c.Key(i)
	if c.users == nil || key == workload.HotKey {
		return key
	}
	for range c.KeysPerClient() - 1 {
		if o := &g.slots[c.users[key]]; o.state == free || o.key != key+1 {
			break
		}
		key = c.OwnKey(i)
	}
	return key
}

// useKey records that r is about to take the next slot of session i.
func (w *Worker) useKey(g *group, i int, r request) {
	if w.conflicts.users == nil {
		return
	}
	if r.get {
		i += g.own
	}
	w.conflicts.users[r.key-1] = uint32(i*w.Inflight + int(g.sessions[i].at))
}
