package described

import (
	"bytes"
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/consbench/consbench/bench/internal/described/protocol"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
)

// Server is one node of a described cluster. Its methods are safe for concurrent use.
type Server struct {
	ID             smr.NodeID
	Description    *Description
	Start, Restart []string          // a shell command for each of its processes
	Files          map[string]string // by their names in its data directory
	Witness        *Witness          // nil if it has data

	setup, joined, status []*request
	write, read, cas      *request   // cas may be nil
	staleRead             *request   // nil if read takes its place
	batch                 *batchRead // nil if keys are read one at a time
	preflight             []precondition
	identity              []*request  // nil with several addresses
	hidesIdentity         atomic.Bool // it has not answered those requests at the start
	gauges                []gauge
	room                  roomMemory
	lingering             *lingering // nil unless it is a running database
	logins                loginGate
	watching              sync.Mutex // see [Server.askBriefly]
	cleanup               []*request
	visit                 *Visit // nil unless it was already running
	refused               selectors
	operations            operations
	commands              map[string][]*request // by their names; see [decoder.forEachLeader]
	pools                 map[poolKey]*pool
	stage                 atomic.Int32  // see [Server.Stage]
	cleaned, toClean      atomic.Uint64 // see [CleanupProgress]
	addresses             []string      // of all ports of a witness

	unexpanded  *Server  // nil unless the description has {env.NAME}
	exposure    Exposure // may repeat an address
	offersLogin bool     // the description has http.login
}

// poolKey says which requests share their connections.
type poolKey struct {
	protocol *protocol.Protocol
	address  string

	// The status keeps a connection of its own, because a server whose requests block may accept no new one.
	ofStatus bool

	// So do the requests that protect a running server during the load.
	ofWatch bool

	user, password, database string
	isEncrypted              bool

	// With SQL, the clients have sessions of their own, because a statement can change its session.
	ofClients bool
}

// poolFor returns the pool of a request to the given address.
func (s *Server) poolFor(r *request, address string, login protocol.Login) *pool {
	key := poolKey{protocol: r.protocol, address: address, ofStatus: r.section == "status"}
	key.ofWatch = r.section == roomSection || r.section == preflightSection
	key.user, key.password, key.database, key.isEncrypted = login.User, login.Password, login.Database, login.TLS != nil
	if r.isSQL() {
		key.ofClients = r.isOfClients()
	}
	if s.pools[key] == nil {
		s.pools[key] = newPool(r.protocol, address, login)
	}
	return s.pools[key]
}

// Disconnect closes the idle connections when the server has ended.
func (s *Server) Disconnect() {
	for _, p := range s.pools {
		p.close()
		p.abandoned.reset()
	}
}

// Outcome says what a request has done.
type Outcome uint8

// The outcomes. Whatever the description does not recognize is Unknown.
const (
	Unknown  Outcome = iota // it may have taken effect, or may still do so
	Done                    // it succeeded
	Absent                  // the key has no value
	Mismatch                // a compare-and-set found another value
	Refused                 // it had no effect
)

// Answer is the result of a request.
type Answer struct {
	Outcome Outcome
	Value   []byte // that a read has returned
	Rule    string // the file and the line of the selector under refused that the reply matches, if that decided

	FoundClosed bool          // the server had closed an idle connection, so the request used another one
	Opening     time.Duration // how long it took to open a connection first; 0 if an idle one was used

	// SessionEnded is nil unless a running database may still execute the statement, although its connection is closed.
	// [Server.WatchSessions] closes it. Until then, the session counts against the connections of the run.
	SessionEnded <-chan struct{}

	// Kept is nil unless [Caller.KeepsRefusing] has applied. The receiver must close it.
	Kept *KeptConnection

	conn           *protocol.Conn // on which the reply came; nil unless it went back to its pool
	lostConnection bool           // the exchange has left its connection unusable
	limit          error          // see [Answer.ConnectionLimit]
	request        *request
	operands       Operands
	reply          *protocol.Reply // nil if err is set
	err            error
}

