package smr

// Share is one group's access to the resources that all groups of a node use. A core that ignores it
// is still correct. The groups run on one goroutine, so it needs no locks.
type Share struct {
	// Links holds the budget of the node's link to each peer, by ID. See flow.Link.Share.
	Links []Budget
	// Window is the part of Config.Inflight that the group can use without borrowing.
	Window int
	// Retained accounts for the committed entries that the core keeps for lagging peers. Its limit
	// replaces Config.Retain.
	Retained Account
	// Group is the number of the group, counted from 0.
	Group int
}

// Budget is what the groups of a node may still send to one peer in the current iteration.
type Budget struct {
	Bytes   int  // it may be negative, because messages are not split and heartbeats do not wait
	Refused bool // the running group has data that must wait; the replica runs it again when there is room
}

// Account is one group's use of a number of bytes that several groups share.
type Account struct {
	Free        *int // the bytes that no group uses; negative while a group reclaims what others have borrowed
	Least, Most int  // the bounds of Limit
	used        int
}

// Limit returns how many bytes the group may use, including those that it uses already.
func (a *Account) Limit() int { return min(max(a.used+*a.Free, a.Least), a.Most) }

// Used returns the last argument of Use.
func (a *Account) Used() int { return a.used }

// Use records how many bytes the group now uses in total.
func (a *Account) Use(bytes int) {
	*a.Free -= bytes - a.used
	a.used = bytes
}
