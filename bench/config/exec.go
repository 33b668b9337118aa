package config

import (
	"errors"
	"slices"
	"strconv"

	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/workload"
)

// execSetting names a program that speaks the protocol of docs/node-protocol.md.
var execSetting = Setting{
	Name: "exec", Group: "Cluster", FlagOnly: true,
	Help: "shell command that starts one node of your own implementation, in any language (see docs/exec.md). It runs as the protocol 'exec', in addition to any in --protocol. The defaults are then --network inproc --keys 100 --size 8B",
	Kind: "command", Example: "./my-node", DefaultHelp: "-",
	Field: func(c *Config) any { return &c.Exec },
}

// maelstromSetting selects the variant of that protocol for nodes that rely on the details of Maelstrom.
var maelstromSetting = Setting{
	Name: "maelstrom", Group: "Cluster", FlagOnly: true, Example: "true",
	Help:  "with --exec, use Maelstrom's exact message format: nodes are named from n0, each message has an id, and init offers no extensions",
	Field: func(c *Config) any { return &c.Maelstrom },
}

// ErrNoProgram reports that the protocol "exec" was requested without a command to start.
var ErrNoProgram = errors.New("exec needs --exec COMMAND on the command line; consbench never starts a program that only a file names")

// execSize is the size in bytes of a value in the node protocol, which is an integer.
const execSize = 8

// Protocol returns the protocol in known that a run of c uses for name, or nil if there is none.
// [Config.Exec] only selects among the commands in known, so a stored configuration cannot start a
// program by itself.
func (c *Config) Protocol(known []smr.Protocol, name string) *smr.Protocol {
	return lists.Find(known, func(p smr.Protocol) bool { return p.Name == name && (p.Command == "" || p.Command == c.Exec) })
}

// RunsProgram reports whether one of the protocols of the run is the program that --exec names.
func (c *Config) RunsProgram() bool {
	return c.Exec != "" && slices.Contains(c.Protocols, smr.ExecName)
}

// shareExecDefaults gives the defaults that come with --exec to all variants of an experiment if one
// of them runs a program. stored is as in [ShareWorkload].
func shareExecDefaults(variants []*Input, stored *Config) {
	configs := resolved(variants)
	program := stored
	if i := slices.IndexFunc(configs, func(c Config) bool { return c.RunsProgram() }); i >= 0 {
		program = &configs[i]
	}
	if program == nil || !program.RunsProgram() {
		return
	}
	network := program.Network
	if stored != nil {
		network = stored.Network
	}
	for i, in := range variants {
		in.share("network", network)
		in.share("size", workload.Size(execSize).String())
		if configs[i].Keys == 0 {
			in.share("keys", strconv.Itoa(checkedKeys))
		}
	}
}

// validateExec rejects the settings that a program would ignore. The backend rejects those that
// depend on the extensions of the node.
func (c *Config) validateExec(v *validation) {
	v.refuse(c.Maelstrom && c.Exec == "", "maelstrom", "needs --exec to name the program")
	if !c.RunsProgram() {
		return
	}
	const remove = "; remove this setting"
	alone, usual := len(c.Protocols) == 1, cachedDefaults()
	for _, s := range []struct {
		set       bool
		flag, why string
	}{
		{c.Elsewhere(), "system", "an external cluster needs another network; run the two separately"},
		{len(c.Cluster) > 0, "cluster", "the nodes run on this machine" + remove},
		{len(c.Generators) > 0, "load", "the clients reach the nodes through pipes" + remove},
		{c.Network == NetworkTCP && len(c.Cluster) == 0 && !c.Elsewhere(), "network", "messages travel through pipes, not TCP; use inproc for real time or sim for simulation"},
		{c.Processes && len(c.Cluster) == 0, "processes", "each node is a process already" + remove},
		{c.Maelstrom && c.Network == NetworkSim, "maelstrom", "simulation needs an extension that Maelstrom's init does not offer; use --network inproc"},
		{c.Keys == 0, "keys", "every operation needs a key; use at least 1"},
		{c.Size != execSize, "size", "values are integers; use --size 8B"},
		{c.Payload == PayloadName, "payload", "values are integers" + remove},
		{len(c.Propose) > 0, "propose", "clients send only operations on keys" + remove},
		{c.Cost != "", "cost", "the work of the nodes cannot be modelled; use --cost none"},
		{c.Cores != 0, "cores", "the work of the nodes cannot be modelled" + remove},
		{c.ApplyLatency > 0, "apply-latency", "the nodes have their own state machine" + remove},
		{c.VerifyAll, "verify-all", "the nodes do not expose their log entries" + remove},
		{c.Fsync != "", "fsync", "the nodes decide when to sync" + remove},
		{c.Keep, "keep", "the data directories are always deleted" + remove},
		{c.ReadMode != "", "read-mode", "the nodes decide how to serve reads; use --read-ratio or --mix instead"},
		{c.Q1 != 0, "q1", "the nodes choose their quorums" + remove},
		{c.Q2 != 0, "q2", "the nodes choose their quorums" + remove},
		{alone && c.Window != usual.Window, "window", "the nodes have their own flow control" + remove},
		{alone && c.Retain != usual.Retain, "retain", "the nodes decide how much log to keep" + remove},
	} {
		v.refuse(s.set, s.flag, "with --exec, %s", s.why)
	}
}

// unfitForProgram maps each fault verb that cannot be injected into a program to the reason.
func (c *Config) unfitForProgram() map[fault.Verb]string {
	out := map[fault.Verb]string{fault.CPUSlow: "with --exec, the CPU of a node cannot be slowed; use a pause instead"}
	for _, v := range fault.Disk {
		out[v] = "with --exec, the nodes write their own files, so disk faults cannot be injected; use a pause or --sync-latency instead"
	}
	if c.Network != NetworkSim {
		for _, v := range []fault.Verb{fault.ClockDrift, fault.ClockJump} {
			out[v] = "with --exec, the nodes of a live run read the real clock; add --network sim"
		}
	}
	return out
}
