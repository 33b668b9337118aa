package systemtest

import (
	"context"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// store is a memory whose values can be read back. Its flaws affect only the workload's keys.
type store struct {
	smr.Service
	m *memory

	frozen  map[string]smr.Item // if not nil, each key is always read as it was read first
	garbled bool                // reads return a changed byte
	reverts bool                // the read-back shows the preloaded values
	first   map[string]smr.Item // the preloaded items
}

func (s *store) Create(ctx context.Context, key string, value []byte) (uint64, error) {
	revision, err := s.m.Create(ctx, key, value)
	s.m.mu.Lock()
	defer s.m.mu.Unlock()
	s.first[key] = smr.Item{Key: key, Value: value, Revision: revision, Writes: 1}
	return revision, err
}

func (s *store) Read(ctx context.Context, key, consistency string) (smr.Item, error) {
	item, err := s.m.Read(ctx, key, consistency)
	if !strings.Contains(key, "/key") {
		return item, err
	}
	s.m.mu.Lock()
	defer s.m.mu.Unlock()
	if first, ok := s.frozen[key]; ok {
		item = first
	} else if s.frozen != nil {
		s.frozen[key] = item
	}
	if s.garbled {
		item.Value = slices.Clone(item.Value)
		item.Value[len(item.Value)-1]++
	}
	return item, err
}

func (s *store) Scan(ctx context.Context, prefix string, visit func(smr.Item)) error {
	return s.m.List(ctx, prefix, func(item smr.Item) {
		if s.reverts {
			item = s.first[item.Key]
		}
		visit(item)
	})
}

// registerStore is a store whose writes return the previous value.
type registerStore struct {
	*store
	smr.Register
}

// updaterStore is a store whose writes return only their revision.
type updaterStore struct{ *store }

func (s updaterStore) Update(ctx context.Context, key string, value []byte) (uint64, error) {
	if _, err := s.m.Write(ctx, key, value); err != nil {
		return 0, err
	}
	s.m.mu.Lock()
	defer s.m.mu.Unlock()
	return s.m.keys[key].Revision, nil
}

// keyValueProtocol describes a system with the given client.
func keyValueProtocol(s smr.Service) []smr.Protocol {
	return []smr.Protocol{{Name: "memory-server", Service: &smr.ServiceType{
		Connect:   func(smr.ServiceConfig) (smr.Service, error) { return s, nil },
		Reads:     []smr.Consistency{{Name: "weak"}, {Name: "strong", Linearizable: true}},
		ReadModes: map[smr.ReadMode]string{smr.ReadStale: "weak"},
	}}}
}

func keyValueConfig(mode smr.ReadMode) bench.Config {
	c := memoryConfig()
	c.Mix, c.ReadRatio, c.ReadMode, c.Keys, c.Size = "ycsb-a", 0.5, mode, 10, 20
	return c
}

// TestServiceKeyValue checks the verdict of a key-value workload on correct and on flawed systems,
// with both interfaces for overwriting keys.
func TestServiceKeyValue(t *testing.T) {
	freeze := func(s *store) { s.frozen = map[string]smr.Item{} }
	for _, test := range []struct {
		name              string
		mode              smr.ReadMode
		flaw              func(*store)
		register, updater string // the check that must fail
	}{
		{name: "correct"},
		{name: "lost responses", flaw: func(s *store) { s.m.answer = loseAnswers }},
		{name: "old values in stale mode", mode: smr.ReadStale, flaw: freeze},
		{name: "old values", flaw: freeze, register: "linearizable", updater: "acknowledged once"},
		{name: "changed bytes", flaw: func(s *store) { s.garbled = true }, register: "values intact", updater: "values intact"},
		{name: "lost updates", flaw: func(s *store) { s.reverts = true }, register: "acknowledged once", updater: "acknowledged once"},
	} {
		for kind, want := range map[string]string{"register": test.register, "updater": test.updater} {
			t.Run(test.name+" "+kind, func(t *testing.T) {
				m := &memory{keys: map[string]*smr.Item{}}
				s := &store{Service: m, m: m, first: map[string]smr.Item{}}
				if test.flaw != nil {
					test.flaw(s)
				}
				var client smr.Service = registerStore{s, m}
				if kind == "updater" {
					client = updaterStore{s}
				}
				cfg := keyValueConfig(test.mode)
				cfg.Evidence = filepath.Join(t.TempDir(), "run") // for the diagram of a failed check
				m.inSimulatedTime(t, func(t *testing.T) {
					f, err := bench.Run(context.Background(), cfg, keyValueProtocol(client), nil)
					if err != nil {
						t.Fatal(err)
					}
					r := &f.Runs[0]
					var failed []string
					for _, c := range r.Verdict.Checks {
						if !c.OK {
							failed = append(failed, c.Name)
						}
					}
					if got := strings.Join(failed, ", "); got != want {
						t.Errorf("the failed checks are %q, want %q: %+v", got, want, r.Verdict.Checks)
					}
					if r.Reads == nil || r.Writes == nil || r.Reads.Acknowledged == 0 || r.Writes.Acknowledged == 0 {
						t.Errorf("reads %+v, writes %+v", r.Reads, r.Writes)
					}
					skipped := slices.ContainsFunc(r.Verdict.Omissions, func(o result.Omission) bool {
						return o.Extent == result.OmissionSkipped && strings.Contains(o.Check, "lineariz")
					})
					if want := kind == "updater" || test.mode == smr.ReadStale; skipped != want {
						t.Errorf("the omissions are %+v; want linearizability among them: %v", r.Verdict.Omissions, want)
					}
					if len(m.keys) > 0 && r.Outcome() != result.OutcomeIncorrect {
						t.Errorf("%d keys are left behind", len(m.keys))
					}
				})
			})
		}
	}
}

// TestServiceKeyValueRefusals checks that a run says what a system lacks.
func TestServiceKeyValueRefusals(t *testing.T) {
	m := &memory{keys: map[string]*smr.Item{}}
	plain := &store{Service: m, m: m}
	for want, change := range map[string]func(*bench.Config){
		"has no lease reads, only stale": func(c *bench.Config) { c.ReadMode = smr.ReadLease },

		"has no log reads":              func(c *bench.Config) { c.ReadMode = smr.ReadLog },
		"cannot be combined with --mix": func(c *bench.Config) { c.Read = "weak" },
		"needs at least 8B":             func(c *bench.Config) { c.Size = 7 },
		"cannot overwrite keys":         func(*bench.Config) {},
	} {
		c := keyValueConfig("")
		change(&c)
		f, err := bench.Run(context.Background(), c, keyValueProtocol(plain), nil)
		got := ""
		if err != nil {
			got = err.Error()
		} else {
			got = f.Runs[0].Error
		}
		if !strings.Contains(got, want) {
			t.Errorf("the error is %q, want %q", got, want)
		}
	}
}
