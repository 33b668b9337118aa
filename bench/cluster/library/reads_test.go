package library

import (
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/fifo"
)

// manualLibrary is a library whose read barriers return what the test sends.
type manualLibrary struct {
	smr.Library
	role    smr.Role
	results chan error
}

func (l *manualLibrary) Status() smr.Status { return smr.Status{Role: l.role, Leader: 2} }

func (l *manualLibrary) AwaitReadable(ctx context.Context) error {
	select {
	case err := <-l.results:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// responses records the responses to clients.
type responses []command.Answer

func (r *responses) Send(data []byte) {
	for ; len(data) > 0; data = data[command.AnswerLen(data):] {
		*r = append(*r, command.ReadAnswer(data))
	}
}

// TestReadsShareBarriers checks that a Get waits for a barrier that began after it arrived, that all
// waiting Gets share one, and that they are refused if it fails or the replica does not lead.
func TestReadsShareBarriers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := &cluster.Options{Replica: replica.Options{
			Core: smr.Config{ReadMode: smr.ReadIndex, ElectionMax: 1e9}, Sessions: 1, Keys: 1, KeyValue: true, ValueSize: 8,
		}}
		lib, got := &manualLibrary{role: smr.Leader, results: make(chan error)}, new(responses)
		r, err := newReader(&o.Replica, &group{endpoint: endpoint{id: 1, clients: got}, lib: lib, state: o.Replica.NewState()})
		if err != nil {
			t.Fatal(err)
		}
		go r.run(t.Context())
		get := func(seq uint64) {
			data := make([]byte, command.Size(0))
			command.PutHead(data, 0, seq, 1, command.Get, 0)
			var writes fifo.Queue[byte]
			if r.divert(data, &writes); writes.Len() > 0 {
				t.Error("a Get was passed on to the log")
			}
			synctest.Wait()
		}
		want := func(status command.Status, seqs ...uint64) {
			t.Helper()
			synctest.Wait()
			if !slices.EqualFunc(*got, seqs, func(a command.Answer, seq uint64) bool { return a.Status == status && a.Seq == seq }) {
				t.Errorf("the responses are %+v, want status %d for %v", *got, status, seqs)
			}
			*got = nil
		}
		get(0)
		get(1)
		get(2)
		want(command.Value)
		lib.results <- nil
		want(command.Value, 0)
		lib.results <- nil
		want(command.Value, 1, 2)
		get(3)
		lib.results <- errors.New("no quorum")
		want(command.Refused, 3)
		lib.role = smr.Follower
		get(4)
		want(command.Refused, 4)
	})
}
