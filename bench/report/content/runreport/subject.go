package runreport

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/capability"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/secret"
)

// This file words the sentence with the figures, which says what was measured.

var (
	smallNumbers  = map[int]string{1: "One", 2: "Two", 3: "Three", 4: "Four", 5: "Five", 6: "Six", 7: "Seven", 8: "Eight", 9: "Nine"}
	protocolNames = map[string]string{
		"raft": "Raft", "multipaxos": "Multi-Paxos", "paxos": "classic Paxos", "mencius": "Mencius", "epaxos": "EPaxos",
	}
)

// measuredCluster returns a subject such as "Three simulated Raft replicas".
func measuredCluster(c *config.Config, r *result.Run) string {
	count, plural := cmp.Or(smallNumbers[r.Nodes], fmt.Sprint(r.Nodes)), "s"
	if r.Nodes == 1 {
		plural = ""
	}
	name := cmp.Or(protocolNames[r.Protocol], c.NameOf(r.Protocol))
	simulated := r.Network == config.NetworkSim
	switch isProgram := r.Protocol == smr.ExecName; {
	case c.ProgramHas(capability.Drills) && r.Nodes == 1:
		return "The cluster at " + secret.WithoutLogin(c.Endpoints[0])
	case c.ProgramHas(capability.Drills):
		return count + " running servers, configured in " + name + ","
	case isProgram && c.IsDescribed():
		return count + " real server" + plural + wording.AndWitnesses(r) + ", configured in " + name + ","
	case isProgram && simulated:
		return count + " node" + plural + " of " + name + ", in simulated time,"
	case isProgram:
		return count + " node" + plural + " of " + name + ", in real time,"
	case simulated:
		return count + " simulated " + name + " replica" + plural
	case len(c.Endpoints) > 0 || c.Start != "":
		return count + " real " + name + " server" + plural
	case len(c.Cluster) > 0:
		return count + " remote " + name + " replica" + plural
	}
	return count + " " + name + " replica" + plural + ", in real time on one machine,"
}

// whatWasAnswered says which cluster answered how many commands.
func whatWasAnswered(named namedRun) string {
	c, r := &named.file.config, named.Run
	answered, late := answers(r)
	text, throughput := measuredCluster(c, r)+" answered ", rate(r, r.Throughput)
	isClosedLoop := c.Rate == 0 && c.Clients > 0
	clients := doc.Plural(c.WithClientsOf(r.Protocol).Clients, "client")
	switch offered := doc.Plural(r.Commands.Offered, "command"); {
	case answered == 0:
		return text + "no command."
	case c.EndsWithLastResponse() && answered == uint64(c.Count):
		text += "all " + doc.Plural(c.Count, "command") + " in " + doc.Duration(r.Measured)
		text += ", or " + throughput + " per second for " + clients
	case isClosedLoop:
		text += throughput + " commands per second for " + clients
	case answered == r.Commands.Offered:
		text += "all " + offered
	default:
		text += doc.Count(answered) + " of " + offered
	}
	if late > 0 {
		whole := "them"
		if isClosedLoop {
			whole = doc.Plural(answered, "command")
		}
		share, limit := doc.Count(late)+" of "+whole, doc.Short(c.Timeout)
		if c.IsRunning() && c.ApplicationTimeout() == 0 { // No request was given up after that time.
			text += ", and " + share + " took longer than " + limit
		} else {
			text += ", " + share + " after the timeout of " + limit
		}
	}
	const keptUp = 0.98 // The ends of the period explain a smaller difference.
	switch {
	case isClosedLoop && finding.HasRoom(r.KnownLimit()):
		text += "; that is not the cluster's capacity, because each client waits for its response"
	case c.Rate > 0 && r.Throughput*time.Duration(r.Measured).Seconds() < keptUp*float64(answered):
		text += ", but only " + throughput + " per second during the run"
	}
	return text + "."
}

// answers returns the number of commands that were answered, and how many of those came after the timeout. As in the
// percentiles, a command that waited in an unfinished outage is unanswered.
func answers(r *result.Run) (answered, late uint64) {
	k := &r.Commands
	answered = min(k.Acknowledged, k.Offered-r.Latency.Response.RankedLast)
	if r.Availability == nil {
		return answered, min(k.Late, answered)
	}
	inTime := uint64(math.Round(*r.Availability * float64(k.Offered)))
	return answered, answered - min(inTime, answered)
}

// rangesOfRuns gives the range of the main figures of several runs. It names no winner, because single runs
// cannot show one.
func rangesOfRuns(runs []namedRun) string {
	runs = representative(runs)
	noun := "run"
	if !slices.ContainsFunc(runs, func(r namedRun) bool { return r.Network != config.NetworkSim }) {
		noun = "simulated run"
	}
	text := "In " + doc.Plural(len(runs), noun) + ", throughput was " + throughputRange(runs) + " commands per second"
	withNames := func(median values.Figure) string { return wording.Time(median) + whoseMedian(runs, median) }
	if median := rangeOf(runs, "response.p50", withNames); median != "" {
		text += ", and the median response time was " + median
	}
	limits := lists.Map(runs, func(r namedRun) *result.Bottleneck { return r.KnownLimit() })
	return wording.Sentences(text+".", wording.NotCapacity(limits))
}

// whoseMedian returns a remark such as " (raft)" that names the families in which a run has a median response time.
// It returns "" if all of them have it.
func whoseMedian(runs []namedRun, median values.Figure) string {
	hasIt := func(r namedRun) bool {
		own, _ := values.Of(r.Run, "response.p50")
		return wording.Time(own) == wording.Time(median)
	}
	families := groupByFamily(runs)
	named := lists.Filter(families, func(g []namedRun) bool { return slices.ContainsFunc(g, hasIt) })
	if len(named) == len(families) || len(named) > wording.MaxNamed {
		return ""
	}
	return " (" + doc.And(lists.Map(named, runsName)) + ")"
}
