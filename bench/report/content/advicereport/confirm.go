package advicereport

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// confirmedSettings are the settings of a recommendation that also apply to real etcd servers.
var confirmedSettings = []string{
	"start", "election-timeout", "heartbeat", "pre-vote",
	"topology", "replica-regions", "client-regions", "leader", "delay", "jitter", "bandwidth",
	"rate", "arrival", "clients", "inflight", "size", "mix", "read-ratio", "read-mode", "key-distribution", "conflicts", "keys",
}

// usedPreVote reports whether runs had pre-vote. It assumes the default for an older result that lacks their
// configuration.
func usedPreVote(runs *result.AdvisedRun) bool {
	cfg, err := config.Read(runs.Config)
	return err != nil || cfg.Nodes < 1 || cfg.PreVote
}

// confirmation returns the command that repeats the runs of a recommendation on local etcd servers. It returns
// nothing for an older result that lacks their configuration.
func confirmation(runs *result.AdvisedRun, timers *result.AdvisedTimers) doc.Facts {
	cfg, err := config.Read(runs.Config)
	if err != nil || cfg.Nodes < 1 || cfg.Nodes > config.MaxServers {
		return nil
	}
	var differences []string
	if cfg.ReadMode == smr.ReadLease || cfg.KeyValue() && !cfg.ReadMode.OutsideLog() {
		differences = append(differences, fmt.Sprintf("etcd has no %s reads", cmp.Or(cfg.ReadMode, smr.ReadLog)))
		cfg.ReadMode = smr.ReadIndex
	}
	if cfg.Loss > 0 {
		differences = append(differences, "its TCP connections lose nothing")
	}
	if cfg.Conflicts != nil && !cfg.KeyValue() { // They matter only to the protocols without a leader.
		cfg.Conflicts, cfg.Keys = nil, 0
	}
	cfg.Start, cfg.System, cfg.Network = fmt.Sprintf("etcd:%d", cfg.Nodes), "etcd", config.NetworkTCP
	cfg.Heartbeat = time.Duration(timers.Heartbeat)
	cfg.ElectionMin, cfg.ElectionMax = time.Duration(timers.ElectionMin), time.Duration(timers.ElectionMax)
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
	return out
}
