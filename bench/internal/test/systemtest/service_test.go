package systemtest

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// memory is a system in memory with three servers. The lowest that is up leads, some time after the one
// before has gone.
type memory struct {
	mu       sync.Mutex
	keys     map[string]*smr.Item
	revision uint64
	leads    int
	since    time.Time

	isDown   func(name string) bool // nil: no server is
	election time.Duration
	latency  time.Duration // of each read and write

	// What is wrong with it.
	answer  func(n uint64) error        // to the nth write, which has taken effect
	spoil   func(*smr.Item) (lost bool) // what a list shows
	digests []uint64                    // of its servers; nil: they do not tell
	stale   bool                        // reads see nothing

	read map[string]bool // keys that were asked for, unless it is nil
}

func (m *memory) up(id int) bool { return m.isDown == nil || !m.isDown(fmt.Sprint("server", id)) }

// leader is who leads, 0 while there is nobody. The caller holds mu.
func (m *memory) leader() int {
	id := 1
	for id <= 3 && !m.up(id) {
		id++
	}
	if id != m.leads {
		m.leads, m.since = id, time.Now()
	}
	if id > 3 || time.Since(m.since) < m.election {
		return 0
	}
	return id
}

func (m *memory) put(key string, value []byte) (*smr.Item, error) {
	item := m.keys[key]
	if item == nil {
		item = &smr.Item{Key: key}
		m.keys[key] = item
	}
	m.revision++
	item.Value, item.Revision = value, m.revision
	item.Writes++
	if m.answer != nil {
		return item, m.answer(m.revision)
	}
	return item, nil
}

func (m *memory) Create(_ context.Context, key string, value []byte) (uint64, error) {
	time.Sleep(m.latency)
	m.mu.Lock()
	defer m.mu.Unlock()
	if item := m.keys[key]; item != nil {
		return item.Revision, nil
	}
	if m.leader() == 0 {
		return 0, fmt.Errorf("%w: no leader", smr.ErrNotApplied)
	}
	item, err := m.put(key, value)
	return item.Revision, err
}

func (m *memory) Read(_ context.Context, key, _ string) (smr.Item, error) {
	time.Sleep(m.latency)
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.read != nil && !strings.HasSuffix(key, "preflight") {
		m.read[key] = true
	}
	item := m.keys[key]
	if item == nil || m.stale {
		return smr.Item{Key: key}, nil
	}
	return *item, nil
}

func (m *memory) Write(_ context.Context, key string, value []byte) (before []byte, err error) {
	return m.exchange(key, value, func([]byte) bool { return true })
}

func (m *memory) Swap(_ context.Context, key string, expected, value []byte) (before []byte, err error) {
	return m.exchange(key, value, func(before []byte) bool { return string(before) == string(expected) })
}

func (m *memory) exchange(key string, value []byte, is func(before []byte) bool) (before []byte, err error) {
	time.Sleep(m.latency)
	m.mu.Lock()
	defer m.mu.Unlock()
	if item := m.keys[key]; item != nil {
		before = item.Value
	}
	if is(before) {
		_, err = m.put(key, value)
	}
	return before, err
}

func (m *memory) Members(context.Context) []smr.Member {
	m.mu.Lock()
	defer m.mu.Unlock()
	all := make([]smr.Member, 3)
	for i := range all {
		all[i] = smr.Member{Name: fmt.Sprint("server", i+1), Leader: m.leader() == i+1, Version: "1.0"}
		if !m.up(i + 1) {
			all[i] = smr.Member{Err: errors.New("connection refused")}
		}
	}
	return all
}

func (m *memory) List(_ context.Context, prefix string, visit func(smr.Item)) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	for key, item := range m.keys {
		if one := *item; strings.HasPrefix(key, prefix) && (m.spoil == nil || !m.spoil(&one)) {
			visit(one)
		}
	}
	return nil
}

func (m *memory) Remove(_ context.Context, prefix string) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	for key := range m.keys {
		if strings.HasPrefix(key, prefix) {
			delete(m.keys, key)
		}
	}
	return nil
}

