package described

import (
	"context"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/consbench/consbench/bench/internal/described/protocol"
	"github.com/consbench/consbench/bench/internal/described/protocol/redisclient"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// Sentinels are the addresses of a running Redis that name its primary. The methods are safe for concurrent use.
type Sentinels struct {
	Name   string   // under which they monitor the primary
	Silent []string // the addresses of those that did not answer at the start

	nodes   []Endpoint
	all     []*sentinel
	unknown []*sentinel  // the addresses among the nodes that did not answer, and so may be Sentinels
	first   atomic.Int32 // the index of the one that has last named a primary
}

// sentinel is the connection to an address that may be a Sentinel.
type sentinel struct {
	Endpoint
	server    *Server
	pool      *pool
	primaries []string // the names of those that it monitors
}

// sentinelLimit is how long a Sentinel may take to answer before the next one is asked.
const sentinelLimit = 500 * time.Millisecond

// MissingNodesError reports that the addresses lack nodes to which the Sentinels may send the clients.
type MissingNodesError struct {
	Choices []Choice // one for each primary that the user may mean
}

// Choice is a complete list of addresses.
type Choice struct {
	Primary string   // its name
	Missing []string // the addresses of its nodes that are not among the endpoints
	Given   []string // those of its other nodes, and of the Sentinels
}

func (e *MissingNodesError) Error() string {
	const reason = "consbench contacts only the addresses that you give"
	if len(e.Choices) > 1 {
		return fmt.Sprintf("the Sentinels monitor %d primaries, and %s; choose one, and add its nodes", len(e.Choices), reason)
	}
	return "the Sentinels name nodes that are not among the addresses, and " + reason + "; add those nodes"
}

// FindSentinels separates the Sentinels among some endpoints from the nodes. The Sentinels are nil if there are none. An
// error is a [*Failure] or a [*MissingNodesError], unless the Sentinels have no usable primary.
func (d *Description) FindSentinels(ctx context.Context, endpoints []Endpoint) (nodes []Endpoint, _ *Sentinels, _ error) {
	s := new(Sentinels)
	defer s.Disconnect()
	layout := (&Visit{RunID: sampleRunID, Endpoints: endpoints}).Layout()
	for i, e := range endpoints {
		server, err := d.Server(&layout, layout.Members[i])
		if err != nil || server.write.protocol != redisclient.Protocol {
			return endpoints, nil, err
		}
		candidate := &sentinel{Endpoint: e, server: server}
		a := candidate.askRole(ctx)
		if a.cause().WrongLogin { // The start would repeat the login.
			f := server.failure(&a, "")
			f.What = f.explainLogin()
			return nil, nil, f
		}
		if isTimeout(a.err) || isDialError(a.err) {
			s.unknown = append(s.unknown, candidate)
		} else if a.err != nil { // The start explains why, and accepts no Sentinel as a node.
			s.nodes = append(s.nodes, endpoints[i:]...)
			break
		}
		if candidate.primaries != nil {
			s.all = append(s.all, candidate)
		} else {
			s.nodes = append(s.nodes, e)
		}
	}
	if s.all == nil {
		return endpoints, nil, nil
	}
	err := s.choosePrimary(ctx) // It may take further Sentinels out of the nodes.
	return s.nodes, s, err
}

// askRole sets the primaries if the address is a Sentinel. It logs in only if it must, because Sentinels often need no
// login where the nodes do.
func (s *sentinel) askRole(ctx context.Context) (a Answer) {
	ofClients := s.server.write.pool
	login := ofClients.login
	login.Database = ""
	anonymous := login
	anonymous.User, anonymous.Password = "", ""
	for _, login := range []protocol.Login{anonymous, login} {
		s.pool = newPool(redisclient.Protocol, ofClients.address, login)
		a = s.send(ctx, connectLimit, "ROLE")
		s.pool.close()
		if !a.cause().NeedsLogin || !ofClients.login.HasCredentials() {
			break
		}
	}
	if role := linesOf(&a); len(role) > 0 && role[0] == "sentinel" {
		s.primaries = role[1:]
	}
	return a
}

func (s *sentinel) send(ctx context.Context, limit time.Duration, words ...string) Answer {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	write := s.server.write
	r := &request{
		origin: write.origin, secrets: write.secrets, port: write.port, section: "status",
		protocol: redisclient.Protocol, message: redisclient.Command(words...), pool: s.pool,
	}
	return r.send(&protocol.Call{Context: ctx})
}

// linesOf returns the items of a reply, or nil after an error.
func linesOf(a *Answer) []string {
	if a.err != nil || a.reply.Failed {
		return nil
	}
	return strings.Split(string(a.reply.Body), "\n")
}

// instance is what a Sentinel says about a node.
type instance map[string]string

// instancesIn returns the nodes in a reply to SENTINEL MASTER or SENTINEL REPLICAS.
func instancesIn(a *Answer) (all []instance) {
	for pair := range slices.Chunk(linesOf(a), 2) {
		if pair[0] == "name" {
			all = append(all, instance{})
		}
		if len(pair) == 2 && all != nil {
			all[len(all)-1][pair[0]] = pair[1]
		}
	}
	return slices.DeleteFunc(all, func(i instance) bool { return !validHost.MatchString(i["ip"]) || !isPort(i["port"]) })
}

func (i instance) address() string { return net.JoinHostPort(i["ip"], i["port"]) }

func (i instance) isDown() bool {
	return strings.Contains(i["flags"], "s_down") || strings.Contains(i["flags"], "o_down")
}

// nodeOf returns the node whose address a Sentinel has named, or None. It resolves only the names that the user has given.
func (s *Sentinels) nodeOf(ctx context.Context, i instance) smr.NodeID {
	index := slices.IndexFunc(s.nodes, func(e Endpoint) bool { return strings.EqualFold(e.Address(), i.address()) })
	if index < 0 {
		ctx, cancel := context.WithTimeout(ctx, connectLimit)
		defer cancel()
		index = slices.IndexFunc(s.nodes, func(e Endpoint) bool {
			if !strings.HasSuffix(e.Address(), ":"+i["port"]) {
				return false
			}
			addresses, _ := net.DefaultResolver.LookupHost(ctx, e.Host) // After an error, the node is not recognized.
			return slices.Contains(addresses, i["ip"])
		})
	}
	return smr.NodeID(index + 1)
}

// choosePrimary sets the name of the primary to which the nodes belong.
func (s *Sentinels) choosePrimary(ctx context.Context) error {
	first, missing := s.all[0], new(MissingNodesError)
	names := first.primaries
	if wanted := first.connection.primary; slices.Contains(names, wanted) {
		names = []string{wanted}
	} else if wanted != "" { // The message does not quote that name, because it could be the rest of a password.
		return fmt.Errorf("the Sentinel %s monitors only %q; correct the name of the primary in --endpoints", first.Name, names)
	}
	for _, name := range names {
		var members []instance
		for _, subject := range []string{"MASTER", "REPLICAS"} {
			a := first.send(ctx, connectLimit, "SENTINEL", subject, name)
			if linesOf(&a) == nil {
				f := first.server.failure(&a, "")
				f.What, f.Rejected = "is a Sentinel that does not name its nodes; allow SENTINEL MASTER and SENTINEL REPLICAS", false
				return f
			}
			members = append(members, instancesIn(&a)...)
		}
		choice := s.complete(ctx, name, members)
		hasGivenNode := len(choice.Given) > len(s.all)
		silent := lists.Filter(s.unknown, func(u *sentinel) bool { return !slices.Contains(choice.Given, u.Address()) })
		choice.Given = append(choice.Given, lists.Map(silent, (*sentinel).Address)...)
		switch {
		case hasGivenNode && choice.Missing == nil:
			s.Name = name
			s.adopt(silent)
			return nil
		case hasGivenNode:
			return &MissingNodesError{Choices: []Choice{choice}}
		}
		missing.Choices = append(missing.Choices, choice)
	}
	if missing.Choices == nil {
		return fmt.Errorf("%s is a Sentinel that monitors no primary; correct --endpoints", first.Name)
	}
	return missing
}

// adopt takes silent addresses that belong to no node of the primary for Sentinels. They get the login of the first one.
func (s *Sentinels) adopt(silent []*sentinel) {
	first := &s.all[0].pool.login
	for _, each := range silent {
		each.pool.login.User, each.pool.login.Password = first.User, first.Password
		s.all, s.Silent = append(s.all, each), append(s.Silent, each.Address())
		s.nodes = slices.DeleteFunc(s.nodes, func(e Endpoint) bool { return e.Address() == each.Address() })
	}
}

// complete returns the addresses that the clients may need. members are a primary and its replicas.
func (s *Sentinels) complete(ctx context.Context, name string, members []instance) Choice {
	c := Choice{Primary: name, Given: lists.Map(s.all, (*sentinel).Address)}
	for position, i := range members {
		mayLead := position == 0 || !i.isDown() && i["slave-priority"] != "0" // A Sentinel never forgets a replica.
		if id := s.nodeOf(ctx, i); id != smr.None {
			c.Given = append(c.Given, s.nodes[id-1].Address())
		} else if mayLead {
			c.Missing = append(c.Missing, i.address())
		}
	}
	return c
}

// Count returns the number of Sentinels.
func (s *Sentinels) Count() int { return len(s.all) }

// Primary asks one Sentinel after the other, as a driver does, until one names a primary that it does not take to be down.
// The address is empty if none does. The node is None unless the address is one of the endpoints.
func (s *Sentinels) Primary(ctx context.Context) (node smr.NodeID, address string) {
	first := int(s.first.Load())
	for offset := range s.all {
		index := (first + offset) % len(s.all)
		a := s.all[index].send(ctx, sentinelLimit, "SENTINEL", "MASTER", s.Name)
		if named := instancesIn(&a); len(named) == 1 && !named[0].isDown() {
			s.first.Store(int32(index))
			return s.nodeOf(ctx, named[0]), named[0].address()
		}
	}
	return smr.None, ""
}

// Disconnect closes the idle connections.
func (s *Sentinels) Disconnect() {
	for _, each := range s.all {
		each.pool.close()
	}
}
