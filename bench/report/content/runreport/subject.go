package runreport

import (
	"cmp"
	"fmt"
	"math"
	"time"

	"github.com/consbench/consbench/bench/capability"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/secret"
	"github.com/consbench/consbench/bench/workload"
)

// This file words the first sentence about one run, which says what was measured and under which load.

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
		return count + " running servers, described in " + name + ","
	case isProgram && c.IsDescribed():
		return count + " real server" + plural + wording.AndWitnesses(r) + ", described in " + name + ","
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

// whatWasAnswered says which cluster answered how many commands of which load.
func whatWasAnswered(named namedRun) string {
	c, r := &named.file.config, named.Run
	subject, throughput := measuredCluster(c, r), rate(r, r.Throughput)
	if c.Rate == 0 && c.Clients == 0 { // The commands are manual proposals.
		return subject + " answered " + doc.Plural(int(r.Commands.Acknowledged), "command") + "."
	}
	if c.Rate == 0 {
		clients := c.WithClientsOf(r.Protocol).Clients
		text := subject + " answered " + throughput + " commands per second for " + doc.Plural(clients, "client") + lateShare(c, r)
		if limitedByLoad([]namedRun{named}) != "" {
			return text + ". Clients wait for each response, so that is not the cluster's capacity."
		}
		return text + "."
	}
	k := &r.Commands
	// As in the percentiles, a command that waited in an unfinished outage is unanswered.
	answered := min(k.Acknowledged, k.Offered-r.Latency.Response.RankedLast)
	share := doc.Count(answered) + " of " + doc.Plural(int(k.Offered), "command")
	if answered == k.Offered {
		share = "all " + doc.Plural(int(k.Offered), "command")
	}
	text := subject + " answered " + share + " (" + arrivals(c) + ")"
	if r.Availability != nil {
		inTime := uint64(math.Round(*r.Availability * float64(k.Offered)))
		if inTime < answered {
			text += ", " + doc.Count(answered-inTime) + " of them " + afterTimeout(c)
		}
	}
	const keptUp = 0.98 // The ends of the period explain a smaller difference.
	if r.Throughput*time.Duration(r.Measured).Seconds() < keptUp*float64(answered) {
		text += ", but only " + throughput + " per second during the run"
	}
	return text + "."
}

// lateShare returns a further clause with the share of the responses that came after the timeout, or "" if none did.
func lateShare(c *config.Config, r *result.Run) string {
	switch k := &r.Commands; k.Late {
	case 0:
		return ""
	case k.Acknowledged:
		return ", all of them " + afterTimeout(c)
	default:
		return ", " + doc.Count(k.Late) + " of " + doc.Count(k.Acknowledged) + " " + afterTimeout(c)
	}
}

func afterTimeout(c *config.Config) string {
	return "after the timeout of " + doc.Short(int64(c.Timeout))
}

// mostlyLate returns a sentence if most responses of some runs came after the timeout, and otherwise "".
func mostlyLate(runs []namedRun) string {
	late := lists.Filter(runs, func(r namedRun) bool { return 2*r.Commands.Late > r.Commands.Acknowledged })
	switch {
	case len(late) == 0:
		return ""
	case len(runs) == 1:
		return "Most commands were answered " + afterTimeout(&late[0].file.config) + "."
	}
	return "With " + someOf(late, runs) + ", most commands were answered after their timeout."
}

// arrivals describes the load of an open loop.
func arrivals(c *config.Config) string {
	perSecond := doc.Number(c.Rate) + "/s"
	switch {
	case c.RateTrace != nil:
		return "a recorded load with a mean of " + perSecond
	case len(c.Phases) > 0:
		return "phases with a mean of " + perSecond
	case c.Arrival == workload.ArrivalConstant:
		return "evenly spaced at " + perSecond
	}
	return "random arrivals at about " + perSecond
}

// responseTimes gives the median and the p99 of the response time, or says that the run has too few commands for them.
func responseTimes(r *result.Run) string {
	const start = "Response time was"
	text := medianAndTail(r, "response", start)
	if l := &r.Latency.Response; text != "" && l.P99 == nil {
		return wording.Sentences(text, "A p99 needs 1,000 commands.")
	}
	return text
}
