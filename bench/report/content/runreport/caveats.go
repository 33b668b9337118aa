package runreport

import (
	"slices"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// caveats returns the section with everything that could change the answer. A page shows it at the top.
func caveats(files []RunFile, runs []namedRun) doc.Section {
	configs := lists.Map(files, func(f RunFile) config.Config { return f.config })
	return section("", slices.Concat(
		followed(files), differences(files), machineDifferences(files), definitionDifferences(files),
		wording.LinkModel(configs...), instantDetour(runs), emptySnapshots(runs), models(runs), understatedDowntime(runs),
		wording.LabeledLines("Note", doc.Plain, notes(runs)), warnings(runs, isImportant),
	))
}

// models returns the limits of the models that the runs rest on.
func models(runs []namedRun) (facts doc.Facts) {
	for _, r := range runs {
		if own := syncModel(&r.file.config, r.Run); len(own) > len(facts) {
			facts = own
		}
	}
	valid := lists.Filter(runs, namedRun.valid)
	configs := lists.Map(valid, func(r namedRun) config.Config { return r.file.config })
	limits := lists.Map(valid, func(r namedRun) *result.Bottleneck { return r.Limit })
	if len(runs) > 1 && finding.RestsOnSeparateLinks(configs, limits) {
		facts = append(facts, wording.Warning("Model", wording.SeparateLinks))
	}
	return facts
}

// syncModel states what --like has set, and the limits of the models of the disks and the clients.
func syncModel(c *config.Config, r *result.Run) doc.Facts {
	var limits []string
	if finding.HidLeadersDisk(c, r) {
		limits = append(limits, wording.HiddenDisk)
	}
	if finding.SharesEntries(*c) {
		limits = append(limits, wording.SharedEntries)
	} else if finding.FilledEntries(c, r) {
		limits = append(limits, wording.QueuedEntries)
	} else if finding.SharedSyncs(c, r) {
		limits = append(limits, wording.SimultaneousClients)
	}
	if finding.HasInstantReads(r) {
		limits = append(limits, wording.LocalClients)
	}
	if c.SyncDistribution != nil && r.Covers(result.AspectStorage) {
		limits = append(limits, wording.DrawnSyncs)
		if finding.SpreadDecides(*c) {
			limits = append(limits, wording.SpreadSyncs+" The simulated mean is "+doc.Duration(c.SyncLatency)+".")
		}
	}
	return slices.Concat(wording.Like(c), wording.LabeledLines("Model", doc.Plain, limits))
}

// understatedDowntime warns if the outage limit or the load hid a part of an outage in some run.
func understatedDowntime(runs []namedRun) doc.Facts {
	var longest int64
	for _, r := range runs {
		if r.Downtime != nil {
			longest = max(longest, r.Downtime.LongestUncounted)
		}
	}
	loadHidOutage := slices.ContainsFunc(runs, func(r namedRun) bool { return finding.LoadHidOutage(r.Run) })
	return doc.Doubt.Labeled("Downtime", wording.Understated("The downtime", longest, loadHidOutage))
}

// useCompare follows every table of runs that a reader might take for a comparison.
const useCompare = "To test whether a difference is more than chance, use consbench compare."

// notes returns the sentences that keep a reader from misreading the figures of the runs.
func notes(runs []namedRun) (texts []string) {
	add := func(applies bool, text string) {
		if applies && text != "" {
			texts = append(texts, text)
		}
	}
	valid := lists.Filter(runs, namedRun.valid)
	isThrifty := func(r namedRun) bool { return finding.ThriftyMatters(&r.file.config, r.Protocol) }
	isIgnored := func(r namedRun) bool { return !r.valid() || r.Interrupted }
	add(slices.ContainsFunc(runs, namedRun.understatesDelays),
		"Closed-loop clients send nothing while they wait, so the percentiles understate the effect of an outage. Use --rate to keep sending.")
	add(isRepeated(runs) && slices.ContainsFunc(runs, isIgnored),
		"A median ignores invalid and interrupted runs, unless there are no others.")
	add(!isRepeated(runs) && haveDifferentWinners(valid),
		"Different regions won the elections. The winner depends on the seed, and the leader's region affects latency "+
			"and throughput. These runs can therefore differ by chance.")
	add(slices.ContainsFunc(valid, isThrifty), wording.NotThrifty)
	add(true, wording.ClassicPaxos(lists.Map(runs, namedRun.protocol)))
	add(len(groupByFamily(valid)) > 1, useCompare)
	return texts
}

// understatesDelays reports whether a fault or an operation may have kept the clients of a closed loop from sending.
func (r namedRun) understatesDelays() bool {
	wasDelayed := r.has(result.FindingOutage) || r.has(result.FindingDegraded) || len(r.Operations) > 0 || partialOutages(r.Run)
	return wasDelayed && r.file.config.Rate == 0
}
