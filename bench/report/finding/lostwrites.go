package finding

import (
	"fmt"
	"math"
	"strings"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
)

// NoTakeover is the reason why the lost writes of a run with a [result.Run.FaultWithoutTakeover] meet no limit.
const NoTakeover = "a fault hit the leader and no other node took over"

// LostWrites returns the number of acknowledged writes that are known to be lost.
func LostWrites(r *result.Run) uint64 {
	if !r.LostWrites.Counted() {
		return 0
	}
	return r.LostWrites.Worst().Lost
}

// lostWrites finds the acknowledged writes that a leader lacked at the end.
func lostWrites(_ *config.Config, r *result.Run) []Finding {
	l := r.LostWrites
	if !l.Complete() || l.Worst().Lost == 0 {
		return nil
	}
	worst, all := l.Worst(), doc.Count(l.Acknowledged)
	text := fmt.Sprintf("the cluster lost %s of %s acknowledged writes, %s", doc.Count(worst.Lost), all, originOfLoss(r, worst))
	if leadersDiffer(l) {
		counts := lists.Map(l.Leaders, func(at result.LostAt) string {
			if at.Lost == 0 {
				return fmt.Sprintf("n%d lacks none", at.Node)
			}
			return fmt.Sprintf("n%d lacks %s, %s", at.Node, doc.Count(at.Lost), originOfLoss(r, at))
		})
		text = "of " + all + " acknowledged writes, " + strings.Join(counts, "; ")
	}
	if r.Running != nil && r.Running.Undisturbed && l.Takeovers == 0 && len(l.Leaders) == 1 {
		text += "; no request failed and no failover was seen, so check whether the server evicts keys"
	}
	return []Finding{{Value: values.Figure{Value: float64(worst.Lost)}, Detail: text}}
}

// leadersDiffer reports whether the nodes that led at the end have lost different writes.
func leadersDiffer(l *result.LostWrites) bool {
	first := l.Leaders[0]
	differs := func(at result.LostAt) bool { return at.Lost != first.Lost || at.From != first.From }
	return lists.Count(l.Leaders, differs) > 0
}

// originOfLoss returns a relative clause that says who acknowledged the lost writes, and when.
func originOfLoss(r *result.Run, at result.LostAt) string {
	nodes := doc.And(lists.Map(at.AcknowledgedBy, func(id uint32) string { return fmt.Sprintf("n%d", id) }))
	if r.Running != nil && r.Nodes == 1 { // The address may be that of a proxy.
		nodes = "it"
	}
	from := "from " + doc.Seconds(at.From)
	if at.From < 0 {
		from = "from the warm-up on"
	}
	window := doc.Duration(at.Window())
	switch {
	case at.Lost == 1:
		return fmt.Sprintf("which %s acknowledged at %s", nodes, doc.Seconds(at.From))
	case at.Spans > 1:
		return fmt.Sprintf("which %s acknowledged in %d spans, of which the longest lasted %s %s", nodes, at.Spans, window, from)
	}
	return fmt.Sprintf("which %s acknowledged within %s %s", nodes, window, from)
}

// whyLossIsUntested says why the count of a run is not that of the worst failover, or returns "".
func whyLossIsUntested(r *result.Run) string {
	l := r.LostWrites
	switch {
	case r.FaultWithoutTakeover() != nil && l.Takeovers > 0:
		return "no other node took over after the last fault of the leader, so the run does not show what that failover loses"
	case r.LacksFailover(), r.Running != nil && r.Running.NoFailoverExpected:
		return ""
	case r.Nodes == 1, l.Isolated > 0: // The nodes behind a single address are not known.
		return ""
	case l.Takeovers > 0 && awaitsFaultsByHand(r): // Neither is the fault.
		return ""
	case !l.TookOverSince(math.MinInt64):
		return "no other node took over, so the run does not show what a failover loses"
	}
	return fmt.Sprintf("the worst case was not tested, in which the leader is cut off before it crashes; "+
		"for that, use 'isolate node %d at 2s; crash node %[1]d at 3s'", l.FirstWriter)
}

func noneLost(l *result.LostWrites) string {
	return "none of the " + doc.Count(l.Acknowledged) + " acknowledged writes was lost"
}

// untestedLoss finds a count that could give false comfort.
func untestedLoss(_ *config.Config, r *result.Run) []Finding {
	l := r.LostWrites
	if !l.Complete() || whyLossIsUntested(r) == "" {
		return nil
	}
	text := whyLossIsUntested(r)
	if l.Worst().Lost == 0 {
		text = noneLost(l) + ", but " + text
	}
	return []Finding{{Detail: text}}
}

// noFailover finds a count of a drill in which nothing happened.
func noFailover(c *config.Config, r *result.Run) []Finding {
	if !r.LacksFailover() || !r.LostWrites.Complete() {
		return nil
	}
	text := "no failover was seen, so the run does not show what one loses"
	if r.Running.Identified && !r.Running.Undisturbed {
		text = "no other server was seen to take over, so the run does not show what a failover loses"
	}
	if len(c.Faults) == 0 {
		text += "; if you expected none, add --fault none"
	}
	if r.LostWrites.Worst().Lost == 0 {
		text = noneLost(r.LostWrites) + ", but " + text
	}
	return []Finding{{Detail: text}}
}

// secondLeader finds a node that claimed to lead while another one kept serving the clients.
func secondLeader(_ *config.Config, r *result.Run) []Finding {
	s := r.SecondLeader
	if s == nil {
		return nil
	}
	length := float64(s.Length())
	text := fmt.Sprintf("node n%d claimed to lead for %s from %s, while n%d kept serving the clients",
		s.Node, doc.Duration(length), doc.Seconds(s.From), s.Serving)
	return []Finding{{Value: values.Figure{Value: length}, Detail: text}}
}

// noLostWrites finds a count of 0 that neither [untestedLoss] nor [noFailover] states.
func noLostWrites(_ *config.Config, r *result.Run) []Finding {
	l := r.LostWrites
	if !l.Complete() || l.Worst().Lost > 0 || whyLossIsUntested(r) != "" || r.LacksFailover() {
		return nil
	}
	return []Finding{{Detail: noneLost(l)}}
}