func (m *memory) Digests(context.Context) ([]uint64, uint64, error) {
	if m.digests == nil {
		return nil, 0, errors.New("not today")
	}
	return m.digests, 7, nil
}

func (m *memory) Close() error { return nil }

// memoryConfig returns the settings of a short run on a memory.
func memoryConfig() bench.Config {
	c := bench.Defaults()
	c.System, c.Protocols, c.Endpoints, c.Network = "memory", []string{"memory-server"}, []string{"a", "b", "c"}, bench.NetworkTCP
	c.Clients, c.Duration, c.Warmup = 4, 300*time.Millisecond, 50*time.Millisecond
	return c
}

// measure runs clients on m.
func (m *memory) measure(t *testing.T, change func(*bench.Config)) *result.Run {
	t.Helper()
	protocol := smr.Protocol{Name: "memory-server", Service: &smr.ServiceType{
		Connect: func(smr.ServiceConfig) (smr.Service, error) { return m, nil },
		Reads:   []smr.Consistency{{Name: "strong", Linearizable: true}, {Name: "weak"}},
	}}
	c := memoryConfig()
	if change != nil {
		change(&c)
	}
	f, err := bench.Run(context.Background(), c, []smr.Protocol{protocol}, nil)
	if err != nil {
		t.Fatal(err)
	}
	if left := len(m.keys); left > 0 && f.Runs[0].Outcome() != result.OutcomeIncorrect {
		t.Errorf("%d keys are left behind", left)
	}
	return &f.Runs[0]
}

// inSimulatedTime calls f with a simulated clock, so that a run on m does not depend on the machine's
// load. The run can have neither a rate nor fault commands, because both wait in the operating system.
func (m *memory) inSimulatedTime(t *testing.T, f func(*testing.T)) {
	t.Helper()
	bench.Floors("")                             // measured once, with the real clock
	m.latency = max(m.latency, time.Millisecond) // time advances only while all clients wait
	synctest.Test(t, f)
}

// simulate is measure in simulated time.
func (m *memory) simulate(t *testing.T, change func(*bench.Config)) (run *result.Run) {
	t.Helper()
	m.inSimulatedTime(t, func(t *testing.T) { run = m.measure(t, change) })
	return run
}

// loseAnswers loses each tenth.
func loseAnswers(n uint64) error {
	if n%10 == 0 {
		return errors.New("connection reset")
	}
	return nil
}

