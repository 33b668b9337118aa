package gateway

import (
	"slices"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/program/internal/phrase"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/internal/node/consistency"
	"github.com/consbench/consbench/bench/smr"
)

// errorLog keeps the latest error answers. The writes are apart, so that many refused reads cannot displace one whose
// value may yet show up.
type errorLog struct {
	reads, writes []consistency.ErrorAnswer
	raw, text     string // the text of the latest one, and its excerpt; most errors repeat it
}

// maxErrors is the length at which a list of an [errorLog] loses its older half.
const maxErrors = 1 << 15

// keepError remembers the error with which the node has answered r. refused says whether it promises that r had no effect.
func (n *Node) keepError(now smr.Time, r Request, a *Answer, refused bool) {
	l := &n.cluster.errorLog
	if string(a.Text) != l.raw {
		l.raw, l.text = string(a.Text), phrase.Excerpt(a.Text)
	}
	r.Return = now
	e := consistency.ErrorAnswer{Operation: r.Checked(0), Refused: refused, Text: l.text}
	e.Node, e.Rule = n.ID, a.Rule
	if a.CodeText != nil { // A described server has no codes.
		e.Code = a.Code
	}
	list := &l.writes
	if r.Op == command.Read {
		list = &l.reads
	}
	if len(*list) == maxErrors {
		*list = slices.Delete(*list, 0, maxErrors/2)
	}
	*list = append(*list, e)
}

// AbandonRequests gives up the requests without an answer, and adds the error answers to o. The nodes must have ended.
func (c *Gateway) AbandonRequests(o *cluster.Outcome) {
	o.Errors = slices.Concat(c.errorLog.writes, c.errorLog.reads)
	c.forget(0)
}
