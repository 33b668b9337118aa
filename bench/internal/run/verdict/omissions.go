package verdict

import (
	"fmt"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr/invariant"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/workload"
)

func (r *Run) skipped(check, format string, args ...any) {
	r.omissions = append(r.omissions, result.Omission{Check: check, Extent: result.OmissionSkipped, Reason: fmt.Sprintf(format, args...)})
}

func (r *Run) sampled(check, format string, args ...any) {
	r.omissions = append(r.omissions, result.Omission{Check: check, Extent: result.OmissionSampled, Reason: fmt.Sprintf(format, args...)})
}

// listOmissions records what the checks of the replicas did not cover.
func (r *Run) listOmissions() {
	entries := r.Counters.Verification
	if entries.Verified < entries.Applied {
		r.sampled("entry data", "%s of %s applied entries were verified, chosen at random to keep the live run fast; use --verify-all to verify all",
			workload.Count(entries.Verified), workload.Count(entries.Applied))
	}
	if entries.Compared > 0 {
		r.skipped("entry checksums", "the protocol reports none, so the data was only compared between replicas")
	}
	r.omissions = append(r.omissions, r.Outcome.Omissions...)
	if r.Counters.Unreadable > 0 {
		r.skipped(invariant.SkipStored.Check, "%s", invariant.SkipStored.Reason)
	}
	if states := r.Outcome.States; r.unordered() && states[0].Histories() < len(states[0].Keys) {
		r.sampled("order per key", "during the run, and for replicas that did not settle, only %s of the %s keys were compared",
			workload.Count(uint64(states[0].Histories())), workload.Count(uint64(len(states[0].Keys))))
	}
	torn := lists.Count(r.Outcome.Restarts, func(s cluster.Restart) bool { return s.Unchecked && !s.Lost })
	switch {
	case torn > 0:
		r.skipped("exact recovery", "%d of %d restarts followed a torn-write fault, which may preserve unsynced data", torn, len(r.Outcome.Restarts))
	case r.killed():
		r.skipped("exact recovery", "a killed process cannot report what it had synced, so only its committed entries were checked")
	}
	var absent []string
	members := cluster.Membership(r.Replicas)
	for _, s := range r.Replicas {
		if members.Contains(s.ID) && !slices.Contains(r.Outcome.Names, s.ID.String()) {
			absent = append(absent, s.ID.String())
		}
	}
	if len(absent) > 0 {
		r.skipped("final state of "+strings.Join(absent, ", "), "not running at the end")
	}
}
