package wording

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/consbench/consbench/bench/capability"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/workload"
)

// Headline lists the conditions of a run, most important first.
func Headline(c *config.Config, r *result.Run) (parts []Condition) {
	c = new(c.Without(r.SkippedSettings))
	add := func(t Topic, text string) { parts = append(parts, Condition{Topic: t, Text: text, Short: text}) }
	shorten := func(short string) { parts[len(parts)-1].Short = short }
	add(AboutProtocol, c.NameOf(r.Protocol))
	if c.Layout().Changes {
		add(aboutOther, doc.Plural(r.Nodes, "node")+" at first")
	} else if n := len(r.NonVoters); n > 0 {
		add(aboutOther, doc.Plural(r.Nodes, "voter")+" and "+doc.Plural(n, "non-voter"))
	} else if c.ProgramHas(capability.Drills) && r.Nodes == 1 {
		add(aboutOther, "one address")
	} else {
		add(aboutOther, doc.Plural(r.Nodes, "node")+AndWitnesses(r))
	}
	if c.Groups > 1 {
		add(aboutOther, groupsOf(c, r))
	}
	network := networkName(r.Network)
	isDescribed := c.IsDescribed() && r.Protocol == smr.ExecName
	if c.ProgramHas(capability.Drills) {
		network = "running cluster"
	} else if isDescribed { // They connect over TCP in any case.
		network = "real servers"
	}
	if c.Processes {
		network += " processes"
	}
	kind := network
	if c.Topology != "" {
		network += " " + c.Topology
		if c.Jitter > 0 {
			network += " ±" + doc.Short(c.Jitter)
		}
	} else if c.Delay > 0 {
		network += " with " + doc.PlusMinus(int64(c.Delay), int64(c.Jitter)) + " delay"
	} else if r.Network == config.NetworkSim {
		network += " without delay"
	}
	parts = append(parts, Condition{Topic: AboutNetwork, Text: network, Short: network, kind: kind})
	if r.Network == config.NetworkSim {
		shorten(cmp.Or(c.Topology, doc.Short(c.Delay)+" delay"))
		if c.Topology == "" && c.Delay > 0 && c.ClientDelay == nil { // Readers expect a delay to include the clients.
			add(aboutOther, "no client delay")
			shorten("")
		}
		add(aboutOther, costOf(c))
		if c.Cost == "" {
			shorten("no CPU cost")
		}
	}
	lost := "message"
	if c.Packets != "" {
		lost = "packet"
		add(aboutOther, "packets with TCP "+c.Packets)
	}
	if c.Loss > 0 {
		add(aboutOther, strconv.FormatFloat(c.Loss*100, 'f', -1, 32)+"% "+lost+" loss")
	}
	if c.Bandwidth > 0 {
		add(aboutOther, workload.Bandwidth(c.Bandwidth).String()+" links")
	}
	if c.Storage != "" && r.Covers(result.AspectStorage) && !isDescribed {
		storage := c.Storage + " storage"
		if c.Fsync != "" {
			storage += " fsync " + c.Fsync
		}
		if !c.Durable() {
			storage += " NOT DURABLE"
		}
		if c.SyncLatency > 0 {
			storage += " sync " + Syncs(c.Syncs())
		}
		add(aboutOther, storage)
		inMemory := "log in memory"
		if c.SyncLatency > 0 {
			inMemory = "simulated disk"
		}
		shorten(strings.Replace(storage, "memory storage", inMemory, 1))
	}
	if n := len(c.Phases); n > 0 {
		add(AboutLoad, "open loop in "+doc.Plural(n, "phase")+" "+c.Arrival)
	} else if c.RateTrace != nil {
		_, peak := c.RateTrace.Rates(0, c.Duration)
		arrival := c.Arrival
		if arrival == workload.ArrivalRecorded {
			arrival = "with exact counts"
		}
		add(AboutLoad, "recorded load mean "+doc.Number(c.Rate)+"/s peak "+doc.Number(peak)+"/s "+arrival)
		for _, text := range traceSource(c) {
			add(AboutTrace, text)
		}
	} else if c.Rate > 0 {
		add(AboutLoad, "open loop "+doc.Number(c.Rate)+"/s "+c.Arrival)
		if c.Arrival == workload.ArrivalPoisson {
			shorten("open loop " + doc.Number(c.Rate) + "/s")
		}
	} else if c.Clients > 0 {
		loop := "closed loop " + doc.Plural(c.Clients, "client")
		if c.Saturate {
			loop = "closed loop max clients"
		} else if len(c.ClientsByProtocol) > 0 {
			loop = "closed loop clients " + config.RunSettings.Find("clients").Value(c).String()
		}
		if c.Inflight > 1 {
			loop += " x " + strconv.Itoa(c.Inflight)
		}
		if c.ThinkMax > 0 {
			loop += " pausing " + config.RunSettings.Find("think-time").Value(c).String()
		}
		add(AboutLoad, loop)
	}
	if n := len(c.Propose); n > 0 {
		add(aboutOther, doc.Plural(n, "manual proposal"))
	}
	add(aboutOther, c.SizeText()+" payload")
	if c.SizeText() == new(config.Defaults()).SizeText() {
		shorten("")
	}
	if c.Conflicts != nil {
		add(aboutOther, doc.Plural(c.Keys, "key"))
		add(aboutOther, config.RunSettings.Find("conflicts").Value(c).String()+" conflicts")
	} else if c.AllowLostWrites {
		add(aboutOther, "a new key for each write")
	} else if c.Keys > 0 {
		add(aboutOther, doc.Plural(c.Keys, strings.TrimSpace(string(c.Operations().Keys)+" key")))
	}
	for _, text := range KeyValueConditions(c) {
		add(aboutOther, text)
	}
	if reads := r.Latency.Read; reads != nil && !c.KeyValue() && r.Latency.Response.Count > 0 { // the default load of programs
		add(aboutOther, fmt.Sprintf("%.0f%% reads", 100*float64(reads.Count)/float64(r.Latency.Response.Count)))
	}
	if c.Read != "" {
		add(aboutOther, c.Read+" reads")
	}
	for _, text := range otherSettings(c) {
		add(aboutOther, text)
	}
	add(AboutSeed, "seed "+strconv.FormatUint(r.Seed, 10))
	shorten("")
	return parts
}

