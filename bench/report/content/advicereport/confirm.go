package advicereport

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/workload"
)

// confirmedSettings are the settings of a recommendation that also apply to real etcd servers.
var confirmedSettings = []string{
	"start", "election-timeout", "heartbeat", "pre-vote",
	"topology", "replica-regions", "client-regions", "leader", "delay", "jitter", "loss", "bandwidth", "packets",
	"rate", "arrival", "clients", "inflight", "size", "mix", "read-ratio", "read-mode", "key-distribution", "conflicts", "keys",
	"zipf-skew", "sync-latency", "duration", "fault", "probe-interval",
}

// usedPreVote reports whether runs had pre-vote. It assumes the default for an older result that lacks their
// configuration.
func usedPreVote(runs *result.AdvisedRun) bool {
	cfg := runs.Config.Value()
	return cfg.Nodes < 1 || cfg.PreVote
}

// The leader of a confirming run crashes after beforeCrash. The run then lasts for several election timeouts, which
// allows for a split vote.
const (
	beforeCrash        = 15 * time.Second
	timeoutsAfterCrash = 3
)

// rareProbes is the probe interval on a slow disk. Probes are writes, and clients would wait for their syncs.
const rareProbes = time.Second

// confirmation returns the command that tests a recommendation on local etcd servers, and what it should measure. It
// returns nothing for an older result that lacks the configuration of the runs.
func (t *report) confirmation(option *finding.Option, timers *result.AdvisedTimers) doc.Facts {
	cfg := option.Usual.Config.Value()
	if cfg.Nodes < 1 || cfg.Nodes > config.MaxServers {
		return nil
	}
	var differences []string
	if cfg.ReadMode == smr.ReadLease || cfg.Operations().HasReads() && !cfg.ReadMode.OutsideLog() {
		differences = append(differences, fmt.Sprintf("etcd has no %s reads", cmp.Or(cfg.ReadMode, smr.ReadLog)))
		cfg.ReadMode = smr.ReadIndex
	}
	if cfg.Loss > 0 && cfg.Packets == "" {
		differences = append(differences, "its TCP connections lose nothing")
		cfg.Loss = 0
	}
	if cfg.DiskBandwidth > 0 {
		differences = append(differences, "it has no --disk-bandwidth")
	}
	if cfg.ClientDelay != nil {
		differences = append(differences, "it has no --client-delay")
	}
	var delaying []string // The prediction for etcd does not have these flags either.
	if cfg.BatchWait > 0 {
		delaying = append(delaying, "--batch-wait")
	}
	if cfg.Pipeline > 0 {
		delaying = append(delaying, "--pipeline")
	}
	if delaying != nil {
		differences = append(differences, "it has no "+strings.Join(delaying, " or "))
	}
	cfg.Like = "" // The command must name the settings that it has supplied.
	if cfg.SyncLatency > 0 {
		cfg.ProbeInterval = rareProbes
	}
	if cfg.Conflicts != nil && !cfg.KeyValue() { // They matter only to the protocols without a leader.
		cfg.Conflicts, cfg.Keys = nil, 0
	}
	cfg.Start, cfg.System, cfg.Network = fmt.Sprintf("etcd:%d", cfg.Nodes), "etcd", config.NetworkTCP
	cfg.Heartbeat = time.Duration(timers.Heartbeat)
	cfg.ElectionMin, cfg.ElectionMax = time.Duration(timers.ElectionMin), time.Duration(timers.ElectionMax)
	cfg.Duration = beforeCrash + timeoutsAfterCrash*cfg.ElectionMax
	cfg.Faults = []string{"crash leader at " + workload.FormatDuration(beforeCrash)}
	command := []string{"consbench-peers", "run"}
	for _, flag := range config.RerunFlags(cfg) {
		if slices.Contains(confirmedSettings, flag.Setting.Name) {
			command = append(command, flag.String())
		}
	}
	out := doc.Facts{{Label: "Confirm", Items: command, Command: true}}
	if differences != nil {
		out = append(out, doc.Fact{Items: []string{"That run differs, because " + doc.And(differences) + "."}})
	}
	predicted := t.prediction(option.Usual, option.Crash)
	if t.Etcd != nil {
		model := "unlike the table, this models etcd's syncs and reads (--like etcd)"
		if delaying != nil {
			model += ", without " + strings.Join(delaying, " or ")
		}
		predicted = append(t.prediction(&t.Etcd.Usual, &t.Etcd.Crash), model)
	}
	out.Add("Predicted", predicted...)
	return out
}

// prediction returns the simulated figures that a confirming run measures too.
func (t *report) prediction(faultFree, crash *result.AdvisedRun) (items []string) {
	var usual []string
	for _, percentile := range []string{"p50", "p99"} {
		if s, known := faultFree.Values["response."+percentile]; known {
			usual = append(usual, percentile+" "+doc.Bound(doc.Duration(s.Average().Value), s.Average().AtLeast))
		}
	}
	if faultFree.Overloaded {
		items = append(items, "the servers do not keep up with this load")
	} else if usual != nil {
		items = append(items, doc.And(usual)+" before the crash")
	}
	if crash == nil {
		return items
	}
	if s, known := crash.Values[t.f.Outage]; known {
		outage := "an outage"
		if t.f.Outage == "write.unavailable" {
			outage = "a write outage"
		}
		items = append(items, fmt.Sprintf("%s of %s to %s in %s",
			outage, doc.Duration(s.Low), doc.Bound(doc.Duration(s.High), s.HighAtLeast), doc.Plural(s.Count, "seed")))
	}
	return items
}
