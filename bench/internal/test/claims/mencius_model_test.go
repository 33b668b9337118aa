//go:build long

package claims

import (
	"math/rand/v2"
	"slices"
	"sort"
	"time"
)

// The parameters of Accelerator 1, from section 7 of the Mencius paper.
const (
	maxDeferredSkips = 20                    // α
	maxSkipDelay     = 50 * time.Millisecond // τ
)

// modelWarmup is the time for which the model is under load before and after the measured period.
const modelWarmup = 2 * time.Second

// menciusModel describes a simulation of sections 4.3 to 5 of the Mencius paper (Mao, Junqueira
// and Marzullo, OSDI 2008) without failures. It is a reference for the core and the simulator, so
// it must not share code with them. Where the paper leaves a choice, it assumes the following:
//
//   - Arrivals are a Poisson process with equal shares in all regions, and each command has its own slot.
//   - Servers take turns in the order of the topology's regions, and accept their own suggestions at once.
//   - A message takes half of the round trip, also between a client and its local server. Processing takes no time.
//   - A LEARN carries no skips, and an ACCEPT carries only those below the accepted slot.
//   - α and τ apply to each peer separately, and τ starts at the oldest deferred skip.
//   - With out-of-order commit, an earlier slot still blocks until its suggestion or skip arrives.
type menciusModel struct {
	roundTrips [][]time.Duration // [from][to]; the diagonal is between a server and its clients
	rate       float64           // Poisson arrivals per second, in equal shares at all servers
	duration   time.Duration     // of the measured period
	outOfOrder bool              // out-of-order commit, where all requests commute
}

// modelRun is the state of one simulation of a menciusModel.
type modelRun struct {
	menciusModel
	now       time.Duration
	events    []modelEvent // by time, and then in the order of creation, so that links are FIFO
	servers   []*modelServer
	total     time.Duration // the sum of the measured response times
	responses int
}

type modelEvent struct {
	at     time.Duration
	happen func()
}

// modelServer coordinates the instances whose number modulo the number of servers is its id.
type modelServer struct {
	run       *modelRun
	id        int
	index     int             // its next unused instance
	peers     []*modelPeer    // by id, including itself
	unreplied []*modelRequest // its own suggestions, by instance
}

// modelPeer is what a server knows about another one.
type modelPeer struct {
	unknown   int   // the peer's first instance that is not known to be suggested or skipped
	unlearned []int // the peer's suggestions that are not known to be chosen, in order
	told      int   // the server's first instance about which it has told the peer nothing
}

type modelRequest struct {
	instance, accepts int
	arrived           time.Duration
}

// meanResponse simulates the model and returns the mean response time at the clients.
func (m menciusModel) meanResponse(seed uint64) time.Duration {
	r := &modelRun{menciusModel: m}
	for id := range m.roundTrips {
		s := &modelServer{run: r, id: id, index: id}
		for peer := range m.roundTrips {
			s.peers = append(s.peers, &modelPeer{unknown: peer, told: id})
		}
		r.servers = append(r.servers, s)
	}
	r.arrive(rand.New(rand.NewPCG(seed, 0)))
	for len(r.events) > 0 {
		next := r.events[0]
		r.events = r.events[1:]
		r.now = next.at
		next.happen()
	}
	return r.total / time.Duration(r.responses)
}

// arrive gives a request to a random server, and schedules the next one.
func (r *modelRun) arrive(random *rand.Rand) {
	r.servers[random.IntN(len(r.servers))].suggest()
	if r.now < r.duration+2*modelWarmup {
		gap := random.ExpFloat64() / r.rate * float64(time.Second)
		r.after(time.Duration(gap), func() { r.arrive(random) })
	}
}

func (r *modelRun) after(delay time.Duration, happen func()) {
	at := r.now + delay
	i := sort.Search(len(r.events), func(i int) bool { return r.events[i].at > at })
	r.events = slices.Insert(r.events, i, modelEvent{at, happen})
}

// send calls receive when a message from s reaches to.
func (s *modelServer) send(to *modelServer, receive func()) {
	delay := s.run.roundTrips[s.id][to.id] / 2
	if to == s {
		delay = 0
	}
	s.run.after(delay, func() {
		receive()
		to.commit()
	})
}

// promise sends a message that also says that s will suggest nothing more below its instance next.
func (s *modelServer) promise(to *modelServer, next int, receive func()) {
	s.peers[to.id].told = max(s.peers[to.id].told, next)
	s.send(to, func() {
		to.peers[s.id].unknown = max(to.peers[s.id].unknown, next)
		receive()
	})
}

// instanceAfter returns the first instance of s above i.
func (s *modelServer) instanceAfter(i int) int {
	next := i + 1
	for next%len(s.peers) != s.id {
		next++
	}
	return next
}

// suggest follows Rule 1. SUGGEST implies all earlier skips (Optimization 2).
func (s *modelServer) suggest() {
	request := &modelRequest{instance: s.index, arrived: s.run.now}
	s.unreplied = append(s.unreplied, request)
	s.index = s.instanceAfter(s.index)
	for _, to := range s.run.servers {
		s.promise(to, s.index, func() { to.onSuggest(s, request) })
	}
}

// onSuggest follows Rule 2. ACCEPT implies the skips below the accepted instance (Optimization 1).
func (s *modelServer) onSuggest(owner *modelServer, request *modelRequest) {
	peer := s.peers[owner.id]
	peer.unlearned = append(peer.unlearned, request.instance)
	next := s.instanceAfter(request.instance)
	s.promise(owner, next, func() { owner.onAccept(request) })
	if next <= s.index {
		return
	}
	s.index = next
	s.peers[s.id].unknown = next
	s.propagateSkips(next - maxDeferredSkips*len(s.peers))
	s.run.after(maxSkipDelay, func() { s.propagateSkips(next) })
}

// propagateSkips follows Accelerator 1. It sends all outstanding skips to each server that has
// not been told about a skip below the given instance.
func (s *modelServer) propagateSkips(below int) {
	for _, to := range s.run.servers {
		if s.peers[to.id].told < below {
			s.promise(to, s.index, func() {})
		}
	}
}

// onAccept broadcasts LEARN when a majority has accepted. Links are FIFO, so the suggestions of
// one server are learned in order.
func (s *modelServer) onAccept(request *modelRequest) {
	request.accepts++
	if request.accepts != len(s.peers)/2+1 {
		return
	}
	for _, to := range s.run.servers {
		peer := to.peers[s.id]
		s.send(to, func() { peer.unlearned = peer.unlearned[1:] })
	}
}

// commit replies to the clients of s whose requests can be committed.
func (s *modelServer) commit() {
	r := s.run
	for len(s.unreplied) > 0 && s.canCommit(s.unreplied[0].instance) {
		arrived := s.unreplied[0].arrived
		s.unreplied = s.unreplied[1:]
		if arrived >= modelWarmup && arrived < modelWarmup+r.duration {
			r.total += r.now - arrived + r.roundTrips[s.id][s.id]
			r.responses++
		}
	}
}

// canCommit follows section 5. An instance of s and all earlier instances must be learned. With
// out-of-order commit, it is enough to have the suggestion of an earlier instance.
func (s *modelServer) canCommit(instance int) bool {
	for id, peer := range s.peers {
		mustLearn := id == s.id || !s.run.outOfOrder
		hasUnlearned := len(peer.unlearned) > 0 && peer.unlearned[0] <= instance
		if peer.unknown <= instance || (mustLearn && hasUnlearned) {
			return false
		}
	}
	return true
}