// AndWitnesses returns the words that follow the number of nodes if a run also had witnesses, and otherwise "".
func AndWitnesses(r *result.Run) string {
	switch n := len(r.Witnesses); n {
	case 0:
		return ""
	case 1:
		return " and a witness"
	default:
		return fmt.Sprintf(" and %d witnesses", n)
	}
}

// SharedConditions returns the conditions that all the headlines have. If only their delays differ, it still names
// their network.
func SharedConditions(headlines [][]Condition) (shared []Condition) {
	if len(headlines) == 0 {
		return nil
	}
	for _, c := range headlines[0] {
		lacksIt := func(other []Condition) bool { return !slices.Contains(other, c) }
		lacksItsKind := func(other []Condition) bool {
			return !slices.ContainsFunc(other, func(o Condition) bool { return o.kind == c.kind })
		}
		if !slices.ContainsFunc(headlines, lacksIt) {
			shared = append(shared, c)
		} else if c.Topic == AboutNetwork && !slices.ContainsFunc(headlines, lacksItsKind) {
			shared = slices.Insert(shared, 0, Condition{Topic: AboutNetwork, Text: c.kind, Short: c.kind})
		}
	}
	return shared
}

func networkName(network string) string {
	if network == config.NetworkSim {
		return "simulated"
	}
	return network
}

// Condition is one item of a headline, such as "3 nodes".
type Condition struct {
	Topic Topic
	Text  string
	Short string // replaces Text in a default report; it is empty for a default that rarely matters

	kind string // names a network without its delay, such as "real servers"
}

// Topic identifies the conditions that some reports omit or replace.
type Topic uint8

// Topics.
const (
	aboutOther Topic = iota
	AboutProtocol
	AboutNetwork
	AboutLoad
	AboutTrace // how a recorded load was read
	AboutSeed
)

// Texts returns the text of every condition whose topic is not omitted.
func Texts(conditions []Condition, omit ...Topic) (out []string) {
	for _, c := range conditions {
		if !slices.Contains(omit, c.Topic) {
			out = append(out, c.Text)
		}
	}
	return out
}

// ShortTexts returns the conditions as a default report gives them.
func ShortTexts(conditions []Condition) []string {
	texts := lists.Map(conditions, func(c Condition) string { return c.Short })
	return slices.DeleteFunc(texts, func(text string) bool { return text == "" })
}

// costOf names the cost model of a simulated run.
func costOf(c *config.Config) string {
	switch {
	case c.Cost == "":
		return "CPU time not modeled"
	case c.Cores > 0:
		return "CPU model " + c.Cost + " on " + doc.Plural(c.Cores, "core")
	}
	return "CPU model " + c.Cost
}

// KeyValueConditions describes the key-value workload of c for a headline. It returns nil if there
// is none.
func KeyValueConditions(c *config.Config) (parts []string) {
	if !c.KeyValue() {
		return nil
	}
	mix := c.Operations()
	if c.Mix != "" {
		parts = append(parts, c.Mix)
	}
	parts = append(parts, config.RunSettings.Find("read-ratio").Value(c).String()+" reads")
	if mix.Writes == workload.ReadModifyWrite && mix.HasWrites() {
		parts[len(parts)-1] += " and otherwise read-modify-writes"
	}
	if c.ReadMode != "" || mix.HasReads() && !c.Elsewhere() {
		parts = append(parts, "read mode "+string(cmp.Or(c.ReadMode, smr.ReadLog)))
	}
	if c.ReadMode == smr.ReadLease && !c.Elsewhere() {
		parts = append(parts, "clock drift up to "+config.RunSettings.Find("max-clock-drift").Value(c).String())
	}
	return parts
}
