package workload

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/suggest"
)

// PhaseKind is the arrival pattern of a phase.
type PhaseKind uint8

// The kinds of phases.
const (
	Steady PhaseKind = iota // a fixed rate
	Ramp                    // a rate that changes linearly
	Burst                   // many commands at the same time
	Pause                   // no commands
)

var phaseNames = [...]string{"steady", "ramp", "burst", "pause"}

func (k PhaseKind) String() string { return phaseNames[k] }

// Phase is one segment of an open-loop load.
type Phase struct {
	Kind  PhaseKind
	From  Rate // Steady: the rate; Ramp: the initial rate, which may be 0
	To    Rate // Ramp: the final rate, which may be 0 unless From is
	Count int  // Burst: commands per burst
	Every time.Duration
	For   time.Duration // length of the phase
}

// Limits of phases.
const (
	MaxPhases = 1000
	maxBurst  = 1 << 20
)

// meansClients reports whether a word is a name for the clients of a closed loop, such as k6's VUs.
func meansClients(word string) bool {
	return slices.Contains([]string{"clients", "users", "vus"}, strings.ToLower(word))
}

// ParsePhase parses a phase in one of these forms:
//
//	steady 10k/s for 5s              hold and constant also mean steady
//	ramp 1k/s to 50k/s for 20s       either rate may be 0/s
//	burst 500 for 1s                 one burst at the start of the phase
//	burst 500 every 100ms for 2s     a burst at the start and then every 100ms
//	pause for 2s
func ParsePhase(s string) (Phase, error) {
	var p Phase
	words := strings.Fields(s)
	bad := func(format string, args ...any) (Phase, error) {
		return Phase{}, fmt.Errorf("phase %q: %s", s, fmt.Sprintf(format, args...))
	}
	next := func() string {
		if len(words) == 0 {
			return ""
		}
		w := words[0]
		words = words[1:]
		return w
	}
	kind := strings.ToLower(next())
	if kind == "hold" || kind == "constant" {
		kind = Steady.String()
	}
	known := false
	for i, name := range phaseNames {
		if name == kind {
			p.Kind, known = PhaseKind(i), true
		}
	}
	if !known {
		return bad("must begin with steady, ramp, burst or pause%s", suggest.Hint(kind, phaseNames[:]))
	}
	if slices.ContainsFunc(words, meansClients) {
		return bad("phases change a rate, not a number of clients; use consbench sweep --over clients=1,10,50")
	}
	var err error
	switch p.Kind {
	case Steady:
		p.From, err = ParseRate(next())
	case Ramp:
		if p.From, err = rampEnd(next()); err != nil {
			break
		}
		if w := next(); w != "to" {
			return bad("a ramp needs two rates, such as ramp 1k/s to 50k/s for 20s")
		}
		if p.To, err = rampEnd(next()); err == nil && p.From == 0 && p.To == 0 {
			return bad("a ramp from 0/s to 0/s sends nothing; use pause")
		}
	case Burst:
		w := next()
		if p.Count, err = strconv.Atoi(w); err != nil || p.Count < 1 || p.Count > maxBurst {
			return bad("%q is not a number of commands from 1 to %d, such as burst 500 for 1s", w, maxBurst)
		}
		if len(words) > 0 && words[0] == "every" {
			next()
			if p.Every, err = ParseDuration(next()); err == nil && p.Every <= 0 {
				return bad("the interval between bursts must be above 0s")
			}
		}
	}
	if err != nil {
		return bad("%v", err)
	}
	if w := next(); w != "for" {
		return bad("the duration is missing, as in %s for 5s", strings.TrimSuffix(p.head(), " "))
	}
	if p.For, err = ParseDuration(next()); err != nil {
		return bad("%v", err)
	}
	if len(words) > 0 {
		return bad("unexpected %q after the duration", strings.Join(words, " "))
	}
	if err := p.Validate(); err != nil {
		return bad("%v", err)
	}
	return p, nil
}

