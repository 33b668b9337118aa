package described

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/support/async"
	"github.com/consbench/consbench/bench/support/lists"
)

const (
	// cleanupLimit is how long the cleanup waits for a cluster that does not serve it, and for each reply.
	cleanupLimit = 30 * time.Second

	// outageCleanupLimit takes its place with [Visit.IsOutOfService].
	outageCleanupLimit = 10 * time.Second

	// lateWrites is how long the cleanup waits after a write that has got no reply, and so may still arrive.
	lateWrites = time.Second

	// replicationLimit is how long a follower may take to apply the cleanup before it is reported.
	replicationLimit = 2 * time.Second
)

func (v *Visit) cleanupLimit() time.Duration {
	if v.IsOutOfService {
		return outageCleanupLimit
	}
	return cleanupLimit
}

// CleanupRequests returns the requests of the section cleanup as a person could send them, one in each line and
// without passwords.
func (s *Server) CleanupRequests() string {
	return strings.Join(lists.Map(s.cleanup, func(r *request) string {
		text := strings.Join(strings.Fields(r.describe(Operands{Key: "0"})), " ")
		if !s.Description.isBuiltin() { // Those have no secret, and the name of their table may resemble a password.
			text = r.secrets.Redact(text)
		}
		if r.usesKey() {
			text += " (and the same for each other key of the run)"
		}
		return text
	}), "\n")
}

// cleanupStep is one request of the cleanup.
type cleanupStep struct {
	index int // in the section
	key   string
}

// CleanUp removes what the run has written. No other request may be in progress. It returns a failure if some data may be left.
func (v *Visit) CleanUp(ctx context.Context, servers []*Server) *Failure {
	kept := servers[0].write.pool.takeOldest()
	if kept != nil {
		defer kept.close()
	}
	if !v.hasWritten || v.foundData {
		return nil
	}
	async.Sleep(ctx, lateWrites-time.Since(v.unansweredAt))
	var steps []cleanupStep
	for i, r := range servers[0].cleanup {
		keys := []string{""}
		if r.usesKey() {
			keys = slices.Sorted(maps.Keys(v.keys))
		}
		steps = append(steps, lists.Map(keys, func(key string) cleanupStep { return cleanupStep{i, key} })...)
	}
	servers[0].toClean.Store(uint64(len(steps)))
	if f := v.cleanPatiently(ctx, servers, steps); f != nil {
		return f
	}
	if kept != nil {
		return v.cleanFormer(ctx, servers[0], kept, steps)
	}
	v.findKeepers(ctx, servers)
	return nil
}

// findKeepers sets [Visit.Keepers]. A former primary that is read-only, but follows nobody, never gets the cleanup.
// Sending it there would make that server diverge further.
func (v *Visit) findKeepers(ctx context.Context, servers []*Server) {
	if v.firstKey == "" || len(servers) == 1 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, replicationLimit)
	defer cancel()
	hasData := make([]bool, len(servers))
	async.Each(servers, func(i int, s *Server) {
		for {
			a := s.Do(ctx, command.Get, Operands{Key: v.firstKey})
			if ctx.Err() == nil && !isTimeout(a.err) {
				hasData[i] = a.Outcome == Done
			}
			if !hasData[i] || !async.Sleep(ctx, replicationLimit/20) {
				return
			}
		}
	})
	for i, s := range servers {
		if hasData[i] {
			v.Keepers = append(v.Keepers, s.ID)
		}
	}
}

// CleanupProgress returns how many requests of [Visit.CleanUp] have succeeded at the server that is furthest, and how many
// there are. It may be called meanwhile.
func CleanupProgress(servers []*Server) (done, all uint64) {
	for _, s := range servers {
		done = max(done, s.cleaned.Load())
	}
	return done, servers[0].toClean.Load()
}

// cleanPatiently repeats [Visit.cleanLeaders] until that succeeds, or has made no progress for too long.
func (v *Visit) cleanPatiently(ctx context.Context, servers []*Server, steps []cleanupStep) *Failure {
	done := map[*Server]int{} // the number of steps
	for progressed := time.Now(); ; {
		before := maps.Clone(done)
		f := v.cleanLeaders(ctx, servers, steps, done)
		if !maps.Equal(before, done) {
			progressed = time.Now()
		}
		limit := MistakeLimit
		if f != nil && f.Passing {
			limit = v.cleanupLimit()
		}
		if f == nil || f.Final || time.Since(progressed) > limit || !async.Sleep(ctx, time.Second/4) {
			return f
		}
	}
}

// cleanLeaders continues the cleanup at each server that claims to lead, because a failover can leave two. If the status
// shows no leader, it tries all servers until one has accepted all steps.
func (v *Visit) cleanLeaders(ctx context.Context, servers []*Server, steps []cleanupStep, done map[*Server]int) (first *Failure) {
	leads := make([]bool, len(servers))
	async.Each(servers, func(i int, s *Server) {
		limited, cancel := context.WithTimeout(ctx, AttemptLimit)
		defer cancel()
		status, err := s.Status(limited)
		leads[i] = err == nil && status.Leads
	})
	knowsLeader := slices.Contains(leads, true)
	for i, s := range servers {
		if knowsLeader && !leads[i] {
			continue
		}
		var f *Failure
		done[s], f = s.clean(ctx, steps, done[s])
		if f == nil && !knowsLeader {
			return nil
		}
		first = cmp.Or(first, f)
	}
	return first
}

// clean sends the steps from the given one, and then reads the key of the last write. It returns the number of steps
// that have succeeded.
func (s *Server) clean(ctx context.Context, steps []cleanupStep, next int) (done int, _ *Failure) {
	send := func(r *request, key string) Answer {
		s.visit.AwaitTurn(ctx)
		limited, cancel := context.WithTimeout(ctx, s.visit.cleanupLimit())
		defer cancel()
		return s.ask(limited, r, Operands{Key: key})
	}
	for ; next < len(steps); next++ {
		r := s.cleanup[steps[next].index]
		a := send(r, steps[next].key)
		wasAbsent := a.Outcome == Unknown && a.err == nil && a.reply.Empty // A write of unknown outcome may have had no effect.
		if a.Outcome != Done && !wasAbsent {
			return next, s.failure(&a, "did not accept the cleanup")
		}
		s.cleaned.Store(uint64(next + 1))
	}
	if key := s.visit.lastKey; key != "" {
		if a := send(s.read, key); a.Outcome == Done {
			f := s.failure(&a, fmt.Sprintf("still has the key %s after the cleanup", key))
			f.Final = true
			return next, f
		}
	}
	return next, nil
}
