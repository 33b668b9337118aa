package wording

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/support/lists"
)

// NotThrifty is the note of every report for which [finding.ThriftyMatters] holds.
const NotThrifty = "With 3 replicas, a conflict can cost our EPaxos a second round trip. The paper's thrifty variant always commits in one."

// SeparateLinks is the note of every report for which [finding.RestsOnSeparateLinks] holds.
const SeparateLinks = "--bandwidth gives each pair of nodes its own link, so sending to more peers costs nothing. " +
	"A server has one network interface for all of them, which can change the result; use --interface."

// EmptySnapshot is the note of every report for which [finding.HadEmptySnapshot] holds.
const EmptySnapshot = "A replica caught up by a snapshot without values, which shortens its catch-up and the time at risk. " +
	"To store values, add --read-ratio or --mix."

// LocalClients is the note of every report for which [finding.HasInstantReads] holds.
const LocalClients = "The clients are on the replicas' machines, so a local read takes no time. " +
	"Remote clients gain much less from such reads; add --client-delay 1ms."

// addCPUTime is the advice for a simulation that lacks CPU time.
var (
	waysToSpendCPUTime = doc.Keep("--network tcp") + " or " + doc.Keep("--cost epyc") + " (a simulated AMD EPYC CPU)"
	addCPUTime         = "Add " + doc.Keep("--network tcp") + " or " + doc.Keep("--cost epyc") + "."
)

// ClassicPaxos returns a sentence if a reader might take paxos for the counterpart of raft, and otherwise "".
func ClassicPaxos(protocols []string) string {
	if !slices.Contains(protocols, "paxos") || !slices.Contains(protocols, "raft") || slices.Contains(protocols, "multipaxos") {
		return ""
	}
	return "paxos is classic Paxos, which needs two round trips for each entry; Raft's counterpart is multipaxos."
}

// caveats has the text of each kind of caveat. [CaveatText] replaces the words in braces.
var caveats = map[finding.CaveatKind]string{
	finding.NoCommonSeed:         "No valid run of {sides} pairs with one of {base}. Simulated runs are paired by their seeds.",
	finding.IndependentSyncs:     "Simulated logs do not compete for a disk, so separate logs can be far slower than shown. Use --network tcp --storage disk.",
	finding.DrawnSyncs:           DrawnSyncs,
	finding.SpreadSyncs:          SpreadSyncs,
	finding.HiddenDisk:           HiddenDisk,
	finding.SimultaneousClients:  SimultaneousClients,
	finding.SharedEntries:        SharedEntries,
	finding.QueuedEntries:        QueuedEntries,
	finding.DefaultPause:         "Only the clients of {sides} have the default pause between commands. For equal loads, repeat those runs with --think-time 0s.",
	finding.FreeWork:             "CPU time is not simulated here, so the cost of more messages or entries is missing. " + addCPUTime,
	finding.FreeGroupWork:        "CPU time is not simulated for groups, so the cost of more messages and the gain from more CPUs are missing. Use --network tcp.",
	finding.FreeBandwidth:        "Bandwidth is unlimited here, so the cost of sending more bytes is missing. Set --bandwidth.",
	finding.SeparateLinks:        SeparateLinks,
	finding.MessageLoss:          "Whole messages are lost here. Packet loss can cost TCP far more; use --network sim, or --packets cubic with real TCP.",
	finding.OnlyCubic:            "This models Linux's default TCP, CUBIC. BBR suffers much less from random loss; measure it with run --network tcp --packets bbr.",
	finding.InstantDetour:        "In {sides}, clients " + InstantDetour,
	finding.ConnectedClients:     "Only nodes are cut off here, and their clients still reach all regions. To cut off the clients too, name a region, as in --fault 'isolate region NAME at 5s'.",
	finding.InstantRestarts:      "A simulated shutdown and start take no time here. To keep a node down, add a duration, as in --fault 'restart all in turn at 2s for 3s'.",
	finding.HiddenByLightLoad:    "This load is too light to show the effect of --{setting}, because it stays below the capacity of every side. Use a higher --rate, or --clients max.",
	finding.LiveOnlySetting:      "--gogc and --verify-all do not affect simulated time. Use --network tcp to see what they cost.",
	finding.NoPauses:             "Real machines pause, so a short election timeout causes needless elections that are missing here. See consbench advise.",
	finding.NoFailover:           "The timers differ, but no failover ran, so their effect on outages is missing. Add --fault 'crash leader at 1s'.",
	finding.Disturbed:            "Other programs kept the CPUs busy during {n} of {all} runs.",
	finding.NotInterleaved:       "The runs of {sides} were not interleaved with the others, so changes in the machine's speed may look like differences.",
	finding.StaleReads:           "The reads of {sides} are not linearizable.",
	finding.NoConflicts:          "No commands conflict (share a key), which is the best case for {sides}; try --conflicts 2%.",
	finding.EmptySnapshots:       EmptySnapshot,
	finding.LocalClients:         LocalClients,
	finding.NotThrifty:           NotThrifty,
	finding.Pipes:                "Only the messages of {sides} pass through pipes as JSON, so throughput, CPU time and bytes are not ranked. Neither are differences in response time that this could explain. Live runs show round trips only with --topology, or --delay 5ms or more.",
	finding.OwnTimers:            "The nodes of {sides} use their own timeouts, which affect failover times and message counts.",
	finding.UnlabelledHeartbeats: "No message of {sides} was labelled as a heartbeat, so messages/commit includes any heartbeats.",
	finding.ClosedLoop:           "In a closed loop, faster regions send more of the commands, and clients send in step. Use --rate to compare at equal load.",
	finding.UnfinishedFailovers:  "In {n} of {all} failovers of {sides}, no new leader acknowledged a command.",
	finding.LowerBounds:          "Some values of {sides} were not observed to their end. A lower bound (>) can be worse, but never better or the same.",
	finding.FewSeeds:             fmt.Sprintf("A verdict needs %d seeds: see --pairs, or --repeat of run.", stat.MinPairs),
	finding.FewPairs:             "A verdict needs about {rounded} pairs or more; raise --pairs of compare, or --repeat of run.",
	finding.FewSamples:           "Percentiles with few samples need a longer --duration.",
	finding.FewFailovers:         "The p90 of the outages needs 100 failovers; raise --pairs of compare, or --repeat of run.",
	finding.Rejudged:             "The saved runs were judged again, by the rules of this version.",
	finding.SpreadClients:        "The sides do not route alike. Only the clients of {sides} also use followers, which forward their writes to the leader.",
	finding.LeaderClients:        "The sides do not route alike. The clients of {sides} use the leader instead of the nearest replica.",
	finding.ElectedLeader:        "The leader of {sides} cannot be placed, so its region varies between runs and sides. Latencies can therefore differ by chance.",
	finding.OwnLoads:             "The numbers of clients differ, so response times, costs and small differences in throughput are not ranked. Use --rate to compare at equal load.",
}

