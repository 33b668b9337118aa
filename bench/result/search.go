package result

import "time"

// Search summarizes a deterministic simulation test of one protocol over many
// seeds. It is the input of the report of "consbench check" and is not stored.
type Search struct {
	Protocol  string
	First     uint64 // the first seed
	Seeds     uint64 // seeds that were run
	Planned   uint64 // seeds that were requested; 0 if only time limited the search
	TimedOut  bool   // the time limit was reached before all planned seeds had run
	Violation bool   // a seed violated an invariant, which ended the search

	Events          uint64
	EventsPerSecond float64 // per second of CPU time
	Chosen          uint64  // log entries that were chosen
	Commands        uint64  // commands that were acknowledged
	Elapsed         time.Duration
	Simulated       time.Duration

	Faults  []SearchCount // injected faults, for every kind of fault
	Crashes []SearchCount // crashes, for each crash point that was hit

	Probes    int           // the number of coverage probes of the protocol
	Unreached []SearchProbe // the probes that no seed reached
	Omissions []Omission    // the checks that could not be applied to the protocol

	Pairs          int      // the number of possible pairs of features, limits and kinds of faults
	UnreachedPairs []string // the pairs that no case combined
}

// SearchCount is the number of times that something happened in a [Search].
type SearchCount struct {
	Name  string
	Count uint64
}

// SearchProbe describes a coverage probe: a code path that a [Search] should reach.
type SearchProbe struct {
	Name    string
	Meaning string
}
