package main

import (
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/consbench/consbench/bench/experiment/gate"
	"github.com/consbench/consbench/bench/measure/stat"
)

// inject finds the delay that lowers throughput by the amount that the comparisons claimed to detect,
// and checks whether they detect it.
func (e *experiment) inject(ctx context.Context, keep func() error) error {
	if e.Sees == 0 || e.Sees >= .9 {
		return nil // judge reports this as a failure
	}
	if len(e.Changed) == 0 {
		if err := e.calibrate(ctx, keep); err != nil {
			return err
		}
	}
	if len(e.Changed) == 0 {
		return nil // judge reports this as a failure
	}
	e.Caught = e.resample(ctx, e.Changed, 1, 1, 3)
	e.CaughtLooking = e.resample(ctx, e.Changed, 1, 0, 4)
	e.say("injected: throughput dropped by %.1f%%, which %d of %d comparisons detected", 100*e.Injected.Fall, e.Caught.Failed, e.Caught.Comparisons)
	for len(e.LiveInjected) < e.Settings.LiveInjected {
		c, _, err := e.compare(ctx, e.Injected.Burn)
		if errors.Is(err, errTime) {
			e.say("no time is left for more live comparisons with the injected slowdown")
			break // the verdict does not depend on them
		}
		if err != nil {
			return err
		}
		e.LiveInjected = append(e.LiveInjected, c)
		e.LiveCaught.add(c)
		e.say("injected: live comparison %d of %d: %s", len(e.LiveInjected), e.Settings.LiveInjected, c.Verdict)
		if err := keep(); err != nil {
			return err
		}
	}
	return nil
}

// Limits of the calibration.
const (
	maxTries  = 24
	maxFinals = 8
	maxBurn   = 100 * time.Millisecond
)

// calibrate finds the delay and records pairs with it. It saves each attempt, so that it can resume
// after an interruption.
func (e *experiment) calibrate(ctx context.Context, keep func() error) error {
	want := loss(e.Sees * targetRatio)
	start := want * 1e9 / max(e.entries, 1)
	best, finals := math.Inf(1), 0
	var injected Effect
	changed := []Pair{}
	for len(e.Calibration) < maxTries && finals < maxFinals {
		burn, sure := next(e.Calibration, want, start, 2*e.Settings.Pairs)
		if burn > maxBurn {
			break
		}
		n := e.Settings.Pairs
		if sure {
			finals++
			n = e.Settings.Injected
			if took := e.pair; took > 0 {
				n = max(min(n, int(e.until.Sub(e.now())/took)), min(n, minInjected))
			}
		}
		pairs, err := e.record(ctx, burn, n)
		if errors.Is(err, errTime) && len(changed) > 0 {
			break
		}
		if err != nil {
			return err
		}
		f := effect(burn, pairs)
		e.say("a delay of %v per proposal lowers throughput by %.1f%% (%.1f%% to %.1f%%); the target is %.1f%%", f.Burn, 100*f.Fall, 100*f.Low, 100*f.High, 100*targetRatio*e.Sees)
		e.Calibration, e.CalibratedPairs = append(e.Calibration, f), e.CalibratedPairs+n
		if sure {
			off := math.Abs(f.Fall/e.Sees - targetRatio)
			if f.Fall < e.Sees {
				off *= 10 // a drop below the claimed one cannot test the claim
			}
			if off < best {
				best, injected, changed = off, f, pairs
			}
		}
		if sure && f.Fall >= e.Sees && f.Fall <= maxRatio*e.Sees {
			break
		}
		if err := keep(); err != nil {
			return err
		}
	}
	e.Injected, e.Changed = injected, changed
	return keep()
}

// loss converts a drop in throughput to a logarithmic scale, on which it is roughly proportional to
// the delay.
func loss(fall float64) float64 { return -math.Log1p(-min(max(fall, -.5), .99)) }

// next returns the next delay to try. sure reports whether enough pairs were near the target for this
// delay to be used for the final recording. Far from the target, the search multiplies or divides by
// four, and then bisects on a logarithmic scale. Near it, the search uses a linear fit of the
// attempts.
func next(seen []Effect, want, start float64, enough int) (burn time.Duration, sure bool) {
	low, high, pairs := 0.0, math.Inf(1), 0
	for _, f := range seen {
		switch l := loss(f.Fall); {
		case l < want/2:
			low = max(low, float64(f.Burn))
		case l > 2*want:
			high = min(high, float64(f.Burn))
		default:
			pairs += f.Pairs
		}
	}
	// The least-squares fit omits attempts far above the target, where the loss is no longer
	// proportional. It keeps those far below, because omitting them would bias it towards high losses.
	var paid, spent float64
	for _, f := range seen {
		if l, x := loss(f.Fall), float64(f.Burn); l <= 2*want {
			paid, spent = paid+float64(f.Pairs)*l*x, spent+float64(f.Pairs)*x*x
		}
	}
	at := start
	switch {
	case pairs > 0 && paid > 0:
		at = want * spent / paid
	case low > 0 && low < high && !math.IsInf(high, 1):
		at = math.Sqrt(low * high)
	case low > 0 && loss(seen[len(seen)-1].Fall) < want:
		at = 4 * max(low, float64(seen[len(seen)-1].Burn)) // no attempt was too high yet, or the attempts contradict each other
	case !math.IsInf(high, 1):
		at = high / 4
	}
	return time.Duration(max(math.Round(at), 1)), pairs >= enough
}

// record runs n pairs, with the new side slowed by burn.
func (e *experiment) record(ctx context.Context, burn time.Duration, n int) ([]Pair, error) {
	r, began := &recorder{e: e}, e.now()
	programs := [2]gate.Program{r.program(0, 0), r.program(1, burn)}
	for i := range n {
		if !e.now().Before(e.until) {
			return nil, errTime
		}
		c := e.Config
		c.Seed += uint64(i + 1)
		for turn := range 2 {
			file, err := programs[turn^stat.First(i)](ctx, c)
			if err != nil {
				return nil, err
			}
			if len(file.Runs) != 1 || !file.Runs[0].Verdict.Correct || file.Runs[0].Error != "" {
				return nil, fmt.Errorf("a calibration run failed or was incorrect: %s", file.Runs[0].Error)
			}
		}
	}
	e.pair = e.now().Sub(began) / time.Duration(n)
	pairs := r.pairs()
	if len(pairs) < min(n, stat.MinPairs) {
		return nil, fmt.Errorf("runs of %v are too short to measure p99; increase -duration", e.Settings.Duration)
	}
	return pairs, nil
}

// effect estimates the drop in throughput from pairs.
func effect(burn time.Duration, pairs []Pair) Effect {
	old, new := column(pairs, 0) // the first metric is throughput
	b, err := stat.Paired(old, new, stat.DefaultConfidence)
	if err != nil {
		return Effect{Burn: burn, Pairs: len(pairs)}
	}
	return Effect{Burn: burn, Pairs: len(pairs), Fall: 1 - b.Value, Low: 1 - b.High, High: 1 - b.Low}
}
