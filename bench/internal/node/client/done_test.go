package client

import (
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/workload"
)

// TestRunsOfResponsesEqualSingleOnes gives two workers the same responses, which are reordered, repeated, lost and from
// several replicas. One worker processes them in runs. For the other, an unrelated response ends each run.
func TestRunsOfResponsesEqualSingleOnes(t *testing.T) {
	const sessions = 70 // They need more than one run.
	writes := workload.Mix{Writes: workload.Update, Keys: workload.Uniform}
	for name, o := range map[string]Options{
		"closed loop": {},
		"windows":     {Inflight: 3},
		"open loop":   {Rate: 500e6, Arrival: "poisson", Inflight: 2, Recent: true},
		"keys":        {Keys: 5},
		"key-value":   {Keys: 5, Mix: writes, Inflight: 3},
		"nearest":     {Routing: smr.ToNearest, Inflight: 2},
	} {
		t.Run(name, func(t *testing.T) {
			o.Sessions, o.Size = sessions, 8
			runs, singles := newBed(t, o), newBed(t, o)
			for _, b := range []*bed{runs, singles} {
				b.serving(1, 1)
				b.Control.Start(0, 10_000)
			}
			random := rand.New(rand.NewPCG(1, 2))
			var pending []command.Answer
			for now := smr.Time(0); now < 3000; now += 100 {
				runs.turn(now)
				singles.turn(now)
				for node := 1; node <= 3; node++ {
					sent := runs.received(node)
					if want := singles.received(node); !slices.Equal(sent, want) {
						t.Fatalf("at %d, replica %d got %v, want %v", now, node, sent, want)
					}
					pending = append(pending, unreliableAnswers(random, node, sent)...)
				}
				for i := range runs.groups[0].routes {
					got, want := runs.groups[0].routes[i].meanResponse, singles.groups[0].routes[i].meanResponse
					if got != want {
						t.Fatalf("at %d, route %d has a mean response time of %d, want %d", now, i, got, want)
					}
				}
				arrived := len(pending) - random.IntN(len(pending)/2+1)
				for _, a := range pending[:arrived] {
					runs.say(a)
					singles.say(a, command.Answer{Session: sessions})
				}
				pending = pending[arrived:]
			}
			got, want := runs.Ledger(3000), singles.Ledger(3000)
			if got.Acknowledged < 5*sessions || got.Superfluous == 0 || got.Retried == 0 {
				t.Errorf("the responses were too few or too regular: %+v", got)
			}
			if !reflect.DeepEqual(got, want) {
				t.Errorf("the ledger is %+v, want %+v", got, want)
			}
		})
	}
}

// unreliableAnswers returns responses to the commands that a replica has received. Most are plain acknowledgements.
func unreliableAnswers(random *rand.Rand, node int, commands []command.Command) (answers []command.Answer) {
	for _, c := range commands {
		a := command.Answer{From: uint32(node), Session: c.Session, Seq: c.Seq, Result: random.Uint64()}
		switch random.IntN(200) {
		case 0:
			continue
		case 1:
			answers = append(answers, a)
		case 2:
			a.Status = command.Unknown
		case 3:
			a.From = a.From%3 + 1
		case 4:
			answers = slices.Insert(answers, 0, a)
			continue
		}
		answers = append(answers, a)
	}
	return answers
}
