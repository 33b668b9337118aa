package replica

import (
	"math"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
)

const contentionPeriod = smr.Time(time.Second)

func newTestContention() *contention {
	return newContention(&Options{
		Protocol: smr.Protocol{PartialOrder: new(smr.PartialOrder)}, Core: smr.Config{ElectionMax: contentionPeriod}, Keys: 5000, Batch: 1024,
	})
}

// commandsOn encodes a write for each positive key, and a shorter Get for each negative one.
func commandsOn(keys ...int) (data []byte) {
	for i, key := range keys {
		c, size := command.Command{Seq: uint64(i), Key: uint32(key)}, 16
		if key < 0 {
			c.Key, c.Op, size = uint32(-key), command.Get, 0
		}
		encoded := make([]byte, command.Size(size))
		command.Put(encoded, c, size)
		data = append(data, encoded...)
	}
	return data
}

// entriesOf returns the keys of the entries into which c divides the commands of [commandsOn].
func entriesOf(c *contention, now smr.Time, keys ...int) (entries [][]int) {
	queue := commandsOn(keys...)
	c.arrange(now, queue)
	for len(queue) > 0 {
		n := c.room(len(queue))
		var entry []int
		for _, a := range command.Accesses(nil, queue[:n]) {
			if entry = append(entry, int(a.Key)); !a.Write {
				entry[len(entry)-1] *= -1
			}
		}
		entries, queue = append(entries, entry), queue[n:]
	}
	return entries
}

func TestContendedCommandsGetTheirOwnEntries(t *testing.T) {
	c := newTestContention()
	expect := func(when string, now smr.Time, keys []int, want ...[]int) {
		t.Helper()
		if got := entriesOf(c, now, keys...); !reflect.DeepEqual(got, want) {
			t.Fatalf("%s: the entries are %v, want %v", when, got, want)
		}
	}
	expect("without other proposers", 0, []int{1, 2, 1, -3}, []int{1, 2, 1, -3})
	c.observe(0, commandsOn(1, -3))
	expect("reads do not conflict with reads", 0, []int{-3, 2}, []int{-3, 2})
	expect("when keys become contended", 0, []int{-1, 2, 3, 4}, []int{2}, []int{4}, []int{-1}, []int{3})
	for now := contentionPeriod; now <= 2*contentionPeriod; now += contentionPeriod {
		c.observe(now, commandsOn(1))
		entriesOf(c, now, 1)
	}
	expect("with one known hot key", 2*contentionPeriod, []int{1, 2, -1, 3, 1, 4}, []int{2, 3, 4}, []int{1, -1, 1})
	expect("long afterwards", 10*contentionPeriod, []int{1, 2}, []int{1, 2})
	c.period = math.MaxUint16 - 3
	for now := 11 * contentionPeriod; now < 20*contentionPeriod; now += contentionPeriod {
		expect("when the period wraps around", now, []int{1, 7, 8}, []int{1, 7, 8})
	}
}

// TestSplittingIsBounded checks that a busy replica keeps every command, and adds no more entries than
// its tokens allow.
func TestSplittingIsBounded(t *testing.T) {
	const rounds, interval = 200, splitInterval / 2
	c, rng, extra := newTestContention(), rand.New(rand.NewPCG(1, 1)), 0
	draw := func(n int) (keys []int) {
		for range n {
			keys = append(keys, (1+rng.IntN(5000))*(1-2*rng.IntN(2)))
		}
		return keys
	}
	for round := range smr.Time(rounds) {
		c.observe(round*interval, commandsOn(draw(30)...))
		keys := draw(100)
		entries := entriesOf(c, round*interval, keys...)
		got := slices.Concat(entries...)
		slices.Sort(got)
		if slices.Sort(keys); !slices.Equal(got, keys) {
			t.Fatalf("round %d: the entries have the keys %v, want %v", round, got, keys)
		}
		extra += max(len(entries)-2, 0)
	}
	if most := maxSplits + int(rounds*interval/splitInterval); extra > most || extra < most*3/4 {
		t.Errorf("%d extra entries, want almost %d", extra, most)
	}
}

func TestTotalOrdersKeepTheirBatches(t *testing.T) {
	if newContention(&Options{Keys: 10, Batch: 1024}) != nil {
		t.Error("a protocol with a total order has its batches divided")
	}
}
