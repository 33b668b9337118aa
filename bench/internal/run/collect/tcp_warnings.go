package collect

import (
	"fmt"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/inject"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/outage"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/workload"
)

// backoffAfter returns the [outage.Backoff] of a fault that cut links and has ended, and otherwise 0.
func (r *Run) backoffAfter(f *inject.Applied) smr.Time {
	scheduled := f.Action.Fault
	cuts := len(f.Effect.Links) > 0 && (scheduled.Verb.Impact() == fault.Cuts || scheduled.Silences())
	if !cuts || f.Until >= r.To-r.From {
		return 0
	}
	return smr.Time(outage.Backoff(r.Config, int64(f.Until)-f.Record.At))
}

// backoffWarning explains the first gap that outlasted a cut by more than an election, or returns "".
func (r *Run) backoffWarning(run *result.Run) string {
	election := smr.Time(r.Config.ElectionMax + 3*r.Config.Trip()) // The trips are the pre-vote, the vote and a commit.
	gaps := outage.Index(run.Gaps)
	for _, f := range r.injected() {
		backoff := r.backoffAfter(f)
		if backoff == 0 {
			continue
		}
		for _, gap := range gaps.Overlapping(int64(f.Until), int64(f.Until+backoff)) {
			from, until := max(smr.Time(gap.From), f.Until), smr.Time(gap.Until)
			if !gap.IsLocal() && from < f.Until+backoff && until-from > election {
				return fmt.Sprintf("clients were still waiting %v after the %s fault ended: TCP retries at doubling intervals, "+
					"so its connections may have stayed silent after the links were restored",
					rounded(until-f.Until), f.Record.Action)
			}
		}
	}
	return ""
}

// retransmissionWarning returns a warning if replicas took each other for failed, and their timeout is too short
// for the packets that were lost. Otherwise it returns "".
func (r *Run) retransmissionWarning(run *result.Run) string {
	c := r.Config
	pause := outage.MinRetransmission + c.Trip()
	enough := (3*pause + c.Heartbeat).Truncate(time.Second) + time.Second // It allows for two timeouts in a row.
	hasOtherCause := slices.ContainsFunc(r.injected(), func(f *inject.Applied) bool {
		scheduled := f.Action.Fault
		losesSome := scheduled.Verb.Impact() == fault.Drops && !scheduled.Silences()
		return !losesSome && !scheduled.Verb.LimitsBandwidth()
	})
	if run.TCP == nil || run.TCP.Retransmitted == 0 || c.ElectionMin >= 3*pause || hasOtherCause {
		return ""
	}
	var effect string
	switch elections, _ := values.NeedlessElections(run); {
	case run.Leaderless && run.Commands.Duplicates > 0:
		effect = "working replicas were taken for failed, and commands were replicated again"
	case !run.Leaderless && elections > 0:
		effect = "a working leader was replaced"
	default:
		return ""
	}
	return fmt.Sprintf("%s: a lost packet can stop a TCP connection for %v or more, which is too long for the election "+
		"timeout of %s; try --election-timeout %s", effect, rounded(smr.Time(pause)),
		workload.FormatRange(c.ElectionMin, c.ElectionMax), workload.FormatRange(enough, 2*enough))
}
