package wal

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"

	"github.com/consbench/consbench/bench/smr"
)

// A real device completes its operations in the background, so a seed alone does not repeat a test of it. The devices
// in this file record when operations completed, repeat such a record, or draw the completions from a seed.

// laneState is what the log sees when it polls a lane.
type laneState struct {
	done   int
	failed bool
}

// stateFormat has the number of a poll, and the fields of the laneState that it returned.
const stateFormat = "%d:%d:%t"

// recordedDevice is a real device that notes each poll that had news.
type recordedDevice struct {
	*liveDevice
	polls  int
	seen   [lanes]laneState
	record []string
}

func (d *recordedDevice) submit(now smr.Time, lane int, ops []op) {
	d.seen[lane] = laneState{}
	d.liveDevice.submit(now, lane, ops)
}

func (d *recordedDevice) poll(now smr.Time, lane int) (int, error) {
	done, err := d.liveDevice.poll(now, lane)
	d.polls++
	if state := (laneState{done, err != nil}); state != d.seen[lane] {
		d.seen[lane] = state
		d.record = append(d.record, fmt.Sprintf(stateFormat, d.polls, state.done, state.failed))
	}
	return done, err
}

// halt also notes the operations that have changed the files without the log's knowledge.
func (d *recordedDevice) halt() {
	d.mu.Lock()
	d.halted = true
	d.change.Broadcast()
	d.settle()
	d.mu.Unlock()
	for lane := range lanes {
		_, _ = d.poll(0, lane)
	}
	d.liveDevice.halt()
	d.seen = [lanes]laneState{}
}

// pacedDevice performs operations on real files, but only within a poll, and only as many as its pace says.
type pacedDevice struct {
	store store
	pace  pace
	polls int
	fault impairment
	ops   [lanes][]op
	state [lanes]laneState
}

// A pace returns the state of a lane after the current poll.
type pace func(d *pacedDevice, lane int) laneState

// usePace replaces the device of a log that has not been used yet.
func usePace(d *Disk, p pace) {
	d.dev.close()
	d.dev = &pacedDevice{store: d.store, pace: p}
}

var errPaced = errors.New("the operation has failed")

func (d *pacedDevice) virtual() bool                   { return false }
func (d *pacedDevice) next() smr.Time                  { return smr.Never }
func (d *pacedDevice) wait()                           {}
func (d *pacedDevice) close()                          {}
func (d *pacedDevice) impair(_ smr.Time, f impairment) { d.fault = f }

func (d *pacedDevice) submit(_ smr.Time, lane int, ops []op) {
	d.ops[lane], d.state[lane] = ops, laneState{}
}

func (d *pacedDevice) poll(_ smr.Time, lane int) (int, error) {
	d.polls++
	before := d.state[lane]
	after := d.pace(d, lane)
	d.state[lane] = after
	for i := before.done; i < after.done; i++ {
		if err := perform(d.store, &d.ops[lane][i]); err != nil {
			panic(err)
		}
	}
	if after.failed {
		return after.done, errPaced
	}
	return after.done, nil
}

func (d *pacedDevice) halt() {
	for lane := range lanes {
		_, _ = d.poll(0, lane)
		d.ops[lane], d.state[lane] = nil, laneState{}
	}
}

// drawnPace completes a random number of operations in each poll.
func drawnPace(seed uint64) pace {
	rng := rand.New(rand.NewPCG(seed, 1))
	oddsOfNext := []float64{0.3, 0.5, 0.7}[seed%3]
	return func(d *pacedDevice, lane int) laneState {
		state, ops := d.state[lane], d.ops[lane]
		for !d.fault.stalled && !state.failed && state.done < len(ops) && rng.Float64() < oddsOfNext {
			state.failed = d.fault.refuse(&ops[state.done]) != nil
			if !state.failed {
				state.done++
			}
		}
		return state
	}
}

// recordedPace repeats the record of a recordedDevice, whose items are separated by commas.
func recordedPace(record string) (pace, error) {
	news := map[int]laneState{}
	for item := range strings.SplitSeq(record, ",") {
		var poll int
		var state laneState
		if _, err := fmt.Sscanf(item, stateFormat, &poll, &state.done, &state.failed); err != nil {
			return nil, fmt.Errorf("%q is no part of a record: %w", item, err)
		}
		news[poll] = state
	}
	return func(d *pacedDevice, lane int) laneState {
		if state, found := news[d.polls]; found {
			return state
		}
		return d.state[lane]
	}, nil
}
