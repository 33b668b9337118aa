// Package agenda tracks which of the many groups of an event loop need an iteration. No operation takes
// more than logarithmic time, so groups without work cost nothing.
package agenda

import (
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/fifo"
)

// Agenda holds a queue of the tasks that are ready, and one timer for each task. Tasks are numbered from 0.
type Agenda struct {
	ready  fifo.Queue[int]
	queued []bool  // by task
	timers []timer // a binary heap
	places []int   // by task: its index in timers
}

type timer struct {
	at   smr.Time
	task int
}

// New returns an agenda for n tasks that are not ready and whose timers are not set. n must be positive.
func New(n int) *Agenda {
	room := max(n, 128) // Smaller slices would share cache lines with those of other event loops.
	a := &Agenda{queued: make([]bool, n, room), timers: make([]timer, n, room), places: make([]int, n, room)}
	for task := range n {
		a.put(task, timer{smr.Never, task})
	}
	return a
}

// Wake adds a task to the queue, unless it is already there.
func (a *Agenda) Wake(task int) {
	if !a.queued[task] {
		a.queued[task] = true
		a.ready.Push(task)
	}
}

// Expire wakes the tasks whose timers have expired, and returns the length of the queue.
func (a *Agenda) Expire(now smr.Time) int {
	for t := a.timers[0]; t.at <= now; t = a.timers[0] {
		a.Wake(t.task)
		a.Set(t.task, smr.Never)
	}
	return a.ready.Len()
}

// Peek returns the task that Pop would remove.
func (a *Agenda) Peek() int { return *a.ready.Front() }

// Pop removes the task that has been ready for the longest time.
func (a *Agenda) Pop() int {
	task := a.ready.Pop()
	a.queued[task] = false
	return task
}

// Next returns now if a task is ready, and otherwise the time of the earliest timer.
func (a *Agenda) Next(now smr.Time) smr.Time {
	if a.ready.Len() > 0 {
		return now
	}
	return max(now, a.timers[0].at)
}

// Set replaces the timer of a task.
func (a *Agenda) Set(task int, at smr.Time) {
	i := a.places[task]
	for ; i > 0 && a.timers[(i-1)/2].at > at; i = (i - 1) / 2 {
		a.put(i, a.timers[(i-1)/2])
	}
	for child := 2*i + 1; child < len(a.timers); i, child = child, 2*child+1 {
		if child+1 < len(a.timers) && a.timers[child+1].at < a.timers[child].at {
			child++
		}
		if a.timers[child].at >= at {
			break
		}
		a.put(i, a.timers[child])
	}
	a.put(i, timer{at, task})
}

func (a *Agenda) put(i int, t timer) { a.timers[i], a.places[t.task] = t, i }
