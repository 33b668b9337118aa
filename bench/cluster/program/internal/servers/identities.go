package servers

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/consbench/consbench/bench/internal/described"
	"github.com/consbench/consbench/bench/smr"
)

// Behind one address, a reload of a proxy and a restart disturb the clients as a failover does. Only the identity of the
// server tells them apart.

// alternation is the time within which the return of a former server shows that the address leads to both.
const alternation = 3 * time.Second

// identities follows the server behind a single address. It is safe for concurrent use.
type identities struct {
	mu       sync.Mutex
	latest   described.Identity   // its ID is empty until the first answer
	lastSeen map[string]time.Time // of each former server
	obstacle string               // why the identity cannot confirm a failover; empty if it can
}

// severalServers is the obstacle of an address that balances its connections.
const severalServers = "the address leads to several servers at once"

// survey takes the answers from before the load. reply is that of a connection which has given none, or "".
func (w *identities) survey(all []described.Identity, reply string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.obstacle, w.lastSeen = "", map[string]time.Time{}
	if reply != "" {
		w.obstacle = fmt.Sprintf("the server did not tell its identity (%s)", reply)
		return
	}
	for _, identity := range all {
		if identity.ID != all[0].ID {
			w.obstacle = severalServers
		}
		w.latest = identity
	}
}

// note takes a later answer. If that comes from another server, it returns the last answer of the former one.
func (w *identities) note(now described.Identity) (former described.Identity, hasChanged bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	former = w.latest
	if w.obstacle != "" || former.ID == "" {
		return former, false
	}
	w.latest = now
	mayHaveRestarted := now.StartedBy.After(former.Asked) // Two processes that ran at the same time are two servers.
	if now.ID == former.ID || mayHaveRestarted {
		return former, false
	}
	w.lastSeen[former.ID] = former.Asked
	if seen, hasReturned := w.lastSeen[now.ID]; hasReturned && now.Asked.Sub(seen) < alternation {
		w.obstacle = severalServers
		return former, false
	}
	return former, true
}

// whyUnconfirmed says why the identity does not show whether the server has changed, or returns "".
func (w *identities) whyUnconfirmed() string {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.obstacle == "" && w.latest.ID == "" {
		return "the server config has no section identity"
	}
	return w.obstacle
}

// prepareServer is [described.Visit.CheckRoom]. It also finds out which server is behind a single address at the start.
func (c *Running) prepareServer(ctx context.Context, s *described.Server) error {
	if err := c.checkRoom(ctx, s); err != nil || !s.HasIdentity() {
		return err
	}
	all, reply := s.SurveyIdentities(ctx)
	c.identities.survey(all, c.quote(reply))
	return nil
}

// noteIdentity is [described.Visit.OnIdentity].
func (c *Running) noteIdentity(identity described.Identity) {
	former, hasChanged := c.identities.note(identity)
	if !hasChanged {
		return
	}
	now := c.Now()
	earliest := now - smr.Time(time.Since(former.Asked))
	c.disruptions.addChange(serverChange{
		succession: succession{leader: 1, earliest: earliest, seen: now},
		moved:      now, from: 1, former: c.quote(former.ID), successor: c.quote(identity.ID),
	})
}

// LookLast is like [Cluster.LookLast], and also asks which server has answered the final checks.
func (c *Running) LookLast() {
	c.Cluster.LookLast()
	if c.tried.Load() && c.nodes[0].server.HasIdentity() {
		c.reconnection.Do(c.reconnect)
		c.nodes[0].server.Identify(c.options.Checks)
	}
}
