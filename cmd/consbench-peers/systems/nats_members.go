package systems

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/async"
)

// This file finds the servers of a NATS cluster. A server's identity is its server_name, which
// JetStream requires to be unique. The leader is that of the run's stream.

// natsStatusLimit is how long a server may take to report its status.
const natsStatusLimit = time.Second

// natsHealth is the state of a replica according to the stream's leader.
type natsHealth struct {
	offline bool   // a server that has crashed is not marked as offline at once
	current bool   // it has responded to the leader recently
	lag     uint64 // the number of log entries that it lacks; an entry may hold several small messages
}

var errNATSOffline = errors.New("the leader of the stream has not heard from the server")

// Members implements [smr.Service]. A server that does not respond keeps its name and ID.
func (c *natsClient) Members(ctx context.Context) []smr.Member {
	members, _ := c.status(ctx, c.endpoints)
	return members
}

// status pings the links, and asks the first server that responds about the stream. It returns one
// member for each link, and the stream's state, or nil if it is unknown.
func (c *natsClient) status(ctx context.Context, links []*natsLink) ([]smr.Member, *jetstream.StreamInfo) {
	ctx, cancel := context.WithTimeout(ctx, natsStatusLimit)
	defer cancel()
	members := make([]smr.Member, len(links))
	var info *jetstream.StreamInfo
	var once sync.Once
	async.Each(links, func(i int, l *natsLink) {
		err := l.ping(ctx)
		state := l.state.Load()
		members[i] = smr.Member{Name: cmp.Or(state.server.name, l.address.String()), ID: state.server.name, Endpoint: l.address.String(), Err: err}
		if err != nil {
			return
		}
		members[i].Version = state.server.version
		if s := c.stream.Load(); s != nil && state.conn != nil {
			once.Do(func() {
				reply, err := state.conn.request(ctx, &nats.Msg{Subject: jetstream.DefaultAPIPrefix + "STREAM.INFO." + s.name})
				if response := new(jetstream.StreamInfo); err == nil && decodeNATS(reply.Data, response) == nil {
					info = response
				}
			})
		}
	})
	if info != nil {
		c.noteReplicas(info)
		for i, m := range members {
			members[i].Leader = m.Err == nil && (!natsClustered(info) || m.ID == info.Cluster.Leader)
		}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	for i, m := range members { // a stream has at most five replicas, and only they vote
		health, holds := c.replicas[m.ID]
		if m.Err == nil {
			members[i].Lag = health.lag
		}
		members[i].NonVoter = m.Err == nil && len(c.replicas) > 0 && !holds
	}
	return members, info
}

// natsClustered reports whether a stream belongs to a cluster rather than to a single server.
func natsClustered(info *jetstream.StreamInfo) bool {
	return info.Cluster != nil && (info.Cluster.Name != "" || info.Config.Replicas > 1)
}

// noteReplicas remembers which servers hold the stream, for when it has no leader or was deleted.
func (c *natsClient) noteReplicas(info *jetstream.StreamInfo) {
	if !natsClustered(info) || info.Cluster.Leader == "" {
		return
	}
	replicas := map[string]natsHealth{info.Cluster.Leader: {current: true}}
	for _, r := range info.Cluster.Replicas {
		if !strings.HasPrefix(r.Name, "Server name unknown") { // the leader has not heard from it since it started
			replicas[r.Name] = natsHealth{offline: r.Offline, current: r.Current, lag: r.Lag}
		}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.replicas == nil {
		c.replicas = map[string]natsHealth{}
	}
	maps.Copy(c.replicas, replicas)
}

// discover adds links to the servers that the endpoints advertise, unless the client is pinned.
// It returns all links.
func (c *natsClient) discover(ctx context.Context) []*natsLink {
	if c.config.Pinned {
		return c.endpoints
	}
	_, _ = c.conn(ctx) // waits for a first connection; the caller reports the links' errors
	c.mu.Lock()
	defer c.mu.Unlock()
	links := slices.Clone(*c.links.Load())
	for _, from := range c.endpoints {
		conn := from.state.Load().conn
		if conn == nil {
			continue
		}
		for _, peer := range *conn.peers.Load() {
			address, err := parseNATSAddress(peer)
			if err != nil || slices.ContainsFunc(links, func(l *natsLink) bool { return l.address.host == address.host }) {
				continue
			}
			address.scheme, address.login = from.address.scheme, from.address.login
			address.via, _, _ = net.SplitHostPort(from.address.host) // empty if there is no port
			if options, err := natsOptions(c.config, address); err == nil {
				links = append(links, newNATSLink(c.ctx, address, options))
			}
		}
	}
	c.links.Store(&links)
	return links
}

// leastReplicas counts the JetStream servers of the cluster that respond. A stream with fewer
// replicas would not measure the cluster, even if a server that has just started is not yet
// ready to hold one.
func (c *natsClient) leastReplicas(ctx context.Context) int {
	ctx, cancel := context.WithTimeout(ctx, natsStatusLimit/2)
	defer cancel()
	links := c.discover(ctx)
	servers := map[string]bool{}
	cluster := ""
	for _, l := range links {
		select {
		case <-l.tried:
		case <-ctx.Done():
		}
		if state := l.state.Load(); state.conn != nil && state.server.jetStream {
			if cluster = cmp.Or(cluster, state.server.cluster); state.server.cluster == cluster {
				servers[state.server.name] = true
			}
		}
	}
	return min(max(1, len(servers)), natsMostReplicas)
}

// Survey implements [smr.Surveyor]. The members are the servers behind the endpoints, in the order of
// the endpoints, followed by the other JetStream servers and replicas in the order of their names.
// An ordinary account cannot learn the name of a server that is down and holds no replica, so an
// endpoint that has never responded counts as a member without an ID.
func (c *natsClient) Survey(ctx context.Context) ([]smr.Member, error) {
	links := c.discover(ctx)
	reached, info := c.status(ctx, links)
	if !slices.ContainsFunc(reached, func(m smr.Member) bool { return m.Err == nil }) {
		first := slices.IndexFunc(reached, func(m smr.Member) bool { return errors.Is(m.Err, smr.ErrRefused) })
		return nil, reached[max(0, first)].Err
	}
	var members []smr.Member
	find := func(name string) int {
		return slices.IndexFunc(members, func(m smr.Member) bool { return m.Name == name })
	}
	listed := 0 // the number of members that have an endpoint
	for i, m := range reached {
		isEndpoint := i < len(c.endpoints)
		if at := find(m.Name); at < 0 && (isEndpoint || links[i].state.Load().server.jetStream) {
			members = append(members, m)
		} else if at >= 0 && members[at].Err != nil && m.Err == nil {
			members[at] = m
		}
		if isEndpoint {
			listed = len(members)
		}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	silent := slices.ContainsFunc(members, func(m smr.Member) bool { return m.ID == "" })
	unmatched := 0 // the number of offline replicas that no link leads to
	for name, health := range c.replicas {
		switch at := find(name); {
		case at < 0 && (health.offline || silent && !health.current):
			unmatched++
			members = append(members, smr.Member{Name: name, ID: name, Err: errNATSOffline})
		case at < 0:
			members = append(members, smr.Member{Name: name, ID: name, Lag: health.lag, Leader: info != nil && natsClustered(info) && info.Cluster.Leader == name})
		case members[at].Err == nil && health.offline && info != nil:
			members[at].Problem = "the server accepts clients, but the leader of the stream reports that its JetStream is offline"
			members[at].Repair = "nats server report jetstream"
		}
	}
	slices.SortFunc(members[listed:], func(a, b smr.Member) int { return cmp.Compare(a.Name, b.Name) })
	// An offline replica and a silent endpoint are taken to be the same server, and listed once.
	return slices.DeleteFunc(members, func(m smr.Member) bool {
		if m.ID != "" || unmatched == 0 {
			return false
		}
		unmatched--
		return true
	}), nil
}
