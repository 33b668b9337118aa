package wording

import (
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/support/lists"
)

// HiddenDisk is the note of every report in which the leader did not wait for its slow disk.
const HiddenDisk = "These replicas keep working while they sync, so a quorum can hide the leader's slow disk. " +
	"Servers with blocking syncs differ; simulate them with --like etcd or --blocking-sync."

// SimultaneousClients is the note of every report whose clients shared their syncs.
const SimultaneousClients = "These clients send at the same instant and so share one sync. " +
	"Independent clients would wait longer; add --think-time " + config.IndependentClients + "."

// QueuedEntries is the note of every report for which [finding.FilledEntries] holds.
const QueuedEntries = "Commands that arrived together, as they do from a busy link, shared an entry and its sync. The throughput " +
	"with --fsync always therefore grows with the load. To sync each command, use --batch 1."

// SharedEntries is the note of every report for which [finding.SharesEntries] holds.
const SharedEntries = "These clients send at the same instant and so share one entry and its sync, which hides the " +
	"cost of --fsync always. The verdict can change with independent clients; use --think-time " +
	config.IndependentClients + "."

// Like lists the settings that --like has supplied, and says what it leaves out. It is empty without that flag.
func Like(c *config.Config) doc.Facts {
	if c.Like == "" {
		return nil
	}
	flags := lists.Map(c.LikeFlags(), func(f config.Flag) string { return doc.Keep(f.String()) })
	return doc.Labeled("Like "+c.Like, doc.List(flags...), "the CPU time and the capacity of "+c.Like+" are not modelled")
}
