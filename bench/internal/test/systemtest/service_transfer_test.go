package systemtest

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// movable is a memory whose leadership can be transferred. The first server leads at first.
type movable struct {
	*memory
	takes   time.Duration // how long MoveLeader takes
	refusal error         // what it then returns

	moved int    // the position of the leader
	term  uint64 // the number of transfers
}

func (m *movable) Members(ctx context.Context) []smr.Member {
	all := m.memory.Members(ctx)
	m.mu.Lock()
	defer m.mu.Unlock()
	for i := range all {
		all[i].Leader, all[i].Term = i == m.moved, m.term
	}
	return all
}

func (m *movable) MoveLeader(_ context.Context, _, target smr.Member) (smr.Member, error) {
	time.Sleep(m.takes)
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.refusal == nil {
		m.moved, m.term = int(target.Name[len(target.Name)-1]-'1'), m.term+1
	}
	target.Leader, target.Term = true, m.term
	return target, m.refusal
}

func TestServiceTransfer(t *testing.T) {
	denied := errors.New("permission denied")
	for _, c := range []struct {
		name    string
		takes   time.Duration
		refusal error
		status  result.OperationStatus
		says    string // in the reason or in a warning
	}{
		{"quick", 7 * time.Millisecond, nil, result.OperationDone, ""},
		{"slow", 777 * time.Millisecond, nil, result.OperationDone, ""},
		{"denied", time.Millisecond, denied, result.OperationFailed, "n1 (server1) did not transfer the leadership to n3 (server3): permission denied"},
		{"denied late", 600 * time.Millisecond, denied, result.OperationUnfinished, "permission denied"},
	} {
		m := &movable{memory: &memory{keys: map[string]*smr.Item{}, latency: 10 * time.Millisecond}, takes: c.takes, refusal: c.refusal}
		m.inSimulatedTime(t, func(t *testing.T) {
			cfg := memoryConfig()
			cfg.Duration, cfg.Faults = time.Second, []string{"transfer to node 3 at 110ms"}
			f, err := bench.Run(t.Context(), cfg, []smr.Protocol{{Name: "memory-server", Transfers: true, Service: &smr.ServiceType{
				Connect: func(smr.ServiceConfig) (smr.Service, error) { return m, nil }, Reads: []smr.Consistency{{Name: "strong", Linearizable: true}},
			}}}, nil)
			if err != nil || len(f.Runs[0].Operations) != 1 {
				t.Fatalf("%s: %v: %+v", c.name, err, f)
			}
			run := &f.Runs[0]
			op := run.Operations[0]
			if text := fmt.Sprint(op.Reason, run.Warnings); op.Status != c.status || !strings.Contains(text, c.says) {
				t.Errorf("%s: the transfer is %s: %s", c.name, op.Status, text)
			}
			if took := time.Duration(*op.Until - *op.At); c.refusal == nil && took != c.takes {
				t.Errorf("%s: the transfer took %v, want %v", c.name, took, c.takes)
			}
		})
	}
}