// Text returns the reply, or the reason why there is none, without the secrets that [Server.Redact] removes.
func (a *Answer) Text() string { return a.request.secrets.RedactKnown(a.rawText()) }

// HasFailed reports whether the request was refused, or has an unknown outcome.
func (a *Answer) HasFailed() bool { return a.Outcome == Refused || a.Outcome == Unknown }

// IsSilent reports whether the server gave no reply, because the connection failed or timed out.
func (a *Answer) IsSilent() bool { return a.err != nil }

func (a *Answer) rawText() string {
	switch r := a.reply; {
	case a.err != nil:
		return "no reply: " + a.err.Error()
	case r.Status != 0:
		return fmt.Sprintf("HTTP %d %s", r.Status, r.Body)
	case len(r.Body) == 0:
		return r.Summary
	default:
		return string(r.Body)
	}
}

// Do sends a write, a read or a compare-and-set once. [command.Get] stands for a read that may be stale, and a read with
// the operands of [Server.Batch] returns several keys.
func (s *Server) Do(ctx context.Context, op command.Op, o Operands) Answer {
	return s.ask(ctx, s.requestFor(op, o), o)
}

func (s *Server) requestFor(op command.Op, o Operands) *request {
	switch {
	case op == command.Write:
		return s.write
	case op == command.Read && o.KeyList != "":
		return s.batch.request
	case op == command.Read:
		return s.read
	case op == command.Get:
		return cmp.Or(s.staleRead, s.read)
	default:
		return s.cas
	}
}

// A Caller sends one request after another, and reuses its memory. The zero value is ready for use.
type Caller struct {
	// KeepsRefusing makes a request that gets an error reply set its connection aside as [Answer.Kept].
	KeepsRefusing bool

	call protocol.Call
}

// Do is like [Server.Do], but also gives up at the deadline. It is cheapest if all calls have the same ctx. The answer is
// valid until the next call.
func (c *Caller) Do(ctx context.Context, deadline time.Time, s *Server, op command.Op, o Operands) Answer {
	c.call = protocol.Call{Context: ctx, Deadline: deadline, Operands: o, Buffer: protocol.Recycle(c.call.Buffer)}
	a := s.sendAndClassify(s.requestFor(op, o), &c.call)
	if a.HasFailed() && c.KeepsRefusing {
		a.Kept = s.keep(a.conn)
	}
	return s.record(a, &c.call)
}

// ask sends a request and classifies its reply.
func (s *Server) ask(ctx context.Context, r *request, o Operands) Answer {
	return s.answer(r, &protocol.Call{Context: ctx, Operands: o})
}

// answer is [Server.ask] for a call that its caller provides.
func (s *Server) answer(r *request, c *protocol.Call) Answer {
	return s.record(s.sendAndClassify(r, c), c)
}

// record notes what an answer means for a running server, and returns the completed answer.
func (s *Server) record(a Answer, c *protocol.Call) Answer {
	r := a.request
	if s.visit != nil {
		s.visit.note(s, a)
	}
	if s.lingering != nil && a.lostConnection && r.isSQL() && r.isOfClients() {
		a.SessionEnded = s.lingering.add(c.Ended() == nil)
	}
	return a
}

func (s *Server) sendAndClassify(r *request, c *protocol.Call) Answer {
	a := r.send(c)
	if errors.Is(a.err, protocol.ErrNotSent) {
		a.Outcome = Refused
	}
	if a.err != nil {
		return a
	}
	value, succeeded := r.success(a.reply)
	// Without a selector for success, any reply may look like one, so the other selectors come first.
	// They also do for an HTTP error that ok admits.
	hasSelector := r.finds["ok"] != nil || r.finds["value"] != nil
	isCertain := succeeded && hasSelector && !a.reply.Empty && !a.reply.Failed
	absentByDefault := r.section == "read" && r.finds["absent"] == nil && a.reply.Empty
	mismatchByDefault := r.section == "cas" && r.finds["mismatch"] == nil && a.reply.Empty
	mayBeRefusal := !r.isSQL() || a.reply.Failed // The number of an error can also occur in a value.
	switch {
	case isCertain:
		a.Outcome, a.Value = Done, value
	case a.reply.NoEffect:
		a.Outcome = Refused
	case mayBeRefusal && s.refused.match(a.reply):
		a.Outcome, a.Rule = Refused, s.refused.matching(a.reply)
	case absentByDefault || r.finds["absent"].match(a.reply):
		a.Outcome = Absent
	case mismatchByDefault || r.finds["mismatch"].match(a.reply):
		a.Outcome = Mismatch
	case succeeded:
		a.Outcome, a.Value = Done, value
	}
	return a
}

