package verdict

import (
	"fmt"
	"time"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/internal/node/client"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/workload"
)

// checkValues checks that the reads of a key-value workload returned the bytes that had been
// written. It returns no check if the workload has no such reads.
func (r *Run) checkValues() []result.Check {
	const name = "values intact"
	var first client.WrongValues
	var checked, wrong uint64
	reads := false
	for _, w := range r.Clients.Records() {
		reads = reads || w.Kinds != nil
		checked += w.Values
		wrong += w.Wrong.Count
		if w.Wrong.Count > 0 && (first.Count == 0 || w.Wrong.At < first.At) {
			first = w.Wrong
		}
	}
	switch {
	case !reads || r.Clients.Observed != nil: // Such a backend verifies its own values.
		return nil
	case wrong == 0:
		return []result.Check{passed(name, "in the whole run, %s reads returned exactly the bytes of their version", workload.Count(checked))}
	}
	version := "its initial value"
	if first.Version != 0 {
		c := command.Named(first.Version)
		version = fmt.Sprintf("the value that command %d of session %d wrote", c.Seq, c.Session)
	}
	return []result.Check{failed(name, "%s of %s reads returned wrong bytes; first, at %v, %v returned for key %d something other than %s",
		workload.Count(wrong), workload.Count(checked), time.Duration(first.At-r.From).Round(time.Microsecond), first.Replica, first.Key, version)}
}
