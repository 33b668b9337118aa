package replica

import (
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/internal/command"
	"github.com/consbench/consbench/netsim"
)

func TestAQueuedCommandIsAdmittedOnce(t *testing.T) {
	s, f := NewState(1, 0), &retryFilter{sessions: make([]admitted, 1)}
	admit := func(seqs []uint64, want ...uint64) {
		t.Helper()
		var data []byte
		for _, seq := range seqs {
			data = append(data, entry(0, command.Command{Seq: seq}).Data...)
		}
		var got []uint64
		for c := range slices.Chunk(f.admit(data, s), command.Size(4)) {
			_, seq, _, _ := command.Plain(c)
			got = append(got, seq)
		}
		if !slices.Equal(got, want) {
			t.Fatalf("admitted %v of %v, want %v", got, seqs, want)
		}
	}
	admit([]uint64{0, 1, 0, 3}, 0, 1, 3)
	apply(t, s, entry(1, command.Command{Seq: 0}))
	admit([]uint64{0, 1, 2, 3, 64, 64}, 0, 2, 64) // An applied command needs a new response.
	admit([]uint64{65, 65}, 65, 65)               // This one is beyond the session's window.
	f.forget()
	admit([]uint64{1, 1, 3}, 1, 3)
}

func TestOnlyTheLeaderRepeatsAResponse(t *testing.T) {
	_, r, _, _, _ := pair(t, netsim.Link{}, 0)
	r.state, r.retries = NewState(1, 1), &retryFilter{sessions: make([]admitted, 1)}
	write := func(seq uint64) command.Command { return command.Command{Seq: seq, Key: 1, Op: command.Write} }
	want := apply(t, r.state, entry(1, write(0), write(1), write(2)))[1]
	retry := func() {
		r.Commands = &queue{entry(0, write(1)).Data}
		r.propose(0)
	}
	if retry(); len(r.answers) != 0 {
		t.Fatalf("a follower answered with %v", r.answers)
	}
	r.rd.Leader = r.id
	if retry(); len(r.answers) != command.AnswerSize || command.ReadAnswer(r.answers) != want {
		t.Fatalf("the leader answered with %v, want %+v", r.answers, want)
	}
}