// InstantDetour continues a sentence about the clients of --forward auto.
const InstantDetour = "that are cut off from the leader notice it at once, and try the followers. Real clients first wait for a timeout."

// LinkModel says what the links of the configurations leave out. It is empty if they need no caveat.
func LinkModel(configs ...config.Config) doc.Facts {
	texts := lists.Map(finding.LinkCaveats(configs...), func(c finding.Caveat) string { return caveats[c.Kind] })
	return LabeledLines("Model", doc.Doubt, texts)
}

// CaveatText returns the sentences for a caveat of f.
func CaveatText(f *finding.Comparison, c finding.Caveat) string {
	text, known := caveats[c.Kind]
	if !known {
		panic(fmt.Sprint("content: no text for the caveat ", c.Kind))
	}
	sides := doc.And(lists.Map(c.Sides, func(side int) string { return f.Sides[side].Name }))
	return strings.NewReplacer("{sides}", sides, "{setting}", c.Setting, "{base}", f.Sides[0].Name,
		"{n}", strconv.Itoa(c.N), "{rounded}", strconv.Itoa(stat.TwoDigits(c.N)), "{all}", strconv.Itoa(c.Of)).Replace(text)
}

// CaveatNotes returns the notes for the caveats that [Limits] does not state, followed by further notes.
func CaveatNotes(f *finding.Comparison, further ...string) doc.Facts {
	var notes, minor []string
	for _, c := range f.Caveats {
		switch {
		case c.Kind.LimitsModel(), c.Kind.AboutRouting():
		case c.Kind == finding.FewFailovers, c.Kind == finding.StaleReads && f.GuaranteesDiffer:
			minor = append(minor, CaveatText(f, c))
		default:
			notes = append(notes, CaveatText(f, c))
		}
	}
	notes = append(notes, further...)
	return Remarks(append(notes, minor...)).VerboseFrom(len(notes))
}