// rampEnd reads the rate at an end of a ramp.
func rampEnd(s string) (Rate, error) {
	if s == "0" || s == "0/s" {
		return 0, nil
	}
	return ParseRate(s)
}

// ParsePhases parses a list of phases separated by semicolons.
func ParsePhases(s string) ([]Phase, error) {
	var out []Phase
	for _, part := range strings.Split(s, ";") {
		if strings.TrimSpace(part) == "" {
			continue
		}
		p, err := ParsePhase(part)
		if err != nil {
			return nil, err
		}
		out = append(out, p)
	}
	if len(out) == 0 {
		return nil, errors.New("needs a phase, such as steady 10k/s for 5s")
	}
	return out, nil
}

// Validate checks the duration of p and its number of bursts.
func (p Phase) Validate() error {
	switch {
	case p.For <= 0 || p.For > 24*time.Hour:
		return fmt.Errorf("%s is out of range: a phase must last more than 0s and at most 24h", FormatDuration(p.For))
	case p.Kind == Burst && p.Every > 0 && p.bursts() > 1<<20:
		return fmt.Errorf("the phase has more than %d bursts", 1<<20)
	}
	return nil
}

func (p Phase) head() string {
	switch p.Kind {
	case Steady:
		return "steady " + p.From.String()
	case Ramp:
		return "ramp " + cmp.Or(p.From.String(), "0/s") + " to " + cmp.Or(p.To.String(), "0/s")
	case Burst:
		s := "burst " + strconv.Itoa(p.Count)
		if p.Every > 0 {
			s += " every " + FormatDuration(p.Every)
		}
		return s
	}
	return "pause"
}

// String returns the canonical form of p, which parses to an equal Phase.
func (p Phase) String() string { return p.head() + " for " + FormatDuration(p.For) }

// bursts returns the number of bursts in the phase.
func (p Phase) bursts() int {
	if p.Every <= 0 {
		return 1
	}
	return int((p.For + p.Every - 1) / p.Every)
}

// mass returns the expected number of arrivals in a steady or ramp phase.
func (p Phase) mass() float64 {
	switch p.Kind {
	case Steady:
		return float64(p.From) * p.For.Seconds()
	case Ramp:
		return (float64(p.From) + float64(p.To)) / 2 * p.For.Seconds()
	}
	return 0
}

// Commands returns the expected number of commands in p.
func (p Phase) Commands() float64 {
	if p.Kind == Burst {
		return float64(p.Count) * float64(p.bursts())
	}
	return p.mass()
}

// within returns the time in nanoseconds, from the start of the phase, by which x arrivals are
// expected. It is the inverse of the integral of the rate. The explicit conversions prevent fused
// multiply-add, so that every architecture computes the same times.
func (p Phase) within(x float64) float64 {
	if p.Kind == Steady || p.From == p.To {
		return x * 1e9 / float64(p.From)
	}
	if x == 0 { // avoids 0/0 for a ramp that starts at 0
		return 0
	}
	slope := (float64(p.To) - float64(p.From)) / p.For.Seconds()
	root := math.Sqrt(max(0, float64(float64(p.From)*float64(p.From))+float64(2*slope*x)))
	return 2e9 * x / (float64(p.From) + root)
}

// Length returns the total duration of the phases.
func Length(phases []Phase) time.Duration {
	return lists.SumOf(phases, func(p Phase) time.Duration { return p.For })
}

// MeanRate returns the expected arrival rate averaged over all phases.
func MeanRate(phases []Phase) Rate {
	n := 0.0
	for _, p := range phases {
		n += p.Commands()
	}
	return Rate(n / Length(phases).Seconds())
}

// OpeningRate returns the initial rate of the first phase in which commands arrive. If that phase
// is a burst or a ramp from 0, it returns the mean rate of the phase.
func OpeningRate(phases []Phase) Rate {
	for _, p := range phases {
		if p.From > 0 {
			return p.From
		}
		if p.Kind != Pause {
			return Rate(p.Commands() / p.For.Seconds())
		}
	}
	return 0
}

