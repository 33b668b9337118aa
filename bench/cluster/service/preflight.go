package service

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/internal/room"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/async"
)

// Safety holds the options with which a [Cluster] protects the external cluster and verifies its data.
type Safety struct {
	// Fresh connects a new client to all endpoints. The data is read back through one, because the
	// session of an older client may not have survived what happened to the cluster.
	// If it is nil, [Options.Service] is used instead.
	Fresh func() (smr.Service, error)
	// Abort ends the load, because the cluster is close to a limit. It may be called from any
	// goroutine, and is called at most once.
	Abort func(reason error)
	// Checks ends when the checks after the run must give way to the clean-up. It may be nil.
	Checks context.Context
	// Duration is the length of the measured period.
	Duration time.Duration
	// Commands is the expected number of commands including the warm-up, or 0 for a closed loop.
	Commands uint64
	// Rate is the number of commands per second, or 0 if it varies or the loop is closed.
	Rate float64
	// FollowerPause is the length of the longest planned pause of a follower.
	FollowerPause time.Duration
	// StorageLimit is the value of --storage-limit in bytes, or 0.
	StorageLimit uint64
	// Starting is true if the servers were started for this run, and may need long to become ready.
	Starting bool
}

// checks returns the context of the checks after the run.
func (c *Cluster) checks() context.Context { return cmp.Or(c.opts.Safety.Checks, context.Background()) }

// safety is the state of the checks before, during and after a run.
type safety struct {
	before   []smr.Member // the members before the run wrote anything; nil if the cluster never responded
	touched  bool         // the cluster may hold something that must be removed
	prepared bool         // the cluster accepted every request of the preflight, and holds the prepared prefix
	passed   bool         // the preflight succeeded
	hidden   []string     // see Cluster.findHidden
	quota    quota
	finals   finals
}

// Timeouts and intervals of the preflight.
const (
	preflightLimit = 5 * time.Second  // for each step that only asks a server
	electionLimit  = 12 * time.Second // for each step that needs a leader; a NATS election takes up to 9 s
	startingLimit  = 60 * time.Second // for each step, if the servers are still starting
	requestLimit   = 2 * time.Second  // for one attempt
	preflightPause = 50 * time.Millisecond
)

// Preflight checks that the run can proceed without harming the cluster: the cluster responds and has
// no alarm, the planned writes fit into its quota, and the client may write, read, list and delete
// keys. It then preloads the keys of a key-value workload. It must be called before any load.
func (c *Cluster) Preflight(ctx context.Context) error {
	checks := []func(context.Context) error{c.checkMembers, c.checkQuota, c.checkPermissions}
	_, prepares := c.opts.Service.(smr.Preparer)
	if prepares {
		checks = append(checks, c.checkPrepared)
	}
	if c.opts.Leader != smr.None {
		checks = append(checks, c.placeLeader)
	}
	for _, check := range checks {
		if err := check(ctx); ctx.Err() != nil {
			return ctx.Err()
		} else if err != nil {
			return fmt.Errorf("preflight: %w", err)
		}
	}
	if !c.opts.Safety.Starting {
		c.findBalancers(ctx)
		if prepares {
			c.findHidden(ctx)
		}
	}
	c.checkRoute()
	c.safety.passed = true
	if _, ok := c.opts.Service.(smr.Limited); ok && c.safety.quota.IsLimited() {
		c.running.Go(c.watchSpace)
	}
	if c.kv != nil {
		if err := c.preloadKeys(ctx); ctx.Err() != nil {
			return ctx.Err()
		} else if err != nil {
			return err
		}
	}
	c.checkedAt = c.Now()
	c.running.Go(c.preload)
	c.running.Go(c.watchWarmUp)
	return nil
}

// checkPrepared checks the quota again, because the prepared prefix may have a limit of its own.
func (c *Cluster) checkPrepared(ctx context.Context) error {
	c.safety.prepared = true
	return c.checkQuota(ctx)
}

