package service

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/async"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/secret"
)

// Intervals and timeouts for the status of the members.
const (
	memberEvery   = 50 * time.Millisecond  // how often the endpoints are asked for their status
	surveyEvery   = 100 * time.Millisecond // how often the members that have no endpoint are asked
	calmEvery     = time.Second            // replaces memberEvery while the run is calm
	memberLimit   = 500 * time.Millisecond
	discoverLimit = 2 * time.Second
)

// Roster lists the members of a cluster and tells which member each endpoint leads to. Members are
// numbered from 1 in the order of their endpoints, followed by those that have no endpoint.
type Roster struct {
	members []identity
	of      []smr.NodeID // by endpoint; None if it is unknown
	silent  []bool       // by endpoint: it did not respond
}

// identity is what is known about a member before the run.
type identity struct {
	id, name string
	address  string // where the member itself listens for clients; may be empty
	nonVoter bool
}

// OnePerEndpoint returns the roster of a cluster in which each endpoint is a different member.
func OnePerEndpoint(endpoints []string) Roster {
	r := Roster{silent: make([]bool, len(endpoints))}
	for _, e := range endpoints {
		r.members = append(r.members, identity{address: e})
		r.of = append(r.of, smr.NodeID(len(r.members)))
	}
	return r
}

// Discover asks a cluster for its members. s must be connected to the given endpoints. If s is not
// a [smr.Surveyor], the members are those that the endpoints lead to.
func Discover(s smr.Service, endpoints []string) (Roster, error) {
	ctx, cancel := context.WithTimeout(context.Background(), discoverLimit)
	defer cancel()
	var (
		r            Roster
		seen, listed []smr.Member
		asking       sync.WaitGroup
		err          error
	)
	asking.Go(func() { seen = s.Members(ctx) })
	surveyor, surveyed := s.(smr.Surveyor)
	if surveyed {
		listed, err = survey(ctx, surveyor)
	}
	asking.Wait()
	if err != nil {
		return r, fmt.Errorf("cannot reach the cluster: %w; check --endpoints and the credentials", err)
	}
	for i, endpoint := range endpoints {
		m, who := seen[i], identity{address: endpoint}
		if r.silent = append(r.silent, m.Err != nil); m.Err == nil {
			who.id, who.name, who.nonVoter = m.ID, m.Name, m.NonVoter
		}
		if surveyed {
			at := slices.IndexFunc(listed, func(l smr.Member) bool {
				return who.id != "" && l.ID == who.id || who.id == "" && sameAddress(l.Endpoint, endpoint)
			})
			if at < 0 && who.id != "" {
				return r, fmt.Errorf("--endpoints: %s is not a member of the same cluster as the other endpoints; name the servers of one cluster", cmp.Or(m.Name, who.id))
			}
			if at < 0 {
				r.of = append(r.of, smr.None)
				continue
			}
			who.id, who.name, who.nonVoter = listed[at].ID, cmp.Or(listed[at].Name, who.name), listed[at].NonVoter
			if len(endpoints) < len(listed) { // the endpoint may be a load balancer
				who.address = cmp.Or(listed[at].Endpoint, endpoint)
			}
		}
		r.of = append(r.of, r.add(who))
	}
	for _, m := range listed {
		if m.ID != "" || !slices.ContainsFunc(r.members, func(who identity) bool { return who.name == m.Name }) {
			r.add(identity{m.ID, m.Name, m.Endpoint, m.NonVoter})
		}
	}
	if n := len(r.members); n == 0 || n > smr.MaxNodes {
		return r, fmt.Errorf("--endpoints: the cluster has %d members, but a run supports 1 to %d", n, smr.MaxNodes)
	}
	return r, nil
}

// survey lists the members, and tries again until ctx ends. It prefers an error from a server to a
// timeout.
func survey(ctx context.Context, s smr.Surveyor) (listed []smr.Member, best error) {
	for {
		listed, err := s.Survey(ctx)
		if err == nil || errors.Is(err, smr.ErrRefused) {
			return listed, err
		}
		if best == nil || ctx.Err() == nil {
			best = err
		}
		if !async.Sleep(ctx, surveyEvery) {
			return nil, best
		}
	}
}

