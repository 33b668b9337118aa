package collect

import (
	"sort"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// CatchUps measures how long restarted replicas take to apply what the cluster had applied at their restart.
type CatchUps struct {
	down    [smr.MaxNodes + 1]bool      // by node
	highest uint64                      // the most that any replica has applied so far
	all     [smr.MaxNodes + 1][]catchUp // by node, in order of time
	behind  bool                        // a replica is catching up
	due     smr.Time                    // of the next observation, while behind is set
}

// catchUp follows one restart.
type catchUp struct {
	target      uint64
	from, until smr.Time // the first and the last observation
	done, ended bool     // a further crash or its removal ends it before it is done
}

// Observe notes the replicas that have restarted, caught up or crashed since its last call.
func (c *CatchUps) Observe(now smr.Time, replicas []cluster.ReplicaStatus) {
	for i := range replicas {
		c.highest = max(c.highest, replicas[i].View.Applied)
	}
	c.due = smr.Never
	members := cluster.Membership(replicas)
	for i := range replicas {
		r := &replicas[i]
		isMember := members.Contains(r.ID)                     // A removed replica gets no more entries.
		if r.Up && c.down[r.ID] && isMember && c.highest > 0 { // Some systems do not report what they have applied.
			c.all[r.ID] = append(c.all[r.ID], catchUp{target: c.highest, from: now})
		}
		c.down[r.ID] = !r.Up
		own := c.all[r.ID]
		if len(own) == 0 || own[len(own)-1].ended {
			continue
		}
		u := &own[len(own)-1]
		u.until = now
		u.done = r.Up && now > u.from && r.View.Applied >= u.target // At first, the view may precede the crash.
		u.ended = u.done || !r.Up || !isMember
		if !u.ended { // Each observation allocates, so they become rarer.
			c.due = min(c.due, now+max(smr.Time(time.Millisecond), (now-u.from)/50))
		}
	}
	c.behind = c.due != smr.Never
}

// Due returns the time of the next observation, and whether any replica is catching up.
func (c *CatchUps) Due() (at smr.Time, behind bool) { return c.due, c.behind }

// Store adds the times to the restarts of a run whose measured period began at origin.
func (c *CatchUps) Store(restarts []result.Recovery, origin smr.Time) {
	for _, node := range lists.GroupBy(lists.Pointers(restarts), func(r *result.Recovery) uint32 { return r.Node }) {
		own := node.Values
		for _, u := range c.all[node.Key] {
			if begun := sort.Search(len(own), func(i int) bool { return own[i].At > int64(u.from-origin) }); begun > 0 {
				r := own[begun-1]
				r.CatchUp = int64(u.until-origin) - r.At
				r.CatchUpAtLeast = !u.done
			}
		}
	}
}
