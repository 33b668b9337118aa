package crosscheck

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/watch"
	"github.com/consbench/consbench/bench/smr/window"
)

// This file checks the kinds of messages against "Kinds of messages" in docs/reports/metrics.md. It decodes no
// protocol's headers. It knows a message's entries, what happened to them before, and its text in a transcript.

// purpose is why an entry is sent, as far as the events show it.
type purpose string

const (
	unknownPurpose purpose = ""
	newEntry       purpose = "entries that are sent for the first time"
	repeatedEntry  purpose = "entries that are sent again"
	missedEntry    purpose = "entries that were committed while their recipient was away"
)

func (p purpose) kind() smr.Kind {
	if p == newEntry {
		return smr.Replication
	}
	return smr.CatchUp
}

// sentEntry identifies one proposal on its way to one peer.
type sentEntry struct {
	to            smr.NodeID
	ballot, index uint64
	request       string // the ballot of the request, which the entry itself need not show
}

// sentMessage identifies a message.
type sentMessage struct {
	from, to smr.NodeID
	bytes    uint32 // their checksum
}

// sender is the history of one incarnation of a replica.
type sender struct {
	startedAt   smr.Time
	electedAt   smr.Time                // on its own clock
	inherited   uint64                  // the last index of its log when it was elected
	silence     smr.Time                // a peer is away if it sends nothing for this long
	proposed    map[uint32]bool         // the checksums of the entries that it proposed since its last Ready
	sent        map[sentEntry]bool      // the entries that it has sent
	committedAt map[uint64]smr.Time     // by index or instance
	heardAt     map[smr.NodeID]smr.Time // on its own clock
	returnedAt  map[smr.NodeID]smr.Time // when a peer last ended a silence
	replicated  map[smr.NodeID]bool     // the peers from which it has received a replication message
}

// trafficLog follows the messages between replicas.
type trafficLog struct {
	protocol smr.Protocol
	senders  map[smr.NodeID]*sender
	kinds    map[sentMessage]smr.Kind
	judged   map[purpose]int // the number of messages whose kind was checked

	wrong []string // the messages that have the wrong kind

	// The following fields count from the start of the measured period.
	messages, bytes [smr.AllKinds]uint64 // of the cores
	pieces          uint64               // snapshot chunks and their acknowledgements
}

func newTrafficLog(protocol string) trafficLog {
	i := slices.IndexFunc(protocols, func(p smr.Protocol) bool { return p.Name == protocol })
	return trafficLog{protocol: protocols[i], senders: map[smr.NodeID]*sender{}, kinds: map[sentMessage]smr.Kind{}, judged: map[purpose]int{}}
}

func identify(from, to smr.NodeID, head, body []byte) sentMessage {
	return sentMessage{from, to, window.Sum(slices.Concat(head, body))}
}

func (l *trafficLog) observe(e *watch.Event) {
	s := l.senders[e.Node]
	switch e.Kind {
	case watch.Created:
		l.senders[e.Node] = &sender{
			startedAt: e.At, silence: e.Config.ElectionMax,
			proposed: map[uint32]bool{}, sent: map[sentEntry]bool{}, committedAt: map[uint64]smr.Time{},
			heardAt: map[smr.NodeID]smr.Time{}, returnedAt: map[smr.NodeID]smr.Time{}, replicated: map[smr.NodeID]bool{},
		}
	case watch.Measured:
		clear(l.messages[:])
		clear(l.bytes[:])
		l.pieces = 0
	case watch.PieceSent:
		l.pieces++
	case watch.Proposed:
		s.proposed[window.Sum(e.Data)] = true
	case watch.Received:
		if last, heard := s.heardAt[e.Peer]; heard && e.Clock-last > s.silence && s.expectsReplies(last) {
			s.returnedAt[e.Peer] = e.At
		}
		s.heardAt[e.Peer] = e.Clock
		if l.kinds[identify(e.Peer, e.Node, e.Data, e.Body)] == smr.Replication {
			s.replicated[e.Peer] = true
		}
	case watch.Output:
		for _, step := range e.Ready.Events {
			if step.Type == smr.Elected {
				s.electedAt, s.inherited = e.Clock, e.Status.Last
			}
		}
		for _, entry := range e.Ready.Committed {
			s.committedAt[cmp.Or(uint64(entry.Instance), entry.Index)] = e.At
		}
		for _, f := range e.Ready.Frames {
			l.observeMessage(e, f)
		}
		clear(s.proposed)
	}
}

// expectsReplies reports whether the peers have had a reason to send messages since the given time.
// Followers send nothing to each other.
func (s *sender) expectsReplies(since smr.Time) bool { return since >= s.electedAt }

func (l *trafficLog) observeMessage(e *watch.Event, f smr.Frame) {
	l.messages[f.Kind]++
	l.bytes[f.Kind] += uint64(len(f.Head) + len(f.Body))
	l.kinds[identify(e.Node, f.To, f.Head, f.Body)] = f.Kind
	describe := func(reason purpose) string {
		return fmt.Sprintf("%v counts a message to %v at %s as %v, but it has %s", e.Node, f.To, ns(int64(e.At)), f.Kind, reason)
	}
	s := l.senders[e.Node]
	switch {
	case f.Kind == smr.Election: // a promise may carry entries
	case len(f.Body) == 0:
		follows := !l.protocol.Leaderless && e.Status.Role == smr.Follower
		if follows && f.Kind == smr.Replication && !s.replicated[f.To] {
			l.wrong = append(l.wrong, describe("no replication message to acknowledge"))
		}
	case f.Kind == smr.Heartbeat || f.Kind == smr.Read:
		l.wrong = append(l.wrong, describe("entries"))
	default:
		p := l.purposeOfMessage(s, f)
		l.judged[p]++
		if p != unknownPurpose && f.Kind != p.kind() {
			l.wrong = append(l.wrong, describe(p))
		}
	}
}

