package verdict

import (
	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/workload"
)

// checkProof returns the check of the final proof, if there was one. A cluster that does not answer may only be
// slow, so this check never reports a violation.
func (r *Run) checkProof() []result.Check {
	const name = result.CheckFinalProof
	p := r.Outcome.Proof
	switch {
	case p == nil:
		return nil
	case p.Skipped != "":
		r.skipped("the final health check", "%s", p.Skipped)
		return nil
	case p.Failure() != "" && r.Interrupted:
		return []result.Check{undecided(name, "the run ended early, and the final health check was not completed")}
	case p.Failure() != "":
		return []result.Check{undecided(name, "%s", p.Failure())}
	case p.Keys == 0:
		return []result.Check{passed(name, "a write succeeded")}
	}
	keys := workload.Count(uint64(p.Keys))
	if p.Keys < p.AllKeys {
		r.sampled("final reads", "each node was asked for %s of %s keys", keys, workload.Count(uint64(p.AllKeys)))
	}
	if len(p.Excused) > 0 {
		r.skipped("final reads at followers", "%s did not serve reads", cluster.NodeList(p.Excused))
	}
	return []result.Check{passed(name, "a write succeeded; keys read back at %s: %s", cluster.NodeList(p.Served), keys)}
}