// TestService: the verdict on a system that runs elsewhere finds writes that are lost, doubled, or
// stand elsewhere than was said, and reads that do not see what was acknowledged. Answers that get lost
// do no harm.
func TestService(t *testing.T) {
	once := func(f func(*smr.Item) bool) func(*smr.Item) bool {
		did := false
		return func(i *smr.Item) bool {
			if did || i.Revision < 100 || strings.HasSuffix(i.Key, "final") {
				return false
			}
			did = true
			return f(i)
		}
	}
	for _, test := range []struct {
		name   string
		system *memory
		change func(*bench.Config)
		word   string
		detail string
	}{
		{"good", &memory{}, nil, "CORRECT", "each at its acknowledged revision and written only once"},
		{"lost answers", &memory{answer: loseAnswers}, nil, "CORRECT", "written only once"},
		{"lost write", &memory{spoil: once(func(*smr.Item) bool { return true })}, nil, "INCORRECT", "1 acknowledged writes are lost; the first is consbench/"},
		{"doubled write", &memory{spoil: once(func(i *smr.Item) bool { i.Writes++; return false })}, nil, "INCORRECT", "was written 2 times"},
		{"moved write", &memory{spoil: once(func(i *smr.Item) bool { i.Revision++; return false })}, nil, "INCORRECT", "but is stored at"},
		{"servers that agree", &memory{digests: []uint64{5, 5, 5}}, nil, "CORRECT", "written only once"},
		{"servers that differ", &memory{digests: []uint64{5, 5, 6}}, nil, "INCORRECT", "n1 and n3 differ at revision 7"},
		{"reads", &memory{}, func(c *bench.Config) { c.Read = "strong" }, "CORRECT", "0 of"},
		{"stale reads", &memory{stale: true}, func(c *bench.Config) { c.Read = "strong" }, "INCORRECT", "strong reads did not return a write that was already acknowledged"},
		{"stale weak reads", &memory{stale: true}, func(c *bench.Config) { c.Read = "weak" }, "CORRECT", "reads were stale"},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			test.system.keys = map[string]*smr.Item{}
			run := test.system.simulate(t, test.change)
			if v := run.Verdict; v.Word() != test.word || !strings.Contains(fmt.Sprint(v.Checks), test.detail) {
				t.Errorf("%s %+v, want %s with %q", v.Word(), v.Checks, test.word, test.detail)
			}
			if c := run.Commands; c.Acknowledged == 0 || c.Acknowledged != c.Offered {
				t.Errorf("%+v", c)
			}
			isIncorrect := run.Outcome() == result.OutcomeIncorrect
			if left := len(test.system.keys); (left > 0) != isIncorrect {
				t.Errorf("the run is %s, and has left %d keys", test.word, left)
			}
			if isIncorrect && !run.Warned(result.WarnExternalCluster) {
				t.Error("no warning says that the keys remain")
			}
			lost, _ := os.ReadFile(filepath.Join(run.Verdict.Evidence, "lost.txt"))
			if listsOne := strings.Count(string(lost), "\n") == 1; listsOne != (test.name == "lost write") {
				t.Errorf("the evidence lists the lost keys %q", lost)
			}
		})
	}
}

// exclusive is a client that loses its data when it is closed.
type exclusive struct{ *memory }

func (e exclusive) Close() error {
	e.mu.Lock()
	defer e.mu.Unlock()
	clear(e.keys)
	return nil
}

// TestServiceWithOneClient checks that a driver without [smr.Surveyor] is connected once, to all
// endpoints, and is not closed before the read-back.
func TestServiceWithOneClient(t *testing.T) {
	var connected atomic.Int32
	first := &memory{keys: map[string]*smr.Item{}}
	protocol := smr.Protocol{Name: "memory-server", Service: &smr.ServiceType{
		Connect: func(c smr.ServiceConfig) (smr.Service, error) {
			if connected.Add(1) > 1 || len(c.Endpoints) != 3 {
				t.Errorf("client %d connects to %v", connected.Load(), c.Endpoints)
			}
			return exclusive{first}, nil
		},
		Reads: []smr.Consistency{{Name: "strong", Linearizable: true}},
	}}
	first.inSimulatedTime(t, func(t *testing.T) {
		f, err := bench.Run(t.Context(), memoryConfig(), []smr.Protocol{protocol}, nil)
		if err != nil {
			t.Fatal(err)
		}
		if run := &f.Runs[0]; run.Err() != nil || len(run.Endpoints) > 0 {
			t.Errorf("%v, with figures for %d endpoints", run.Err(), len(run.Endpoints))
		}
	})
}

// TestServiceKeys: histories of keys are checked for linearizability. A write whose answer is lost is not
// repeated, and its fate stays unknown.
func TestServiceKeys(t *testing.T) {
	keys := func(c *bench.Config) { c.Keys = 5 }
	run := (&memory{keys: map[string]*smr.Item{}, answer: loseAnswers}).simulate(t, keys)
	if v := run.Verdict; !v.Correct || v.Checks[1].Name != "linearizable" || run.Commands.Unknown == 0 {
		t.Errorf("%+v, %+v", v, run.Commands)
	}
	run = (&memory{keys: map[string]*smr.Item{}, stale: true}).simulate(t, keys)
	if v := run.Verdict; v.Word() != "INCORRECT" || v.Checks[1].OK {
		t.Errorf("stale reads: %+v", v)
	}
	if err := os.Remove(run.Verdict.Checks[1].Drawing); err != nil {
		t.Error(err)
	}
}