// success reports whether a reply can be a success, and returns the value in it.
func (r *request) success(answer *protocol.Reply) (value []byte, ok bool) {
	selectors := r.finds["ok"]
	isError := answer.Failed && !selectors.nameStatus(answer.Status)
	if isError || selectors != nil && !selectors.match(answer) {
		return nil, false
	}
	if r.isSQL() && r.section == "joined" && answer.Empty {
		return nil, false
	}
	value, ok = answer.Body, true
	if find := r.finds["value"]; find != nil {
		value, ok = find.find(answer)
	}
	if r.section == readMany { // Only its entries are encoded.
		return value, ok
	}
	return r.decoded(value), ok
}

// decoded applies the key decode. A value that cannot be decoded stays as it is, and then counts as damaged.
func (r *request) decoded(value []byte) []byte {
	if r.base64 {
		if decoded, err := base64.StdEncoding.AppendDecode(nil, value); err == nil {
			return decoded
		}
	}
	return value
}

// Status is what a server says about itself. A field is zero if the description does not find it.
type Status struct {
	Leads         bool
	Term, Applied uint64
}

// Status sends the requests of the section status. An error is a [*Failure].
func (s *Server) Status(ctx context.Context) (status Status, _ error) {
	for _, r := range s.status {
		a := s.ask(ctx, r, Operands{})
		if !a.tellsStatus() {
			return status, s.failure(&a, "did not tell its status; "+a.statusAdvice())
		}
		id, hasID := r.finds["id"].find(a.reply)
		if r.finds["id"] != nil && !hasID {
			return status, s.failure(&a, "gave a reply in which id finds nothing; correct that selector")
		}
		leader, _ := r.finds["leader"].find(a.reply)
		isNamed := len(id) > 0 && bytes.Equal(id, leader)
		status.Leads = status.Leads || isNamed || r.finds["leads"].match(a.reply)
		for key, number := range map[string]*uint64{"term": &status.Term, "applied": &status.Applied} {
			if r.finds[key] == nil {
				continue
			}
			digits, _ := r.finds[key].find(a.reply)
			var err error
			if *number, err = strconv.ParseUint(string(digits), 10, 64); err != nil {
				return status, s.failure(&a, "gave a reply in which "+key+" finds no number; correct that selector")
			}
		}
	}
	return status, nil
}

// tellsStatus reports whether a is a valid answer to a request of the section status. The health endpoint of a follower
// answers with an HTTP error, so any HTTP status is allowed if the description tells replies apart by their status.
func (a *Answer) tellsStatus() bool {
	ok, leads := a.request.finds["ok"], a.request.finds["leads"]
	if a.err == nil && a.reply.Status != 0 && (ok.hasStatus() || leads.hasStatus()) {
		return ok == nil || ok.match(a.reply)
	}
	return a.Outcome == Done
}

// statusAdvice says how to make a request of the section status work at every node.
func (a *Answer) statusAdvice() string {
	switch {
	case a.err == nil && a.reply.Status != 0:
		return "correct the request, or if this reply is normal for a follower, list all normal HTTP statuses under ok"
	case a.request.isCommand():
		return "correct the command, which must exit with the status 0 at followers too"
	}
	return "correct the request, which must succeed at followers too"
}
