package sample

import (
	"errors"
	"fmt"
	"math/bits"
	"reflect"
	"slices"
	"testing"
)

// TestExceeded checks the critical values of the binomial test, which were computed with exact fractions.
func TestExceeded(t *testing.T) {
	for cases, allowed := range map[int]int{1: 1, 8: 1, 100: 4, 2000: 31, 100_000: 1074} {
		share := Share{Cases: cases, Misses: allowed, Limit: 0.01}
		if share.Exceeded(true) {
			t.Errorf("%d misses in %d cases fail, want them to pass", share.Misses, cases)
		}
		share.Misses++
		if share.Misses <= cases && !share.Exceeded(false) {
			t.Errorf("%d misses in %d cases pass, want them to fail", share.Misses, cases)
		}
	}
	strict := Share{Cases: 100, Misses: 11, Limit: 0.1, Strict: true}
	if strict.Exceeded(false) || !strict.Exceeded(true) {
		t.Error("a strict share slightly above its limit must fail exactly when the sample is complete")
	}
}

// recorder collects what a test would print.
type recorder struct {
	testing.TB
	output string
	failed bool
}

func (r *recorder) Log(args ...any) { r.output += "    a_test.go:1: " + fmt.Sprintln(args...) }
func (r *recorder) Error(...any)    { r.failed = true }

func set[T any](t *testing.T, variable *T, value T) {
	old := *variable
	*variable = value
	t.Cleanup(func() { *variable = old })
}

func TestShardLeavesTheVerdictToTheSoak(t *testing.T) {
	share := Share{Name: "raft", Cases: 10, Misses: 5, Limit: 0.01}
	alone := &recorder{TB: t}
	Judge(alone, share)
	if !alone.failed {
		t.Error("outside the soak, 5 misses in 10 cases must fail the test")
	}

	set(t, inShard, true)
	shard := &recorder{TB: t}
	Judge(shard, share)
	Unreached(shard, []string{"snapshot"})
	got, err := Reports(shard.output)
	want := []Report{{Share: &share}, {Coverage: &Coverage{Unreached: []string{"snapshot"}}}}
	if err != nil || shard.failed || !reflect.DeepEqual(got, want) {
		t.Errorf("want both reports and no failure, got failed=%v, error %v and:\n%s", shard.failed, err, shard.output)
	}
}

func TestOwnSeedsMustCoverEverything(t *testing.T) {
	covers := func(unreached ...string) *recorder {
		r := &recorder{TB: t}
		Cover(r, unreached)
		return r
	}
	if covers().failed || !covers("snapshot").failed {
		t.Error("the test's own seeds must fail exactly if a path is unreached")
	}
	set(t, seedCount, 1)
	if covers("snapshot").failed {
		t.Error("the replay of one seed failed")
	}
	set(t, inShard, true)
	if reports, err := Reports(covers("snapshot").output); err != nil || len(reports) != 1 {
		t.Errorf("a shard sent the reports %v with the error %v, want one", reports, err)
	}
}

func TestFlagsSelectSeeds(t *testing.T) {
	set(t, firstSeed, 41)
	set(t, seedCount, 2)
	if got := Seeds(5); !slices.Equal(got, []uint64{41, 42}) {
		t.Errorf("got the seeds %v, want 41 and 42", got)
	}
}

// TestMajority tries every sequence of misses.
func TestMajority(t *testing.T) {
	for misses := range uint(1 << attempts) {
		r := &recorder{TB: t}
		remaining := misses
		Majority(r, func() (err error) {
			if remaining%2 == 1 {
				err = errors.New("missed")
			}
			remaining /= 2
			return err
		})
		if want := bits.OnesCount(misses) >= 3; r.failed != want {
			t.Errorf("with the misses %05b, failed is %v, want %v", misses, r.failed, want)
		}
	}
}
