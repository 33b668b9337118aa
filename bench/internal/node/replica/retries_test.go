package replica

import (
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/netsim"
)

func TestAQueuedCommandIsAdmittedOnce(t *testing.T) {
	_, g, _, _, _ := pair(t, netsim.Link{}, 0)
	g.state, g.retries = NewState(1, 0), &retryFilter{sessions: make([]admitted, 1)}
	admit := func(seqs []uint64, want ...uint64) {
		t.Helper()
		var data []byte
		for _, seq := range seqs {
			data = append(data, entry(0, command.Command{Seq: seq}).Data...)
		}
		var got []uint64
		for c := range slices.Chunk(g.admit(data), command.Size(4)) {
			_, seq, _, _ := command.Plain(c)
			got = append(got, seq)
		}
		if !slices.Equal(got, want) {
			t.Fatalf("admitted %v of %v, want %v", got, seqs, want)
		}
	}
	admit([]uint64{0, 1, 0, 3}, 0, 1, 3)
	admit([]uint64{0, 1, 2, 3, 64, 64}, 0, 2, 64) // The second retry of command 0 passes.
	admit([]uint64{200, 2, 2}, 200, 2, 2)         // Command 2 has left the window.
	g.retries.forget()
	admit([]uint64{200, 200}, 200)
}

func TestBatchesEndBetweenCommandsOfAnyKind(t *testing.T) {
	write := func(seq uint64) []byte { return entry(0, command.Command{Seq: seq, Key: 1}).Data }
	get := entry(0, command.Command{Key: 1, Op: command.Get}).Data
	long := make([]byte, command.Size(100))
	command.Put(long, command.Command{Seq: 1, Key: 1}, 100)
	for name, c := range map[string]struct {
		sent           [][]byte
		commands, gets int
	}{
		"writes":          {[][]byte{write(0), write(1)}, 2, 0},
		"different sizes": {[][]byte{write(0), long, write(2)}, 3, 0},
		"equal Gets":      {[][]byte{get, write(0), get}, 3, 2},
		"a retry":         {[][]byte{write(0), write(0), long, get}, 3, 1},
	} {
		_, g, _, _, _ := pair(t, netsim.Link{}, 0)
		g.Batch, g.state, g.retries = 10, NewState(1, 1), &retryFilter{sessions: make([]admitted, 1)}
		g.inbound = g.admit(slices.Concat(c.sent...))
		if bytes, commands, gets := g.batch(1 << 20); bytes != len(g.inbound) || commands != c.commands || gets != c.gets {
			t.Errorf("%s: the batch has %d of %d bytes, %d commands and %d Gets; want %d commands and %d Gets",
				name, bytes, len(g.inbound), commands, gets, c.commands, c.gets)
		}
	}
}

func TestARetryOfAnAppliedCommandGetsItsResponse(t *testing.T) {
	_, g, _, _, _ := pair(t, netsim.Link{}, 0)
	g.state, g.retries = NewState(1, 1), &retryFilter{sessions: make([]admitted, 1)}
	g.state.attach(g.id, 0, nil)
	write := func(seq uint64) command.Command { return command.Command{Seq: seq, Key: 1, Op: command.Write} }
	want := apply(t, g.state, entry(1, write(0), write(1), write(2)))[1]
	// A client that repeats a command on another replica takes the response as proof that it can commit.
	if kept := g.admit(entry(0, write(1)).Data); len(kept) == 0 || len(g.answers) != 0 {
		t.Fatalf("a replica that never had the command answered with %v", g.answers)
	}
	if kept := g.admit(entry(0, write(1)).Data); len(kept) != 0 || len(g.answers) != command.AnswerSize || command.ReadAnswer(g.answers) != want {
		t.Fatalf("the replica kept %d bytes and answered with %v, want %+v", len(kept), g.answers, want)
	}
}
