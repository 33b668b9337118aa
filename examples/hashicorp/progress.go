package main

import "time"

// progress is the body of a progress message.
type progress struct {
	Type    string `json:"type"`
	Applied uint64 `json:"applied"`
}

// reportProgress implements the progress extension. It never returns.
func (n *node) reportProgress(interval time.Duration) {
	var reported uint64
	for range time.Tick(interval) {
		if applied := n.raft.AppliedIndex(); applied != reported {
			reported = applied
			n.send("consbench", progress{Type: "progress", Applied: applied})
		}
	}
}
