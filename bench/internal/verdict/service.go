package verdict

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/workload"
)

// checkProof checks that an external cluster stores each acknowledged write exactly once, and that
// its servers agree if they can be compared. A client cannot verify more than that.
func (r *Run) checkProof() []result.Check {
	p := r.Outcome.Service.Proof
	once := r.checkWrites(p)
	r.skipped("logs and recovery", "an external cluster does not expose its logs")
	if !p.Values && once.OK {
		r.skipped("stored values", "this system's driver reads back only keys and revisions")
	}
	for _, s := range r.Outcome.Service.Skipped {
		r.skipped(s.Check, "%s", s.Reason)
	}
	const name = "servers agree"
	if p.Digests == nil {
		r.skipped(name, "%s", cmp.Or(p.Unseen, "the run ended before they were compared"))
		return []result.Check{once}
	}
	for i, digest := range p.Digests {
		if digest != p.Digests[0] {
			return []result.Check{once, failed(name, "%v and %v differ at revision %s: %08x, %08x", p.Compared[0], p.Compared[i], workload.Count(p.Revision), p.Digests[0], digest)}
		}
	}
	if n := len(r.Replicas); len(p.Digests) < n {
		r.sampled(name, "--endpoints leads directly to only %d of the %d members", len(p.Digests), n)
	}
	return []result.Check{once, passed(name, "%d servers hold the same data at revision %s", len(p.Digests), workload.Count(p.Revision))}
}

func (r *Run) checkWrites(p *cluster.Proof) result.Check {
	const name = "acknowledged once"
	switch {
	case len(p.Problems) > 0:
		return failed(name, "%s", strings.Join(p.Problems, "; "))
	case p.Err != nil:
		return undecided(name, "the keys could not be read back: %v", p.Err)
	case p.Acknowledged == 0 && p.Shared == 0:
		return undecided(name, "no write was acknowledged")
	}
	detail := fmt.Sprintf("%s acknowledged writes were read back, each at its acknowledged revision and written only once", workload.Count(p.Acknowledged))
	switch {
	case p.Values && p.Shared > 0:
		detail += fmt.Sprintf("; all values match, including the final values of %s shared keys", workload.Count(p.Shared))
	case p.Values:
		detail += "; all values match"
	case p.Shared > 0:
		detail += fmt.Sprintf("; all %s shared keys exist", workload.Count(p.Shared))
	}
	if p.Repeated > 0 {
		detail += fmt.Sprintf("; as an exception, %s were stored again, because a silent server held them for longer than this system detects duplicates", workload.Count(p.Repeated))
	}
	if p.Unheard > 0 {
		detail += fmt.Sprintf("; %s more took effect without being acknowledged", workload.Count(p.Unheard))
	}
	if p.Reads > 0 {
		detail += fmt.Sprintf("; %s of %s reads were stale", workload.Count(p.Stale), workload.Count(p.Reads))
	}
	return passed(name, "%s", detail)
}