// retry repeats one step of the preflight until it succeeds, the cluster refuses it, or its time is
// up. It prefers an error from the server to a timeout, which says less.
func (c *Cluster) retry(ctx context.Context, limit time.Duration, step func(context.Context) error) error {
	if c.opts.Safety.Starting {
		limit = startingLimit
	}
	var best error
	for end := time.Now().Add(limit); ; {
		attempt, cancel := context.WithTimeout(ctx, c.withTrips(requestLimit))
		err := step(attempt)
		timedOut := attempt.Err() != nil
		cancel()
		if _, permanent := errors.AsType[permanentError](err); err == nil || permanent || errors.Is(err, smr.ErrRefused) {
			return err
		}
		if best == nil || !timedOut {
			best = err
		}
		if err := c.opts.Servers.Err(); err != nil {
			return err
		}
		if time.Now().After(end) {
			return best
		}
		if !async.Sleep(ctx, preflightPause) {
			return ctx.Err()
		}
	}
}

// permanentError is an error of a step that no retry can change.
type permanentError struct{ error }

// checkMembers checks that some member responds and that none reports a problem. It records their
// state for the health check. Members that are down are allowed, unless they are still starting.
func (c *Cluster) checkMembers(ctx context.Context) error {
	var members []smr.Member
	err := c.retry(ctx, preflightLimit, func(ctx context.Context) (err error) {
		if members, err = surveyOf(ctx, c.opts.Service); err != nil {
			return fmt.Errorf("cannot reach the cluster: %w; check --endpoints and the credentials", err)
		}
		var down, problems, repairs []string
		for i, m := range members {
			if m.Err != nil {
				down = append(down, fmt.Sprintf("%s: %v", memberName(i, m), m.Err))
			} else if m.Problem != "" {
				problems = append(problems, memberName(i, m)+": "+m.Problem)
				repairs = appendLines(repairs, m.Repair)
			}
		}
		switch {
		case len(down) == len(members):
			return fmt.Errorf("no server responded: %s; check --endpoints and the credentials", strings.Join(down, "; "))
		case len(down) > 0 && c.opts.Safety.Starting:
			return fmt.Errorf("not all servers started: %s", strings.Join(down, "; "))
		case len(repairs) > 0:
			err = fmt.Errorf("%w: %s; to repair it:\n  %s", cluster.ErrUnhealthy, strings.Join(problems, "; "), strings.Join(repairs, "\n  "))
		case len(problems) > 0:
			err = fmt.Errorf("%w: %s", cluster.ErrUnhealthy, strings.Join(problems, "; "))
		}
		if err != nil && slices.ContainsFunc(members, func(m smr.Member) bool { return m.Permanent }) {
			return permanentError{err}
		}
		return err
	})
	if err == nil {
		c.safety.before = members
	}
	return err
}

// freshClient returns a new client if the driver supports several, and otherwise the client of the
// run. The caller must call release when it is done.
func (c *Cluster) freshClient() (s smr.Service, release func(), err error) {
	if c.opts.Safety.Fresh == nil {
		return c.opts.Service, func() {}, nil
	}
	s, err = c.opts.Safety.Fresh()
	return s, func() { _ = s.Close() }, err
}

// withSizeAdvice names the flag that corrects a request that is too large.
func withSizeAdvice(err error) error {
	if errors.Is(err, smr.ErrTooLarge) {
		return fmt.Errorf("%w; lower --size", err)
	}
	return err
}

// sizeFailures is how often a write of the full size must fail, each time followed by a small write
// that succeeds, before the preflight blames the size. ZooKeeper gives no reason: it closes the connection.
const sizeFailures = 3