// add adds a member unless the roster already has it, and returns its number.
func (r *Roster) add(who identity) smr.NodeID {
	if id := r.find(who.id); id != smr.None {
		return id
	}
	r.members = append(r.members, who)
	return smr.NodeID(len(r.members))
}

// find returns the number of the member with the given identity, or None.
func (r *Roster) find(id string) smr.NodeID {
	return smr.NodeID(1 + slices.IndexFunc(r.members, func(who identity) bool { return id != "" && who.id == id }))
}

// Size returns the number of members.
func (r *Roster) Size() int { return len(r.members) }

// CheckTargets returns an error if a fault needs more voters than the cluster has, or would make a
// non-voter the leader.
func (r *Roster) CheckTargets(faults []fault.Fault) error {
	voters := lists.Count(r.members, func(who identity) bool { return !who.nonVoter })
	for _, f := range faults {
		for _, t := range append([]fault.Target{f.Target, f.To}, f.Groups...) {
			if t.Role == fault.Minority && voters < 3 || t.Role == fault.Follower && voters < 2 {
				return fmt.Errorf("--fault: the cluster has no %v, because only %d of its %d members can vote; name a node instead", t, voters, r.Size())
			}
		}
		for _, id := range f.Target.Nodes {
			if f.Verb == fault.Transfer && r.members[id-1].nonVoter {
				return fmt.Errorf("--fault: node %d (%s) cannot vote, so it cannot lead; transfer to a follower instead", id, r.members[id-1].name)
			}
			if f.Verb == fault.Prefer && r.members[id-1].nonVoter {
				return fmt.Errorf("--fault: node %d (%s) cannot vote, so it cannot lead; prefer a voter instead", id, r.members[id-1].name)
			}
		}
	}
	return nil
}

// Addresses returns the client address of each member. An unknown address is empty.
func (r *Roster) Addresses() []string {
	return lists.Map(r.members, func(who identity) string { return who.address })
}

// sameAddress reports whether two endpoints are equal apart from their schemes and credentials.
func sameAddress(a, b string) bool {
	_, _, a = secret.Split(a)
	_, _, b = secret.Split(b)
	return strings.EqualFold(strings.TrimSuffix(a, "/"), strings.TrimSuffix(b, "/"))
}

// member is the latest status of a member. Its name remains known while it is silent.
type member struct {
	smr.Member
	asked    smr.Time // when the request for this status began
	answered smr.Time // when the latest request with a response began; 0 if there was none
	silent   smr.Time // when the latest request without a response ended; 0 if there was none
	stopped  smr.Time // the same for the latest one that followed a response
	missed   int      // the requests without a response since the last response
	leading  smr.Time // when it was first seen as the leader of Term; valid only if Leader is set
}

// membership tracks the status of the members. It is safe for concurrent use.
type membership struct {
	mu        sync.Mutex
	roster    Roster
	all       []member
	direct    []bool // by member: an endpoint reports its status
	balanced  []bool // by endpoint: it has led to more than one member
	sawLeader bool
}

var errUnasked = errors.New("its status has not been requested yet")

func newMembership(r Roster) *membership {
	r.of = slices.Clone(r.of)
	m := &membership{roster: r, direct: make([]bool, len(r.members)), balanced: make([]bool, len(r.of))}
	for i, who := range r.members {
		m.all = append(m.all, member{Member: smr.Member{ID: who.id, Name: who.name, NonVoter: who.nonVoter, Err: errUnasked}})
		m.direct[i] = slices.Contains(r.of, smr.NodeID(i+1))
	}
	return m
}

// list returns the status of every member.
func (m *membership) list() []member {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.Clone(m.all)
}

// behind returns the member that an endpoint leads to, or None if that is unknown or varies.
func (m *membership) behind(endpoint int) smr.NodeID {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.balanced[endpoint] {
		return smr.None
	}
	return m.roster.of[endpoint]
}

// leaderSeen reports whether any member has ever been seen as the leader.
func (m *membership) leaderSeen() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.sawLeader
}

