package client

import (
	"bytes"
	"math/rand/v2"
	"reflect"
	"testing"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/workload"
)

// recorded is a worker that has had answers, late ones, silence and commands left open.
func recorded(t *testing.T, seed uint64) *bed {
	rng := rand.New(rand.NewPCG(seed, 0))
	o := Options{Sessions: 40, Inflight: 3, Keys: 5, Size: 16}
	if seed%2 == 1 {
		o.Sizes, _ = workload.ParseSizes("1B=1,16B=1")
	}
	b := newBed(t, o)
	b.History = NewHistory(&Options{Keys: 5}, 500)
	b.serving(2, 3)
	b.Control.Start(0, 9_000)
	for at := smr.Time(0); at < 10_000; at += 1 + smr.Time(rng.IntN(200)) {
		b.turn(at)
		for node := 1; node <= 3; node++ {
			for _, c := range b.received(node) {
				if rng.IntN(10) > 0 {
					b.done(c)
				}
			}
		}
	}
	b.say(command.Answer{Session: 1000, From: 1}) // proposed by hand
	b.turn(10_001)
	return b
}

// TestARecordTravels: what is read is what was left behind.
func TestARecordTravels(t *testing.T) {
	for seed := range uint64(20) {
		b := recorded(t, seed)
		r := b.Record()
		if r.Ledger.Acknowledged == 0 || r.Ledger.Unknown == 0 || len(r.ByHand) == 0 || len(r.History.Operations) == 0 || len(r.Ledger.Terms) == 0 {
			t.Fatalf("seed %d: nothing to tell: %+v", seed, r.Ledger)
		}
		got, err := ReadRecord(r.Append(nil), &b.Options)
		if err != nil {
			t.Fatal(err)
		}
		for i := range b.Sizes {
			sent, read := r.Ledger.BySize[i], got.Ledger.BySize[i]
			sameWaits := sent.Unanswered.Encode() == read.Unanswered.Encode()
			if !sameWaits || sent.Observed().Count() == 0 || sent.Observed().Encode() != read.Observed().Encode() {
				t.Errorf("seed %d: size %d: %+v has become %+v", seed, i, sent, read)
			}
		}
		for _, p := range [][2]any{
			{r.Sessions, got.Sessions}, {r.ByHand, got.ByHand}, {r.Shortest, got.Shortest}, {r.ID(3), got.ID(3)},
			{r.Ended, got.Ended}, {r.Ledger.OldestDue, got.Ledger.OldestDue},
			{r.Ledger.Counts, got.Ledger.Counts}, {r.Ledger.Terms, got.Ledger.Terms}, {r.Ledger.InFlight, got.Ledger.InFlight},
			{r.Ledger.Response.Observed().Encode(), got.Ledger.Response.Observed().Encode()}, {r.Ledger.Service.Observed().Mean(), got.Ledger.Service.Observed().Mean()},
			{r.History.Sample, got.History.Sample}, {r.History.Operations, got.History.Operations},
			{measure.NewOutages(measure.Gap{To: 10_000}, r.Gaps), measure.NewOutages(measure.Gap{To: 10_000}, got.Gaps)},
		} {
			if !reflect.DeepEqual(p[0], p[1]) {
				t.Errorf("seed %d: %+v has become %+v", seed, p[0], p[1])
			}
		}
	}
}

// readRecord returns the record of a worker with Gets, of which some have no response.
func readRecord(t *testing.T) (*Record, *Options) {
	b := newReader(t, Options{Sessions: 6, Mix: halfReads, ReadMode: smr.ReadFollower})
	b.History = NewHistory(&b.Options, 500)
	b.serveUntil(200, 1, 2)
	b.wrong = WrongValues{1, 2, 3, 4, 5}
	return b.Record(), &b.Options
}

func TestKindsSurviveEncoding(t *testing.T) {
	r, o := readRecord(t)
	got, err := ReadRecord(r.Append(nil), o)
	if err != nil {
		t.Fatal(err)
	}
	if k := &r.Kinds.Read; k.Acknowledged == 0 || k.Acknowledged == k.Issued || got.Values != k.Acknowledged || got.Wrong != r.Wrong {
		t.Errorf("%+v with %d values and %+v", k, got.Values, got.Wrong)
	}
	summary := func(k Kind) []any {
		more := []any{k.Response.Observed().Encode(), k.Service.Observed().Encode(), measure.NewOutages(measure.Gap{To: 200}, k.Gaps)}
		k.Response, k.Service, k.Gaps = measure.CommandTimes{}, measure.CommandTimes{}, nil
		return append(more, k)
	}
	for _, get := range []bool{true, false} {
		if a, b := summary(*r.Kinds.of(get)), summary(*got.Kinds.of(get)); !reflect.DeepEqual(a, b) {
			t.Errorf("%+v has become %+v", a, b)
		}
	}
}

// FuzzRecord: what no worker can have left behind is an error, and all else comes out the same
// again and can be judged.
func FuzzRecord(f *testing.F) {
	o := Options{Workers: 1, Sessions: 2, Inflight: 1, Keys: 5}
	r := Record{Workers: 1, Sessions: make([]Session, 2), Ledger: newLedger(nil), Gaps: measure.NewAvailability(), History: NewHistory(&Options{Keys: 5}, 10)}
	f.Add(r.Append(nil), false)
	r.History.Add(Operation{Session: 1, Key: 2, ID: 3, Call: 4, Return: 5})
	r.Gaps.Asking(1, true)
	r.Gaps.Acknowledged(9)
	r.Ledger.Response.Answered.Record(7)
	f.Add(r.Append(nil), false)
	r.Kinds, r.Values, r.Wrong = newKinds(nil), 2, WrongValues{Count: 1, Key: 2}
	r.Kinds.Read.Gaps.Asking(1, true)
	r.Kinds.giveUp(true, 9, 1, 2)
	f.Add(r.Append(nil), true)
	f.Fuzz(func(t *testing.T, data []byte, gets bool) {
		o := o
		if gets {
			o.Mix = halfReads
		}
		r, err := ReadRecord(data, &o)
		if err != nil {
			return
		}
		measure.NewOutages(measure.Gap{To: 100}, r.Gaps, r.Gaps).Longest()
		if gets {
			measure.NewOutages(measure.Gap{To: 100}, r.Kinds.Read.Gaps, r.Kinds.Write.Gaps).Longest()
		}
		again := r.Append(nil)
		if r, err = ReadRecord(again, &o); err != nil || !bytes.Equal(r.Append(nil), again) {
			t.Errorf("it does not come back: %v", err)
		}
	})
}
