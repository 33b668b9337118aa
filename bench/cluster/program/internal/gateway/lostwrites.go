package gateway

import (
	"bufio"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/program/internal/phrase"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/workload"
)

// spanGap separates the spans of lost writes. Concurrent writes are not replicated in the order of their
// acknowledgements, and a store can lose only some keys, so a surviving write alone does not end a span.
const spanGap = smr.Time(time.Second)

// readings returns those that have begun to read.
func (k *newKeys) readings() []*reading {
	if k.recount == nil {
		return nil
	}
	return lists.Filter(k.recount.readings, func(g *reading) bool { return g.beganAt != 0 || k.recount.firstWriteAt != 0 })
}

// LostWrites returns the count, or nil unless the run allows lost writes. The nodes must have ended.
func (c *Gateway) LostWrites() *result.LostWrites {
	k, counts := c.checker.(*newKeys)
	if !counts {
		return nil
	}
	l := &result.LostWrites{
		Acknowledged: uint64(len(k.acknowledged)), Leaders: []result.LostAt{}, Takeovers: k.takeovers, Isolated: k.isolated,
	}
	if len(k.acknowledged) == 0 { // A count of 0 would say nothing.
		return l
	}
	l.FirstWriter = uint32(k.writeOf(k.acknowledged[0]).by)
	if k.takeovers > 0 {
		l.LastTakeover = &result.Takeover{Node: uint32(k.writer.ID), At: int64(k.tookOverAt - c.Opts.Measured.From())}
	}
	for _, g := range k.readings() {
		at := k.lostAt(g, c.Opts.Measured.From())
		if c.Opts.Running == nil { // Only its report has a row for each failover.
			at.BySpan = nil
		}
		l.Leaders = append(l.Leaders, at)
	}
	return l
}

// lostAt sums up a reading. Its times count from origin.
func (k *newKeys) lostAt(g *reading, origin smr.Time) result.LostAt {
	at := result.LostAt{Node: uint32(g.node.ID), Lost: uint64(g.lost), Unread: uint64(g.open)}
	var from, until smr.Time // of the present span
	interrupted := false     // a write since until is not lost
	for _, key := range k.acknowledged {
		if g.states[key-k.first] != keyLost {
			interrupted = true
			continue
		}
		w := k.writeOf(key)
		if at.Spans == 0 || interrupted && w.at > until+spanGap {
			at.Spans++
			at.BySpan = append(at.BySpan, result.LostSpan{})
			from = w.at
		}
		span := &at.BySpan[at.Spans-1]
		span.Until = int64(w.at - origin)
		span.Lost++
		until, interrupted = w.at, false
		if int64(until-from) >= at.Window() {
			at.From, at.Until = int64(from-origin), int64(until-origin)
		}
		if !slices.Contains(at.AcknowledgedBy, uint32(w.by)) {
			at.AcknowledgedBy = append(at.AcknowledgedBy, uint32(w.by))
		}
	}
	return at
}

func (k *newKeys) report(o *cluster.Outcome) {
	const ownValues = "keys have their values"
	o.Skip("linearizability", "--allow-lost-writes counts the lost writes instead; each read must return no value or that of its key")
	losses := k.cluster.LostWrites()
	o.LostWrites = losses
	o.Checks = append(o.Checks, k.checkReadBack(losses))
	if writers := k.rivalWriters(); len(writers) > 1 {
		names := phrase.AndList(lists.Map(writers, func(g *reading) string { return g.node.ID.String() }))
		detail := names + " still acknowledged writes when the cluster had had its time to settle; " + countsOf(losses)
		o.Checks = append(o.Checks, result.Check{Name: result.CheckOnePrimary, Detail: detail})
		o.ViolatedAt[result.CheckOnePrimary] = k.recount.firstWriteAt
	}
	if k.foreign > 0 {
		detail := fmt.Sprintf("%s of the reads returned a value that was not written to their key; first, %s",
			workload.Count(k.foreign), k.firstForeign)
		o.Checks = append(o.Checks, result.Check{Name: ownValues, Detail: detail})
		o.ViolatedAt[ownValues] = k.foreignAt
	}
}

// rivalWriters returns the readings of the nodes that competed to lead after the faults, and then acknowledged a write.
func (k *newKeys) rivalWriters() []*reading {
	if k.cluster.Contest == nil {
		return nil
	}
	rivals := k.cluster.Contest.Rivals()
	return lists.Filter(k.readings(), func(g *reading) bool { return g.wrote && slices.Contains(rivals, g.node.ID) })
}

// countsOf says how many writes each leader lacks.
func countsOf(l *result.LostWrites) string {
	counts := lists.Map(l.Leaders, func(at result.LostAt) string {
		text := fmt.Sprintf("n%d lacks %s", at.Node, workload.Count(at.Lost))
		if at.Unread > 0 {
			text += fmt.Sprintf(", and %s could not be read there", workload.Count(at.Unread))
		}
		return text
	})
	return "of the " + workload.Count(l.Acknowledged) + " writes that were acknowledged in the whole run, " + strings.Join(counts, "; ")
}

// checkReadBack leaves the verdict undecided unless the count is complete.
func (k *newKeys) checkReadBack(l *result.LostWrites) result.Check {
	check := result.Check{Name: result.CheckReadBack, OK: l.Complete(), Undecided: !l.Complete()}
	all := workload.Count(l.Acknowledged)
	switch {
	case l.Acknowledged == 0:
		check.Detail = "no write of a client was acknowledged, so none could be lost"
	case !l.Counted():
		check.Detail = "the " + all + " acknowledged writes were not read back at a leader, so it is unknown how many were lost"
	default:
		check.Detail = countsOf(l)
	}
	if !check.OK && k.recount != nil && k.recount.lastError != "" {
		check.Detail += " (" + k.recount.lastError + ")"
	}
	return check
}

// WriteAcknowledged writes the acknowledged keys as CSV, with a column for each node at which they were read back. The
// run must allow lost writes, and the nodes must have ended.
func (c *Gateway) WriteAcknowledged(to io.Writer) error {
	words := [...]string{keyUnread: "unknown", keyAbsent: "unknown", keyLost: "lost", keyPresent: "present"}
	k, out := c.checker.(*newKeys), bufio.NewWriter(to)
	readings := k.readings()
	fmt.Fprint(out, "key,value_id,acknowledged_by,seconds")
	for _, g := range readings {
		fmt.Fprintf(out, ",at_%v", g.node.ID)
	}
	fmt.Fprintln(out)
	for _, key := range k.acknowledged {
		w := k.writeOf(key)
		fmt.Fprintf(out, "%d,%d,%v,%.6f", key, w.value, w.by, time.Duration(w.at-c.Opts.Measured.From()).Seconds())
		for _, g := range readings {
			fmt.Fprint(out, ",", words[g.states[key-k.first]])
		}
		fmt.Fprintln(out)
	}
	return out.Flush()
}