// checkPermissions writes, reads, lists and deletes one key, and then prepares the prefix for the
// run. Its requests are as large as the largest of the run. It has a client of its own, so that no
// client of the run has seen the prefix being removed.
func (c *Cluster) checkPermissions(ctx context.Context) error {
	s, release, err := c.freshClient()
	if err != nil {
		return err
	}
	defer release()
	prefix, size := c.opts.Prefix, c.opts.Clients.Size
	key, read := prefix+"sample-preflight", c.readLevel().Name // the name is as long as those of the run
	value, failures := c.opts.Client.Payloads.At(0, size), 0
	// change records whether a step may have left something in the cluster.
	change := func(err error) error {
		c.safety.touched = c.safety.touched || !errors.Is(err, smr.ErrNotApplied)
		return err
	}
	prepare := func(ctx context.Context, s smr.Service) error {
		if p, ok := s.(smr.Preparer); ok {
			return change(p.Prepare(ctx, prefix, c.plannedWrites()*uint64(size)))
		}
		return nil
	}
	for _, step := range []struct {
		verb string
		do   func(context.Context) error
	}{
		{"prepare", func(ctx context.Context) error { return prepare(ctx, s) }},
		{"write", func(ctx context.Context) error {
			_, err := s.Create(ctx, key, value)
			if change(err) == nil || errors.Is(err, smr.ErrRefused) || ctx.Err() != nil || size <= 1 {
				return err
			}
			if _, small := s.Create(ctx, prefix+"preflight", value[:1]); change(small) == nil {
				if failures++; failures == sizeFailures {
					return permanentError{fmt.Errorf("the cluster accepts a small value, but not one of %s, so lower --size: %w", room.Bytes(uint64(size)), err)}
				}
			}
			return err
		}},
		{"compare-and-swap", func(ctx context.Context) error {
			if !c.shared || c.kv != nil {
				return nil
			}
			_, err := s.(smr.Register).Swap(ctx, key, value, value)
			if errors.Is(err, smr.ErrTooLarge) {
				return fmt.Errorf("%w (a compare-and-swap holds two values)", err)
			}
			return err
		}},
		{"read", func(ctx context.Context) error { _, err := s.Read(ctx, key, read); return err }},
		{"list", func(ctx context.Context) error { return s.List(ctx, prefix, func(smr.Item) {}) }},
		{"delete", func(ctx context.Context) error { return s.Remove(ctx, prefix) }},
		{"prepare", func(ctx context.Context) error { return prepare(ctx, c.opts.Service) }},
	} {
		if err := c.retry(ctx, electionLimit, step.do); err != nil {
			return fmt.Errorf("cannot %s keys with the prefix %s: %w", step.verb, prefix, withSizeAdvice(err))
		}
	}
	return nil
}

// appendLines appends the lines of text that are not in list yet.
func appendLines(list []string, text string) []string {
	for line := range strings.Lines(text) {
		if line = strings.TrimSpace(line); line != "" && !slices.Contains(list, line) {
			list = append(list, line)
		}
	}
	return list
}

// conclude verifies the data, removes it and checks the health of the cluster, as far as the run
// got. It returns what it could verify. All writers must have stopped. Data that shows a violation stays, because only
// the servers can tell whether it is wrong or was read wrongly.
func (c *Cluster) conclude(o *cluster.Outcome) *proof {
	p := &proof{Err: errors.New("the preflight failed")}
	if c.safety.before == nil {
		return p
	}
	s := c.opts.Service
	if fresh, release, err := c.freshClient(); err != nil {
		o.Warn(result.WarnExternalCluster, fmt.Sprintf("the data was read back through an old connection, because a new one failed: %v", err))
	} else {
		defer release()
		s = fresh
	}
	if c.safety.passed {
		p = c.prove(s)
		c.audit(s, p)
		o.Warn(result.WarnExternalCluster, c.flush()...)
	}
	var leftover error
	if p.showsViolation() || c.audits.stale.Load() != nil {
		o.Warn(result.WarnExternalCluster, "the keys with the prefix "+c.opts.Prefix+
			" were not deleted, because they show the violation; delete them when you have examined them")
	} else if c.safety.touched {
		leftover = c.clean(s)
	}
	survey := func(ctx context.Context) ([]smr.Member, error) { return surveyOf(ctx, s) }
	if len(c.endpoints) < c.opts.Roster.Size() { // an endpoint may be a load balancer
		survey = rotatingSurvey(s, c.opts.Safety.Fresh)
	}
	c.health = checkHealth(survey, c.safety.before)
	o.Warn(result.WarnExternalCluster, c.hiddenWarnings()...)
	c.safety.quota.report(o, c.health)
	if leftover != nil {
		problem := fmt.Sprintf("could not remove the keys with the prefix %s: %v", c.opts.Prefix, leftover)
		c.health = append(c.health, result.FailedCleanup(problem, "delete the keys with the prefix "+c.opts.Prefix))
	}
	if _, ok := s.(smr.Surveyor); !ok {
		o.Skip("alarms", "this system's driver can only tell whether each endpoint responds")
	}
	return p
}
