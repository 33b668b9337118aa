package gateway

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/program/internal/phrase"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/workload"
)

// errorAnswers counts the errors with which the nodes have answered requests in the whole run. It leaves out
// those that are a result, such as an absent key.
type errorAnswers struct {
	codes      []errorCount // in the order of their first occurrence
	others     uint64       // the errors whose codes did not fit into codes
	unsent     uint64       // the requests that never reached a node
	unusual    bool         // some code was not codeUnavailable, which every follower may use
	ofClients  bool         // some error answered the command of a client
	persisting bool         // a command or a probe has failed since the last one succeeded

	// The commands of the measured period that got an error: those that are still open, and the number of those that
	// were given up.
	open    map[ticket]bool
	givenUp uint64
}

// mark records that the command of r has got an error.
func (e *errorAnswers) mark(r *Request) {
	if e.open == nil {
		e.open = map[ticket]bool{}
	}
	e.open[r.ticket] = true
}

// finished is called when a command has its final response.
func (e *errorAnswers) finished(t ticket, succeeded bool) {
	if e.open[t] && !succeeded {
		e.givenUp++
	}
	delete(e.open, t)
}

// errorCount is the number of errors with one code.
type errorCount struct {
	code     uint64
	codeText string
	count    uint64
	first    string // the request and the text of the first one
}

// maxCodes is the number of codes that are counted separately.
const maxCodes = 8

// countError counts an error in answer to r, and the command of r.
func (c *Gateway) countError(r *Request, a *Answer) {
	c.failed.add(r, a)
	_, clientWaits := c.sent[r.ticket]
	isMeasured := r.Call >= c.Opts.Measured.From() // The commands that are sent in the cool-down were due before it.
	if clientWaits && isMeasured {
		c.failed.mark(r)
	}
}

// add counts an error in answer to r.
func (e *errorAnswers) add(r *Request, a *Answer) {
	e.unusual = e.unusual || a.Code != CodeUnavailable
	e.persisting = e.persisting || !r.isAudit()
	e.ofClients = e.ofClients || r.IsFromClient()
	i := slices.IndexFunc(e.codes, func(c errorCount) bool { return c.code == a.Code && c.codeText == string(a.CodeText) })
	switch {
	case a.IsUnsent:
		e.unsent++
	case i >= 0:
		e.codes[i].count++
	case len(e.codes) == maxCodes:
		e.others++
	default:
		first := fmt.Sprintf("a %v of key %d at %v", r.Op, r.Key, r.to.ID)
		first += a.quotedText()
		e.codes = append(e.codes, errorCount{code: a.Code, codeText: string(a.CodeText), count: 1, first: first})
	}
}

// ErrorAnswers describes the errors with which requests have failed, with or without a reply. It returns "" if
// there were none, apart from the passing ones of nodes that are not the leader.
func (c *Gateway) ErrorAnswers() string {
	e := &c.failed
	if len(e.codes) == 0 && e.unsent == 0 || !e.unusual && !e.persisting && !c.NoWriteSucceeded() {
		return ""
	}
	// Every follower may answer with codeUnavailable, so the other errors are more likely to explain a problem.
	usual := lists.Filter(e.codes, func(k errorCount) bool { return k.code == CodeUnavailable })
	unusual := lists.Filter(e.codes, func(k errorCount) bool { return k.code != CodeUnavailable })
	var parts []string
	for _, k := range slices.Concat(unusual, usual) {
		kind := "with code " + cmp.Or(phrase.Excerpt([]byte(k.codeText)), "null")
		if c.traits.NoErrorCodes && k.code == CodeUnavailable { // A server has no codes of its own.
			kind = "that had no effect"
		} else if c.traits.NoErrorCodes {
			kind = "with an unknown outcome"
		}
		parts = append(parts, fmt.Sprintf("%s %s (the first for %s)", workload.Count(k.count), kind, k.first))
	}
	if e.others > 0 {
		parts = append(parts, workload.Count(e.others)+" with other codes")
	}
	if e.unsent > 0 {
		parts = append(parts, workload.Count(e.unsent)+" that consbench did not send, because all its connections were busy")
	}
	return "requests failed: " + strings.Join(parts, ", ")
}

// ClientsGotErrors reports whether any request of a client has failed or was refused.
func (c *Gateway) ClientsGotErrors() bool { return c.failed.ofClients }

// Failing reports whether the nodes have answered a command or a probe with an error since the last success.
func (c *Gateway) Failing() (failing bool) {
	c.Do(func() { failing = c.failed.persisting })
	return failing
}

// GiveUpOnWrites is called when the wait for the cluster has timed out. It reports whether the nodes have
// failed every write, for some other reason than the lack of a leader. The verdict then cannot be CORRECT,
// even if later writes succeed.
func (c *Gateway) GiveUpOnWrites() (gaveUp bool) {
	c.Do(func() {
		gaveUp = c.failed.persisting && c.failed.unusual && c.NoWriteSucceeded()
		c.gaveUp = c.gaveUp || gaveUp
	})
	return gaveUp
}

// NoWriteSucceeded reports whether all writes of the clients have failed, or all probes if there were none.
func (c *Gateway) NoWriteSucceeded() bool {
	return c.writes == 0 && (c.clientsWrote || c.probing)
}

// ReportErrors adds the error answers to o. A history without a successful write is always linearizable, so
// it leaves the verdict undecided.
func (c *Gateway) ReportErrors(o *cluster.Outcome) {
	answers := c.ErrorAnswers()
	undecided := func(detail string) {
		o.Checks = append(o.Checks, result.Check{Name: result.CheckWrites, Undecided: true, Detail: detail})
	}
	switch {
	case c.NoWriteSucceeded():
		undecided("no write of a client succeeded; " + cmp.Or(answers, "they got no answer"))
	case c.gaveUp:
		undecided("no write succeeded while consbench waited for the cluster to start; " + answers)
	case answers != "":
		o.Warn(result.WarnNodeErrors, "in the whole run, "+answers)
	}
}