// update records the result of a request that lasted from asked to now. The caller holds mu.
func (m *membership) update(i int, status smr.Member, asked, now smr.Time) {
	one := &m.all[i]
	if asked < one.asked {
		return
	}
	if one.asked = asked; status.Err != nil {
		if one.answered != 0 && one.stopped <= one.answered {
			one.stopped = now
		}
		one.Member, one.silent = smr.Member{ID: one.ID, Name: one.Name, Version: one.Version, NonVoter: one.NonVoter, Err: status.Err}, now
		one.missed++
		return
	}
	status.Name = cmp.Or(m.roster.members[i].name, status.Name, one.Name)
	if !one.Leader || one.Term != status.Term {
		one.leading = max(now, 1)
	}
	one.Member, one.answered = status, asked
	one.missed = 0
	m.sawLeader = m.sawLeader || status.Leader
}

// fromEndpoints records the status that each endpoint reported.
func (m *membership) fromEndpoints(seen []smr.Member, asked, now smr.Time) {
	m.mu.Lock()
	defer m.mu.Unlock()
	of := m.roster.of
	for e, status := range seen {
		if id := m.roster.find(status.ID); status.Err == nil && id != smr.None && id != of[e] {
			m.balanced[e], of[e] = of[e] != smr.None, id
		}
	}
	for i := range m.all {
		var best *smr.Member
		m.direct[i] = false
		for e := range seen {
			if of[e] != smr.NodeID(i+1) || m.balanced[e] && seen[e].Err != nil {
				continue
			}
			m.direct[i] = m.direct[i] || !m.balanced[e]
			if best == nil || best.Err != nil {
				best = &seen[e]
			}
		}
		if best != nil {
			m.update(i, *best, asked, now)
		}
	}
}

// fromSurvey records the status of the members that have no endpoint. If the survey failed, their
// status is unknown, which does not show that they are silent.
func (m *membership) fromSurvey(listed []smr.Member, err error, asked, now smr.Time) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for i := range m.all {
		one := &m.all[i]
		at := slices.IndexFunc(listed, func(l smr.Member) bool { return l.ID != "" && l.ID == one.ID || l.Name == one.Name })
		switch {
		case m.direct[i]:
		case err != nil:
			one.Err, one.Leader = err, false
			one.missed++
		case at < 0:
			m.update(i, smr.Member{Err: errors.New("the cluster no longer lists it")}, asked, now)
		default:
			m.update(i, listed[at], asked, now)
		}
	}
}

// needsSurvey reports whether some member has no endpoint that reports its status.
func (m *membership) needsSurvey() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.Contains(m.direct, false)
}

// watchMembers starts to poll the status of the members, until the cluster stops.
func (c *Cluster) watchMembers() {
	var last smr.Time
	c.poll(memberEvery, func(ctx context.Context, asked smr.Time) {
		if c.calm() && asked-last < smr.Time(calmEvery) {
			return
		}
		last = asked
		if seen := c.opts.Service.Members(ctx); c.ctx.Err() == nil {
			c.members.fromEndpoints(seen, asked, c.Now())
		}
	})
	surveyor, ok := c.opts.Service.(smr.Surveyor)
	if !ok {
		return
	}
	c.poll(surveyEvery, func(ctx context.Context, asked smr.Time) {
		if !c.members.needsSurvey() {
			return
		}
		if listed, err := surveyor.Survey(ctx); c.ctx.Err() == nil {
			c.members.fromSurvey(listed, err, asked, c.Now())
		}
	})
}

// calm reports whether nothing needs a recent status: the run has no faults, its load is under way,
// its reads do not follow the leader, the backlog is short, and no endpoint is failing.
// Status requests then only disturb it.
func (c *Cluster) calm() bool {
	return !c.opts.Faults && c.opts.Measured.Has(c.Now()) && (c.kv == nil || !c.kv.atLeader) &&
		!c.safety.quota.needsStatus.Load() &&
		!slices.ContainsFunc(c.endpoints, func(e *endpoint) bool { return e.failing.Load() })
}

// poll starts a goroutine that calls ask at the given interval until the cluster stops. It updates the
// backlog after each call.
func (c *Cluster) poll(every time.Duration, ask func(ctx context.Context, asked smr.Time)) {
	c.running.Go(func() {
		backlog := &c.safety.quota.backlog
		tick := time.NewTicker(every)
		defer tick.Stop()
		for {
			ctx, cancel := context.WithTimeout(c.ctx, memberLimit)
			asked, written := max(c.Now(), 1), backlog.written.Load()
			ask(ctx, asked)
			cancel()
			backlog.observe(c.members.list(), asked, written)
			select {
			case <-c.ctx.Done():
				return
			case <-tick.C:
			}
		}
	})
}

