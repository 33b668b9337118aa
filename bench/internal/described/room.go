package described

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/consbench/consbench/bench/internal/described/protocol"
)

// roomSection has the requests that ask a running server how much more it can take.
const roomSection = "room"

// roomKeys are the further keys of those requests.
var roomKeys = []string{
	"command", "user", "password", "database",
	"used", "limit", "setting", "in-place", "evicted", "full", "repair", "sessions", "max-sessions",
}

// A gauge is an entry of the section room.
type gauge struct {
	*request
	setting, repair string
	isInPlace       bool
}

// Room is what a running server says about its room. Sizes are in bytes.
type Room struct {
	// HasSizes is set if the server has told both Used and Limit. Limit is 0 if it has none.
	HasSizes    bool
	Used, Limit uint64
	Setting     string // the server's name for the limit, or ""
	IsInPlace   bool   // overwriting a key takes no further room

	HasEvicted bool // it has dropped data to make room since it was last asked

	IsFull bool     // it refuses all writes until it is repaired
	Repair []string // the steps for that
}

// roomMemory is what [Server.Room] keeps between its calls.
type roomMemory struct {
	polled       []gauge // those that later calls send
	last         Room
	evictions    uint64
	hasEvictions bool
}

// decodeRoom reads the section room. n is nil if it is missing.
func (d *decoder) decodeRoom(n *yaml.Node) {
	d.items(n, roomSection, func(n *yaml.Node, path string) {
		r := d.request(n, roomSection, path, nil)
		if d.Err() != nil {
			return
		}
		keys := d.fields(n, path, requestKeysOf(roomSection))
		for _, pair := range [][2]string{{"used", "limit"}, {"full", "repair"}, {"sessions", "max-sessions"}} {
			if (keys[pair[0]] == nil) != (keys[pair[1]] == nil) {
				d.At(n, path, "the keys %s and %s need each other", pair[0], pair[1])
			}
		}
		if keys["used"] == nil && keys["evicted"] == nil && keys["full"] == nil && keys["sessions"] == nil {
			d.At(n, path, "needs one of the keys used, evicted, full and sessions")
		}
		d.server.gauges = append(d.server.gauges, gauge{
			request:   r,
			setting:   d.scalar(keys["setting"], path+".setting"),
			repair:    d.fixed(keys["repair"], path+".repair", protocol.Verbatim),
			isInPlace: d.choice(keys["in-place"], path+".in-place", "true", "false") == "true",
		})
	})
}

// FirstRoom asks the server for its room before the run. A proxy or a lack of privileges may prevent some requests, so
// each figure comes from the first one that tells it. If the sizes stay unknown, unanswered is the first request that
// should have told them. err is set if the server cannot be reached.
func (s *Server) FirstRoom(ctx context.Context) (_ Room, unanswered *Failure, err error) {
	s.room = roomMemory{}
	var room Room
	var found []string // the keys of the figures that are known
	for _, g := range s.gauges {
		lacks := func(key string) bool { return g.finds[key] != nil && !slices.Contains(found, key) }
		if !slices.ContainsFunc([]string{"used", "limit", "evicted", "full"}, lacks) {
			continue
		}
		a := s.askBriefly(ctx, g.request)
		if errors.Is(a.err, protocol.ErrNotSent) {
			return room, nil, s.failure(&a, "did not tell its room")
		}
		isPolled := false
		for _, key := range s.takeFigures(&room, g, &a, found) {
			found = append(found, key)
			isPolled = isPolled || key != "limit" // A reply that adds only the limit may be expensive, like all metrics.
		}
		if isPolled {
			s.room.polled = append(s.room.polled, g)
		}
		room.HasSizes = slices.Contains(found, "used") && slices.Contains(found, "limit")
		if unanswered == nil && g.finds["used"] != nil {
			unanswered = s.failure(&a, "does not tell how much room it has")
		}
	}
	s.room.last = room
	if room.HasSizes {
		unanswered = nil
	}
	return room, unanswered, nil
}

// Room repeats those requests of [Server.FirstRoom] whose figures can change. It returns false if none has told anything.
// The two must not be called concurrently.
func (s *Server) Room(ctx context.Context) (_ Room, isKnown bool) {
	room := s.room.last
	room.HasEvicted = false
	var found []string
	for _, g := range s.room.polled {
		a := s.askBriefly(ctx, g.request)
		found = append(found, s.takeFigures(&room, g, &a, found)...)
	}
	s.room.last = room
	return room, len(found) > 0
}

// CanBeFull reports whether [Server.Room] can find the server full.
func (s *Server) CanBeFull() bool { return s.room.last.Repair != nil }

// FreeSessions returns how many further connections the server admits, by the tightest of the limits that it tells.
// limit is 0 if it tells none.
func (s *Server) FreeSessions(ctx context.Context) (free, limit uint64) {
	for _, g := range s.gauges {
		if g.finds["sessions"] == nil {
			continue
		}
		a := s.askBriefly(ctx, g.request)
		if a.Outcome != Done {
			continue
		}
		open, isKnown := g.finds["sessions"].number(a.reply)
		most, _ := g.finds["max-sessions"].number(a.reply)
		left := most - min(open, most)
		if isKnown && most > 0 && (limit == 0 || left < free) {
			free, limit = left, most
		}
	}
	return free, limit
}

// askBriefly sends a request without operands, with the usual time limit of a poll. Such requests take turns, so that
// they need only one connection.
func (s *Server) askBriefly(ctx context.Context, r *request) Answer {
	s.watching.Lock()
	defer s.watching.Unlock()
	ctx, cancel := context.WithTimeout(ctx, AttemptLimit)
	defer cancel()
	return s.ask(ctx, r, Operands{})
}

// takeFigures copies the figures of an answer to room, except those whose keys are known. It returns the keys of the new ones.
func (s *Server) takeFigures(room *Room, g gauge, a *Answer, known []string) (found []string) {
	if a.Opening > 0 || a.err != nil { // A new connection may lead to another server, which has its own count.
		s.room.hasEvictions = s.room.hasEvictions && g.finds["evicted"] == nil
	}
	if a.Outcome != Done {
		return nil
	}
	take := func(key string, figure *uint64) bool {
		number, isNumber := g.finds[key].number(a.reply)
		isNew := isNumber && !slices.Contains(known, key)
		if isNew {
			*figure, found = number, append(found, key)
		}
		return isNew
	}
	take("used", &room.Used)
	if take("limit", &room.Limit) {
		room.Setting, room.IsInPlace = g.setting, g.isInPlace
	}
	if before := s.room.evictions; take("evicted", &s.room.evictions) {
		room.HasEvicted = s.room.hasEvictions && s.room.evictions > before
		s.room.hasEvictions = true
	}
	if g.finds["full"] != nil && !slices.Contains(known, "full") {
		found = append(found, "full")
		room.IsFull, room.Repair = g.finds["full"].match(a.reply), strings.Split(strings.TrimSpace(g.repair), "\n")
	}
	return found
}

// number returns the number that the selectors find. One below 0 counts as 0.
func (all selectors) number(r *protocol.Reply) (_ uint64, isNumber bool) {
	const largest = 1 << 62
	text, _ := all.find(r)
	number, err := strconv.ParseFloat(string(text), 64) // Prometheus writes 2.147483648e+09.
	if isInRange := number <= largest; err != nil || !isInRange {
		return 0, false
	}
	return uint64(max(number, 0)), true
}
