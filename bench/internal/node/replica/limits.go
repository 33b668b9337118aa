package replica

import (
	"cmp"
	"math"
)

// Limits replaces the sizes and limits of a host, so that a short simulation can reach them. A field
// that is 0 keeps its default. Sizes are in bytes. All hosts of a cluster must have the same limits.
type Limits struct {
	SnapshotAfter int `json:"snapshot_after,omitempty"` // the log growth between snapshots, whatever the size of the state
	StreamStep    int `json:"stream_step,omitempty"`    // what an iteration without writes adds to a snapshot
	StreamFinal   int `json:"stream_final,omitempty"`   // see finalBytes
	StreamPasses  int `json:"stream_passes,omitempty"`  // see maxPasses
	StreamWindow  int `json:"stream_window,omitempty"`  // how far the sender of a snapshot may be ahead of the receiver
	Chunk         int `json:"chunk,omitempty"`          // the largest chunk of a snapshot
	Gaps          int `json:"gaps,omitempty"`           // see maxMissing
	ValueBlock    int `json:"value_block,omitempty"`    // see segmentBytes

	MailPerTurn    int `json:"mail_per_turn,omitempty"`    // see mailPerTurn
	AnswersPerTurn int `json:"answers_per_turn,omitempty"` // see answersPerTurn
	HeldWrites     int `json:"held_writes,omitempty"`      // see maxHeldWrites
	HeldReads      int `json:"held_reads,omitempty"`       // see maxReads
	ValuesPerEntry int `json:"values_per_entry,omitempty"` // see valuesPerEntry
	ValuesInFlight int `json:"values_in_flight,omitempty"` // see valuesInFlight

	Queued        int `json:"queued,omitempty"`          // the commands in the queues of all groups
	Recoveries    int `json:"recoveries,omitempty"`      // see MaxRecoveries
	GroupsPerTurn int `json:"groups_per_turn,omitempty"` // how many groups run in one iteration
	Bundle        int `json:"bundle,omitempty"`          // the largest bundle of several messages
	LendFrom      int `json:"lend_from,omitempty"`       // see lendFrom
}

// setDefaults fills in the defaults that do not depend on other options.
func (l *Limits) setDefaults() {
	l.StreamFinal = cmp.Or(l.StreamFinal, finalBytes)
	l.StreamPasses = cmp.Or(l.StreamPasses, maxPasses)
	l.Chunk = cmp.Or(l.Chunk, math.MaxInt)
	l.Gaps = cmp.Or(l.Gaps, maxMissing)
	l.MailPerTurn = cmp.Or(l.MailPerTurn, mailPerTurn)
	l.AnswersPerTurn = cmp.Or(l.AnswersPerTurn, answersPerTurn)
	l.HeldWrites = cmp.Or(l.HeldWrites, maxHeldWrites)
	l.ValuesPerEntry = cmp.Or(l.ValuesPerEntry, valuesPerEntry)
	l.ValuesInFlight = cmp.Or(l.ValuesInFlight, valuesInFlight)
	l.Recoveries = cmp.Or(l.Recoveries, MaxRecoveries)
	l.Queued = cmp.Or(l.Queued, maxHeldWrites)
	l.Bundle = cmp.Or(l.Bundle, math.MaxInt)
	l.LendFrom = cmp.Or(l.LendFrom, lendFrom)
}