// Replicas implements [cluster.System].
func (c *Cluster) Replicas() []cluster.ReplicaStatus {
	members := c.members.list()
	var roles smr.Membership
	for i, m := range members {
		if m.NonVoter {
			roles.Learners.Add(i)
		} else {
			roles.Voters.Add(i)
		}
	}
	all := make([]cluster.ReplicaStatus, len(members))
	for i, m := range members {
		id := smr.NodeID(i + 1)
		r := cluster.ReplicaStatus{ID: id, Up: !c.faults.Has(cluster.ReplicaCrash, id)}
		r.Live = r.Up && m.Err == nil && !c.faults.Has(cluster.ReplicaPause, id)
		r.View.Term, r.View.Applied, r.View.Last, r.View.Commit = m.Term, m.Applied, m.Applied, m.Applied
		r.View.Members.Membership = roles
		r.Reported, r.Starting = m.answered, r.Up && m.answered < c.faults.EndedAt(id)
		switch shouldAnswer := r.Up && !r.Starting && !c.faults.Has(cluster.ReplicaPause, id); {
		case shouldAnswer && m.missed == 1:
			r.Contact = cluster.MissedOnce
		case shouldAnswer && m.missed > 1:
			r.Contact = cluster.Silent
		}
		r.Stopping = c.started != nil && c.Terminating(id)
		if m.Leader {
			r.View.Role, r.View.Serving = smr.Leader, m.leading
		}
		all[i] = r
	}
	return all
}

// Settled implements [cluster.System]. It requires only that the members respond and one is the
// leader, because they may be serving other users too. It ignores the members of an existing
// cluster that have never responded. If there are any, the leader may be among them.
func (c *Cluster) Settled() bool {
	all, complete := c.Replicas(), true
	for i, m := range c.members.list() {
		if m.answered == 0 && !c.opts.Safety.Starting {
			complete = false
		} else if !all[i].Live || m.answered < c.faults.EndedAt(all[i].ID) {
			return false
		}
	}
	return cluster.Leader(all, smr.ToLeader) != smr.None || !complete || !c.members.leaderSeen()
}

// describe returns the number and, if it is known, the name of a member.
func (m *member) describe(id smr.NodeID) string {
	if m.Name == "" || m.Name == id.String() {
		return id.String()
	}
	return fmt.Sprintf("%v (%s)", id, m.Name)
}

// memberWarnings describes the members that the run could not observe.
func (c *Cluster) memberWarnings() (all []string) {
	for i, m := range c.members.list() {
		if m.answered == 0 {
			all = append(all, fmt.Sprintf("%s never responded, so it is down or cannot be reached from this machine: %v", m.describe(smr.NodeID(i+1)), m.Err))
		}
	}
	return all
}

// perMember reduces the digests of the endpoints to one for each member, in the order of the
// members. It returns an error if that leaves nothing to compare.
func (c *Cluster) perMember(digests []uint64) (distinct []uint64, of []smr.NodeID, err error) {
	members := len(c.members.list())
	for _, id := range cluster.Members(members) {
		for e, digest := range digests {
			if c.members.behind(e) == id {
				distinct, of = append(distinct, digest), append(of, id)
				break
			}
		}
	}
	switch {
	case members == 1:
		return nil, nil, errors.New("the cluster has only one member")
	case len(distinct) < 2:
		return nil, nil, fmt.Errorf("--endpoints leads directly to %d of the %d members", len(distinct), members)
	}
	return distinct, of, nil
}

// leaderEndpoint returns the index of an endpoint that leads only to the leader, or -1. If several
// members claim to lead, the one with the highest term counts.
func (m *membership) leaderEndpoint() int {
	m.mu.Lock()
	defer m.mu.Unlock()
	best, term := -1, uint64(0)
	for e, id := range m.roster.of {
		if id == smr.None || m.balanced[e] {
			continue
		}
		if one := &m.all[id-1]; one.Leader && (best < 0 || one.Term > term) {
			best, term = e, one.Term
		}
	}
	return best
}
