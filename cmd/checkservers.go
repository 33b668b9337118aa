//go:build !js

package cmd

import (
	"errors"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/smr"
)

// serverHeartbeat replaces liveHeartbeat for the servers of --start and --server, which sync to a real disk and restart slowly.
const serverHeartbeat = 50 * time.Millisecond

// checksServers reports whether the nodes are real servers, which need more time and CPUs than most programs.
func (k *checking) checksServers() bool { return k.start != "" || isDescribed(k.exec) }

// startSetting returns the flag --start of check.
func (k *checking) startSetting() config.Setting {
	return config.Setting{
		Name: "start", Group: "Real time", FlagOnly: true, Kind: "name:number", Example: "etcd:3", Var: &k.start,
		Help: "check this many local servers, using the program found on PATH. The defaults are then --heartbeat 50ms and one job per CPU",
	}
}

// serverPreVoteSetting returns the flag --pre-vote of check.
func serverPreVoteSetting() config.Setting {
	s := config.RunSettings.Find("pre-vote")
	return config.Setting{
		Name: s.Name, Group: "Real time", FlagOnly: true, Example: s.Example, Default: s.Default, Field: s.Field,
		Help: "let the servers of --start hold a pre-vote before an election",
	}
}

// chosenServers returns the protocol of --start as the only one to check.
func (k *checking) chosenServers() ([]smr.Protocol, error) {
	if k.start == "" {
		return nil, wrongFlag("start", "needs the name of a system, such as etcd:3")
	}
	run, err := config.NewInput(config.RunSettings).With("start", k.start).Config(k.protocols)
	if err != nil {
		return nil, err
	}
	p := config.Find(k.protocols, run.Protocols[0])
	reads, _ := p.Service.Consistency("")
	var errs flagErrors
	errs.addIf(!reads.Linearizable, "start", "this system has no linearizable reads to check; use run with --fault instead")
	errs.addIf(run.Nodes < 3, "start", "needs at least 3 servers, such as etcd:3")
	for _, name := range []string{"protocol", "exec", "upgrade-to", "maelstrom", "nodes", "network"} {
		errs.addIf(k.HasFlag(name), name, "cannot be combined with --start; remove one of the two")
	}
	return []smr.Protocol{*p}, errors.Join(errs...)
}
