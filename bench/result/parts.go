package result

// Parts divides a mean response time into parts that add up to it. They are in nanoseconds per command.
type Parts struct {
	// Of names the latency that is divided. It is "response", or "write" if reads bypass the log.
	Of string `json:"of"`

	Client    float64 `json:"client_wait"`  // from when a command was due until it was first sent
	Replica   float64 `json:"replica_wait"` // from reaching a replica until its core accepted the command
	Commit    float64 `json:"committing"`   // from then until the replica learned that the command was committed
	Execution float64 `json:"executing"`    // from then until the replica answered it
	Rest      float64 `json:"rest"`         // travel between the client and the replica, and attempts that failed

	// QueueInRest is set if the replicas had their own processes. Commands then wait in a connection until the
	// replica reads them, and that time is in Rest instead of Replica.
	QueueInRest bool `json:"queue_in_rest,omitempty"`

	// Retried is set if commands were retried. A replica may then have worked on a command that another one had
	// already answered, which understates Rest.
	Retried bool `json:"retried,omitempty"`
}

// Part identifies one of the times of [Parts].
type Part uint8

// The parts, in the order of [Parts.Times].
const (
	PartClient Part = iota
	PartReplica
	PartCommit
	PartExecution
	PartRest
	NumParts
)

// Times returns the time of each [Part].
func (p *Parts) Times() [NumParts]float64 {
	return [...]float64{p.Client, p.Replica, p.Commit, p.Execution, p.Rest}
}

// Total returns the mean response time.
func (p *Parts) Total() float64 { return p.Client + p.Replica + p.Commit + p.Execution + p.Rest }

// MeanParts returns the mean of the parts of several runs of one configuration. It returns nil if any of them
// is nil, because the others would not represent all runs.
func MeanParts(all []*Parts) *Parts {
	if len(all) == 0 {
		return nil
	}
	var mean Parts
	n := float64(len(all))
	for _, p := range all {
		if p == nil {
			return nil
		}
		mean.Of, mean.QueueInRest = p.Of, p.QueueInRest
		mean.Retried = mean.Retried || p.Retried
		mean.Client += p.Client / n
		mean.Replica += p.Replica / n
		mean.Commit += p.Commit / n
		mean.Execution += p.Execution / n
		mean.Rest += p.Rest / n
	}
	return &mean
}

// Parts returns the [MeanParts] of the good runs of s.
func (s *Side) Parts() *Parts {
	var all []*Parts
	for i := range s.Samples {
		if s.Samples[i].Status == Good {
			all = append(all, s.Samples[i].Parts)
		}
	}
	return MeanParts(all)
}
