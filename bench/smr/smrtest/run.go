package smrtest

import (
	"math/rand/v2"
	"testing"

	"github.com/consbench/consbench/bench/smr"
)

// settings holds a protocol and the options that it is tested with.
type settings struct {
	protocol   smr.Protocol
	allowed    smr.Faults
	scripts    []string
	describeFn func([]byte) string
	needsAll   bool
	anyAllocs  bool
	anyCost    bool
	stormy     bool // of the seed drawn last
	wipes      bool
	operates   bool         // whether schedules include membership changes and transfers
	fragile    smr.NodeID   // if operates is set, the only replica that may lose its log
	readMode   smr.ReadMode // "" = no reads
}

// Option adapts the suite to a protocol.
type Option func(*settings)

// Without excludes the given faults from random schedules, in addition to those in
// [smr.Protocol.CannotSurvive].
func Without(f smr.Faults) Option { return func(s *settings) { s.allowed &^= f } }

// NeedsAll is for protocols that can commit only when all replicas are up, such as chain
// replication. The suite then requires progress only when all are up.
func NeedsAll() Option { return func(s *settings) { s.needsAll = true } }

// AnyAllocs makes Run skip the check that committing a command allocates no memory.
func AnyAllocs() Option { return func(s *settings) { s.anyAllocs = true } }

// AnyCost makes Run skip the checks on the number of messages and delays per command.
func AnyCost() Option { return func(s *settings) { s.anyCost = true } }

// Scripts adds directories of scripts, given relative to the test's directory.
func Scripts(dirs ...string) Option {
	return func(s *settings) { s.scripts = append(s.scripts, dirs...) }
}

// Describe sets the function that describes messages in the output of scripts.
func Describe(fn func(frame []byte) string) Option {
	return func(s *settings) { s.describeFn = fn }
}

func settingsOf(p smr.Protocol, opts []Option) settings {
	s := settings{protocol: p, allowed: (scheduledFaults | smr.LostLogs) &^ p.CannotSurvive}
	for _, o := range opts {
		o(&s)
	}
	return s
}

func newRand(seed uint64) *rand.Rand { return rand.New(rand.NewPCG(seed, 0x9e3779b97f4a7c15)) }

// Run runs the whole suite for p.
func Run(t *testing.T, p smr.Protocol, opts ...Option) {
	if *flagProtocol != "" && *flagProtocol != p.Name {
		t.Skipf("-smrtest.protocol=%s", *flagProtocol)
	}
	s := settingsOf(p, opts)
	t.Run("Scripts", func(t *testing.T) { s.runScripts(t, opts) })
	t.Run("Deterministic", func(t *testing.T) { Deterministic(t, p, opts...) })
	t.Run("Allocs", func(t *testing.T) {
		if s.anyAllocs {
			t.Skip("AnyAllocs")
		}
		Allocs(t, p)
	})
	t.Run("Cost", func(t *testing.T) {
		if s.anyCost {
			t.Skip("AnyCost")
		}
		for _, n := range []int{3, 5, 7, 9} {
			if err := checkCost(p, n); err != nil {
				t.Errorf("%s, n=%d: %v", p.Name, n, err)
			}
		}
	})
	t.Run("Random", func(t *testing.T) {
		Random(t, p, 1, seedCount(150, 8), opts...)
	})
	t.Run("Reads", func(t *testing.T) {
		Reads(t, p, 1, seedCount(10, 2), opts...)
	})
	t.Run("Members", func(t *testing.T) {
		Members(t, p, 1, seedCount(30, 4), opts...)
	})
	t.Run("NonVoters", func(t *testing.T) {
		if s.allowed&smr.LostLogs == 0 {
			t.Skip("the protocol cannot survive lost logs")
		}
		NonVoters(t, p, 1, seedCount(40, 4), opts...)
	})
}

// seedCount returns the number of seeds to run, which is lower with -short.
func seedCount(usual, short int) int {
	if testing.Short() {
		return short
	}
	return usual
}