var (
	promiseText = regexp.MustCompile(`\bpromise\b`)
	acceptText  = regexp.MustCompile(`\baccept slots? \S+ ballot (\S+)`)
)

// purposeOfMessage notes the entries of f as sent. It returns the purpose of the first one, provided
// that most of the bytes are of the same kind.
func (l *trafficLog) purposeOfMessage(s *sender, f smr.Frame) purpose {
	var request string
	if l.protocol.Leaderless { // Its replicas compete for a slot, and each new ballot moves the entry again.
		text := l.protocol.Describe(slices.Concat(f.Head, f.Body))
		if promiseText.MatchString(text) {
			return unknownPurpose
		}
		if match := acceptText.FindStringSubmatch(text); match != nil {
			request = match[1]
		}
	}
	entries, err := window.DecodeAll(nil, nil, f.Body)
	if err != nil {
		panic(err)
	}
	first := l.purposeOfEntry(s, f.To, request, entries[0])
	alike := 0
	for _, entry := range entries {
		if p := l.purposeOfEntry(s, f.To, request, entry); p != unknownPurpose && p.kind() == first.kind() {
			alike += window.EncodedSize(len(entry.Data))
		}
		s.sent[sentEntry{f.To, entry.Ballot, entry.Index, request}] = true
	}
	if 2*alike <= len(f.Body) {
		return unknownPurpose
	}
	return first
}

func (l *trafficLog) purposeOfEntry(s *sender, to smr.NodeID, request string, entry window.Encoded) purpose {
	committedAt, committed := s.committedAt[entry.Index]
	awayUntil := s.returnedAt[to]
	if peer := l.senders[to]; peer != nil {
		awayUntil = max(awayUntil, peer.startedAt)
	}
	switch {
	case s.sent[sentEntry{to, entry.Ballot, entry.Index, request}]:
		return repeatedEntry
	case committed && committedAt < awayUntil:
		return missedEntry
	case !committed && s.proposed[entry.Sum] && entry.Index > s.inherited: // a retry has the checksum of the original
		return newEntry
	}
	return unknownPurpose
}

// checkTraffic checks the kind of each message and the totals of each kind.
func (c *checker) checkTraffic() {
	l := &c.traffic
	for p := range l.judged {
		c.saw(string(p), p != unknownPurpose)
	}
	if len(l.wrong) > 0 {
		c.errorf("%d messages have the wrong kind; for example, %s", len(l.wrong), l.wrong[0])
	}
	for kind := range smr.Kind(smr.AllKinds) {
		messages, bytes := c.run.Totals.Frames[kind.String()], c.run.Totals.FrameBytes[kind.String()]
		wantMessages, wantBytes := l.messages[kind], l.bytes[kind]
		if kind == smr.CatchUp && l.pieces > 0 {
			wantMessages += l.pieces
			wantBytes = max(bytes, wantBytes+l.pieces) // the events do not give the size of a piece
		}
		if messages != wantMessages || bytes != wantBytes {
			c.errorf("the run has %d %v messages with %d bytes, but the reference has %d with %d", messages, kind, bytes, wantMessages, wantBytes)
		}
	}
}

// TestCatchUpTraffic makes a replica of each protocol miss more entries than fit in the window of its link.
func TestCatchUpTraffic(t *testing.T) {
	for _, p := range builtin.Protocols() {
		for _, fault := range []string{"crash leader", "crash follower", "isolate follower", "pause follower"} {
			t.Run(p.Name+"/"+fault, func(t *testing.T) {
				flags := strings.Fields("seed 1 rate 300/s size 1KiB delay 1ms bandwidth 5Mbit/s warmup 0s duration 1500ms retain 1MiB")
				flags = append(flags, "protocol", p.Name, "fault", fault+" at 100ms for 800ms")
				c := check(t, flags, false)
				if !c.seen[string(missedEntry)] {
					c.errorf("no message had %s", missedEntry)
				}
				if len(c.problems) > 0 {
					t.Errorf("%s\nThe run:\n  consbench run %s", strings.Join(c.problems, "\n"), commandLine(flags))
				}
			})
		}
	}
}

// TestNewValueBehindOldSkips pins a run in which an idle owner of Mencius sends a new value with skips that are committed.
func TestNewValueBehindOldSkips(t *testing.T) {
	flags := strings.Fields("seed 49520101844 protocol mencius batch 8 retain 1MiB topology wan5 size 256B inflight 1")
	flags = append(flags, "rate-file", "every 3.85225s: 38.2 76.3 7.63 0 0", "duration", "15.409s", "warmup", "2.111s",
		"fault", "crash leader at 2.152s for 1.421s")
	if c := check(t, flags, false); len(c.problems) > 0 {
		t.Errorf("%s\nThe run:\n  consbench run %s", strings.Join(c.problems, "\n"), commandLine(flags))
	}
}

// TestCatchUpAfterALateVote pins a run in which a new leader of Raft learns from a late vote which entries a peer lacks.
func TestCatchUpAfterALateVote(t *testing.T) {
	flags := strings.Fields("seed 1135 protocol raft check-quorum false retain 256KiB delay 14ms jitter 1.4ms bandwidth 5776B/s " +
		"rate 148.93/s duration 4.326s inflight 1 warmup 0s timeout 210ms size 0B-32B")
	flags = append(flags, "fault", "disk slow 30ms any at 761ms", "fault", "crash minority at 319ms for 915ms")
	if c := check(t, flags, false); len(c.problems) > 0 {
		t.Errorf("%s\nThe run:\n  consbench run %s", strings.Join(c.problems, "\n"), commandLine(flags))
	}
}