// Pacer produces one worker's share of the arrivals for a list of phases.
//
// With constant arrivals, arrival k is due when the integral of the rate reaches k, and the workers
// take the arrivals in turn. With Poisson arrivals, the times of a unit-rate process are mapped
// through the inverse of that integral (Çinlar, "Introduction to Stochastic Processes", 4.7), so
// each worker has an exact non-homogeneous Poisson process. All commands of a burst arrive at the
// same time with any process. Recorded arrivals fall in the same phases as constant ones, but at random times.
type Pacer struct {
	phases  []Phase
	start   smr.Time
	poisson *rand.Rand // nil: constant
	scatter *scatter   // nil unless the arrivals are recorded
	share   Share

	at     int           // index of the current phase
	offset time.Duration // start of the current phase
	base   float64       // expected arrivals before the current phase
	want   float64       // expected arrivals before the next arrival
	taken  uint64        // constant arrivals so far
	burst  uint64        // commands so far in the current burst phase
}

// NewPacer is [NewSharedPacer] for one of a number of workers with equal shares.
func NewPacer(name string, start smr.Time, phases []Phase, seed uint64, worker, workers int) (*Pacer, error) {
	return NewSharedPacer(name, start, phases, seed, NewShare(worker, workers, nil))
}

// NewSharedPacer returns one worker's share of the arrivals, beginning at start. name is the name
// of an arrival process.
func NewSharedPacer(name string, start smr.Time, phases []Phase, seed uint64, share Share) (*Pacer, error) {
	p := &Pacer{phases: phases, start: start, share: share}
	switch name {
	case ArrivalConstant:
	case ArrivalPoisson:
		p.poisson = rand.New(rand.NewPCG(seed, streamArrivals))
	case ArrivalRecorded:
		p.scatter = newScatter(seed)
	default:
		return nil, fmt.Errorf("%q is not %s, %s or %s", name, ArrivalPoisson, ArrivalConstant, ArrivalRecorded)
	}
	p.advance()
	return p, nil
}

func (p *Pacer) advance() {
	if p.poisson != nil {
		p.want += float64(p.poisson.ExpFloat64() * p.share.stride())
		return
	}
	p.want = float64(p.share.nth(p.taken))
	p.taken++
}

// position returns how many of the arrivals that the current phase expects come before the next one. due is false if
// that arrival belongs to a later phase.
func (p *Pacer) position(mass float64) (x float64, due bool) {
	if p.scatter == nil {
		x = p.want - p.base
		return x, x < mass
	}
	if p.scatter.left == 0 {
		const rounding = 1e-4 // The masses of whole counts are not exact.
		end := uint64(math.Ceil(p.base + mass - rounding))
		n := 0
		for next := p.taken - 1; p.share.nth(next) < end; next++ {
			n++
		}
		if n == 0 {
			return 0, false
		}
		p.scatter.start(n)
	}
	return mass * p.scatter.next(), true
}

// Next implements [Arrivals]. It returns [smr.Never] after the last phase.
func (p *Pacer) Next() smr.Time {
	for ; p.at < len(p.phases); p.at++ {
		f := &p.phases[p.at]
		if f.Kind == Burst {
			if k := int(p.share.nth(p.burst)); k < f.Count*f.bursts() {
				p.burst++
				return later(p.start, uint64(p.offset+time.Duration(k/f.Count)*f.Every))
			}
		} else if mass := f.mass(); mass > 0 {
			if x, due := p.position(mass); due {
				p.advance()
				return later(p.start, uint64(p.offset)+uint64(min(max(0, f.within(x)), float64(f.For-1))))
			}
			p.base += mass
		}
		p.offset += f.For
		p.burst = 0
	}
	return smr.Never
}
