package service

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/async"
)

// Timeouts and intervals of the health check.
const (
	recoveryLimit = 10 * time.Second // how long a member may take to become healthy after the clean-up
	healthPause   = 200 * time.Millisecond
)

// surveyOf returns the members of a cluster, or one for each endpoint if the driver cannot list them.
func surveyOf(ctx context.Context, s smr.Service) ([]smr.Member, error) {
	if surveyor, ok := s.(smr.Surveyor); ok {
		return surveyor.Survey(ctx)
	}
	return s.Members(ctx), nil
}

// memberName returns a name for the member with index i.
func memberName(i int, m smr.Member) string {
	return cmp.Or(m.Name, m.Endpoint, m.ID, smr.NodeID(i+1).String())
}

// checkHealth compares the members with their state before the run. It gives those that have become
// worse some time to recover, because a server may just have been restarted. It does not wait for a
// permanent problem to end.
func checkHealth(survey func(context.Context) ([]smr.Member, error), before []smr.Member) result.Health {
	for end := time.Now().Add(recoveryLimit); ; time.Sleep(healthPause) {
		ctx, cancel := context.WithTimeout(context.Background(), requestLimit)
		after, err := survey(ctx)
		cancel()
		temporary := slices.Clone(after)
		for i, m := range after {
			if m.Permanent {
				temporary[i].Problem = ""
			}
		}
		if !compareMembers(before, temporary, err).Worse() || time.Now().After(end) {
			return compareMembers(before, after, err)
		}
	}
}

// watchWarmUp ends the run if a member reports a permanent problem before the measured period,
// because the warm-up could never finish. It asks the members only once a command has failed. A
// problem that begins later is measured as an outage.
func (c *Cluster) watchWarmUp() {
	warmingUp := func() bool { return c.opts.Measured.From() == smr.Never }
	for range async.Ticks(c.ctx.Done(), healthPause) {
		if !warmingUp() {
			return
		}
		if c.failure.Load() == nil {
			continue
		}
		ctx, cancel := context.WithTimeout(c.ctx, requestLimit)
		members, _ := surveyOf(ctx, c.opts.Service) // after an error, the next round asks again
		cancel()
		if i := slices.IndexFunc(members, func(m smr.Member) bool { return m.Permanent }); i >= 0 && warmingUp() {
			c.fail(fmt.Errorf("nothing was measured, because %s reported a problem during the warm-up: %s", memberName(i, members[i]), members[i].Problem))
			return
		}
	}
}

// compareMembers returns the health of each member that the cluster had before the run. If the
// members could not be listed afterwards, err says why.
func compareMembers(before, after []smr.Member, err error) result.Health {
	health := make(result.Health, len(before))
	reasons := reasonsByMember(before, err)
	for i, was := range before {
		h := &health[i]
		h.Name = memberName(i, was)
		k := slices.IndexFunc(after, func(m smr.Member) bool { return m.ID != "" && m.ID == was.ID })
		if k < 0 && len(after) == len(before) && (was.ID == "" || after[i].ID == "") {
			k = i // a member that is down may have no known identity
		}
		switch {
		case err != nil || k >= 0 && after[k].Err != nil:
			if err == nil {
				reasons[i] = []string{after[k].Err.Error()}
			}
			if h.Problem = "does not respond"; len(reasons[i]) > 0 {
				h.Problem += ": " + strings.ReplaceAll(strings.Join(reasons[i], "; "), "\n", "; ")
			}
			h.Repair = []string{"start, resume or reconnect the server " + h.Name + ", and check its log"}
		case k < 0:
			h.Problem = "is no longer a member of the cluster"
			h.Repair = []string{"add the server " + h.Name + " to the cluster again"}
		case after[k].Problem != "":
			h.Problem = after[k].Problem
			h.Repair = []string{"check that the server " + h.Name + " can reach the other members, and check its log"}
		}
		if err == nil && k >= 0 && after[k].Repair != "" {
			h.Repair = appendLines(nil, after[k].Repair)
		}
		h.Before = h.Problem != "" && was.Err != nil && (err != nil || k < 0 || after[k].Err != nil)
	}
	return health
}

// reasonsByMember divides the error of a survey among the members, so that each part is reported
// once. A part that begins with the address of a member belongs to it, and any other to the first
// member that responded before the run.
func reasonsByMember(members []smr.Member, err error) [][]string {
	reasons := make([][]string, len(members))
	if err == nil || len(members) == 0 {
		return reasons
	}
	parts := []error{err}
	if joined, ok := err.(interface{ Unwrap() []error }); ok {
		parts = joined.Unwrap()
	}
	for _, part := range parts {
		address, reason, _ := strings.Cut(part.Error(), ": ")
		i := slices.IndexFunc(members, func(m smr.Member) bool { return sameAddress(m.Endpoint, address) })
		if i < 0 {
			i, reason = max(0, slices.IndexFunc(members, func(m smr.Member) bool { return m.Err == nil })), part.Error()
		}
		reasons[i] = append(reasons[i], reason)
	}
	return reasons
}
