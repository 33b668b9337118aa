package systemtest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// guarded is an in-memory service with the optional interfaces for safety checks.
type guarded struct {
	*memory
	refuse  string                                // the operation for which a permission is missing
	space   smr.Space                             // never changes, like a figure that lags
	full    uint64                                // if set, all writes fail once this many have succeeded
	damage  func(keys map[string]*smr.Item) error // is applied before the read-back
	members func(written uint64, all []smr.Member)
	created func(written uint64)
}

func (g *guarded) permit(operation string) error {
	if g.refuse == operation {
		return fmt.Errorf("%w: permission denied", smr.ErrRefused)
	}
	return nil
}

func (g *guarded) Prepare(context.Context, string, uint64) error { return g.permit("prepare") }
func (g *guarded) Space(context.Context) (smr.Space, error)      { return g.space, nil }

func (g *guarded) Create(ctx context.Context, key string, value []byte) (uint64, error) {
	if err := g.permit("write"); err != nil {
		return 0, err
	}
	g.mu.Lock()
	full := g.full > 0 && g.revision >= g.full
	g.mu.Unlock()
	if full {
		return 0, errors.New("database space exceeded")
	}
	revision, err := g.memory.Create(ctx, key, value)
	if g.created != nil {
		g.created(revision)
	}
	return revision, err
}

func (g *guarded) Read(ctx context.Context, key, consistency string) (smr.Item, error) {
	if err := g.permit("read"); err != nil {
		return smr.Item{}, err
	}
	return g.memory.Read(ctx, key, consistency)
}

func (g *guarded) Scan(ctx context.Context, prefix string, visit func(smr.Item)) (err error) {
	if g.damage != nil {
		g.mu.Lock()
		err = g.damage(g.keys)
		g.mu.Unlock()
	}
	if err != nil {
		return err
	}
	return g.List(ctx, prefix, visit)
}

func (g *guarded) Survey(ctx context.Context) ([]smr.Member, error) {
	all := g.Members(ctx)
	for i := range all {
		all[i].ID, all[i].Endpoint = fmt.Sprint(i+1), string(rune('a'+i))
	}
	if g.members != nil {
		g.mu.Lock()
		defer g.mu.Unlock()
		g.members(g.revision, all)
	}
	return all, nil
}

// run runs a light load on g, and checks that only an INCORRECT run leaves its keys behind.
func (g *guarded) run(ctx context.Context, t *testing.T, change func(*bench.Config)) (*result.File, error) {
	t.Helper()
	g.memory = &memory{keys: map[string]*smr.Item{}}
	protocol := smr.Protocol{Name: "memory-server", Service: &smr.ServiceType{
		Connect: func(smr.ServiceConfig) (smr.Service, error) { return g, nil },
		Reads:   []smr.Consistency{{Name: "strong", Linearizable: true}},
	}}
	c := bench.Defaults()
	c.System, c.Protocols, c.Endpoints, c.Network = "memory", []string{"memory-server"}, []string{"a", "b", "c"}, bench.NetworkTCP
	c.Clients, c.Rate, c.Duration, c.Warmup = 4, 2000, 200*time.Millisecond, 0
	if change != nil {
		change(&c)
	}
	f, err := bench.Run(ctx, c, []smr.Protocol{protocol}, nil)
	isIncorrect := f != nil && len(f.Runs) > 0 && f.Runs[0].Outcome() == result.OutcomeIncorrect
	if left := len(g.keys); left > 0 && !isIncorrect {
		t.Errorf("%d keys are left behind", left)
	}
	return f, err
}

// TestPreflight checks that a run that cannot succeed fails before any load, with the server's error.
func TestPreflight(t *testing.T) {
	for want, g := range map[string]*guarded{
		"cannot prepare keys": {refuse: "prepare"},
		"cannot write keys":   {refuse: "write"},
		"permission denied":   {refuse: "read"},
		"lower --rate, --size, --duration or --warmup, free space in the cluster, or raise its --max": {
			space: smr.Space{Used: 500_000, Quota: 1_000_000, PerWrite: 1000, Setting: "--max"},
		},
	} {
		if _, err := g.run(t.Context(), t, nil); err == nil || !strings.Contains(err.Error(), want) || g.revision > 1 {
			t.Errorf("got %v after %d writes, want an error with %q before any load", err, g.revision, want)
		}
	}
}

// TestServiceOmissions checks that the verdict lists what a driver without the optional interfaces
// cannot check.
func TestServiceOmissions(t *testing.T) {
	run := (&memory{keys: map[string]*smr.Item{}}).simulate(t, nil)
	for _, check := range []string{"stored values", "storage quota", "alarms"} {
		if !slices.ContainsFunc(run.Verdict.Omissions, func(o result.Omission) bool { return o.Check == check }) {
			t.Errorf("%q is not among the omissions %+v", check, run.Verdict.Omissions)
		}
	}
}
