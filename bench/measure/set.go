package measure

import (
	"encoding/binary"
	"fmt"
	"slices"
)

// HistogramID identifies a histogram of a [Set].
type HistogramID uint8

// The histograms that a replica records. Each has a row in [Histograms].
const (
	CommitLatency HistogramID = iota
	ExecutionLatency
	SyncTime
	SyncRecords
	SyncBytes
	numHistograms
)

// CounterID identifies a counter of a [Set].
type CounterID uint8

// The counters that a replica records. Each has a row in [Counters].
const (
	DecidedEntries CounterID = iota
	DecidedCommands
	FastCommands
	SlowCommands
	Bundles      // frames that hosts with several groups have sent
	IdleMessages // messages of idle groups
	IdleBytes
	BundledMessages // messages of all groups
	numCounters
)

// Definition describes a histogram or a counter of a [Set].
type Definition struct {
	Name string // in metrics, in results and between processes
	// Doc defines the metrics of that name, and there are none if it is empty. For a histogram, it
	// continues the words "The time". For a counter, it is a sentence.
	Doc string
	// Dedicated is set if results and a node's metrics have a dedicated place for it. Otherwise they
	// list it under its name.
	Dedicated bool

	Kind Kind // the kind of the metrics of a histogram
}

// Histograms defines the histograms. One that is not dedicated must hold times.
var Histograms = [numHistograms]Definition{
	CommitLatency:    {Name: "commit", Kind: ReplicaLatency, Dedicated: true, Doc: "from the proposing replica taking the command from its queue to that replica learning that it is chosen"},
	ExecutionLatency: {Name: "execution", Kind: ReplicaLatency, Dedicated: true, Doc: "from the proposing replica taking the command from its queue to that replica applying it or answering it out of order, for a protocol in which a chosen command may wait for others"},
	SyncTime:         {Name: "sync", Dedicated: true, Doc: "from the first log write that a sync covers to the end of that sync"},
	SyncRecords:      {Name: "sync_records", Dedicated: true},
	SyncBytes:        {Name: "sync_bytes", Dedicated: true},
}

// Counters defines the counters.
var Counters = [numCounters]Definition{
	DecidedEntries:  {Name: "decided_entries", Dedicated: true},
	DecidedCommands: {Name: "decided_commands", Dedicated: true},
	FastCommands:    {Name: "fast_commands", Dedicated: true},
	SlowCommands:    {Name: "slow_commands", Dedicated: true},
	Bundles:         {Name: "bundles", Dedicated: true},
	IdleMessages:    {Name: "idle_messages", Dedicated: true},
	IdleBytes:       {Name: "idle_bytes", Dedicated: true},
	BundledMessages: {Name: "bundled_messages", Dedicated: true},
}

// Set holds the counters and histograms that replicas record in the measured period. It is not safe
// for concurrent use.
type Set struct {
	Counters   [numCounters]uint64
	Histograms [numHistograms]*Histogram
}

// NewSet returns an empty set whose histograms are created by histogram.
func NewSet(histogram func() *Histogram) *Set {
	s := new(Set)
	for id := range s.Histograms {
		s.Histograms[id] = histogram()
	}
	return s
}

// HasDecisions reports whether the core told the replica of its decisions before they were applied.
func (s *Set) HasDecisions() bool {
	return s.Counters[DecidedEntries] > 0 || s.Histograms[ExecutionLatency].Count() > 0
}

// Merge adds what other has recorded.
func (s *Set) Merge(other *Set) {
	for id, n := range other.Counters {
		s.Counters[id] += n
	}
	for id, h := range other.Histograms {
		s.Histograms[id].Merge(h)
	}
}

// Drain appends the counters and histograms that are not empty to dst, and empties them. Each is
// written as its name and its value, both preceded by their length as a uvarint. The value is a
// uvarint or a histogram in sparse form.
func (s *Set) Drain(dst []byte) []byte {
	add := func(name string, value []byte) {
		dst = append(binary.AppendUvarint(dst, uint64(len(name))), name...)
		dst = append(binary.AppendUvarint(dst, uint64(len(value))), value...)
	}
	var value []byte
	for id, n := range s.Counters {
		if n > 0 {
			value = binary.AppendUvarint(value[:0], n)
			add(Counters[id].Name, value)
		}
	}
	clear(s.Counters[:])
	for id, h := range s.Histograms {
		if h.Count() > 0 {
			value = h.AppendSparse(value[:0])
			add(Histograms[id].Name, value)
			h.Reset()
		}
	}
	return dst
}

// MergeDrained adds what [Set.Drain] wrote. After an error, a part of data may have been added.
func (s *Set) MergeDrained(data []byte) error {
	for len(data) > 0 {
		name, rest, _ := cutField(data)
		value, rest, ok := cutField(rest)
		if !ok {
			return fmt.Errorf("measure: the measurement %q is truncated", name)
		}
		data = rest
		named := func(d Definition) bool { return d.Name == string(name) }
		if id := slices.IndexFunc(Histograms[:], named); id >= 0 {
			if err := s.Histograms[id].MergeSparse(value); err != nil {
				return err
			}
			continue
		}
		id := slices.IndexFunc(Counters[:], named)
		n, size := binary.Uvarint(value)
		if id < 0 || size <= 0 || size != len(value) {
			return fmt.Errorf("measure: the measurement %q is unknown or malformed", name)
		}
		s.Counters[id] += n
	}
	return nil
}

// cutField splits data after a field that is preceded by its length.
func cutField(data []byte) (field, rest []byte, ok bool) {
	n, size := binary.Uvarint(data)
	if size <= 0 || n > uint64(len(data)-size) {
		return nil, nil, false
	}
	return data[size:][:n], data[size:][n:], true
}
