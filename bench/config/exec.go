package config

import (
	"errors"
	"slices"
	"strconv"

	"github.com/consbench/consbench/bench/capability"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/workload"
)

// execSetting names a program that speaks the protocol of docs/your-system/node-protocol.md.
var execSetting = Setting{
	Name: "exec", Group: "Cluster", FlagOnly: true,
	Help: "shell command that starts one node of your own implementation, in any language (see docs/your-system/programs.md). It runs as the protocol 'exec', in addition to any in --protocol. The defaults are then --network inproc --keys 100 --size 8B",
	Kind: "command", Example: "./my-node", DefaultHelp: "-",
	Field:  func(c *Config) any { return &c.Exec },
	Needs:  needsNothing,
	Except: except(onlySimulated, unswept("use consbench compare exec=./one exec=./other")),
}

// upgradeSetting names the next version of the program or of the described servers.
var upgradeSetting = Setting{
	Name: "upgrade-to", Group: "Cluster", FlagOnly: true,
	Help: "the new version that a node runs after the operation 'restart', with the same data and addresses: " +
		"a shell command with --exec, or a server config with --server",
	Kind: "command", Example: "./my-new-node", DefaultHelp: "-",
	Field: func(c *Config) any { return &c.UpgradeTo },
	Needs: needs(capability.Upgrades),
	Except: except(onlySimulated, unswept("use one run for each new version"),
		Exclusion{From: InElections | InGate, Reason: "it upgrades no node; use consbench run upgrade-in-turn"}),
}

// maelstromSetting selects the variant of that protocol for nodes that rely on the details of Maelstrom.
var maelstromSetting = Setting{
	Name: "maelstrom", Group: "Cluster", FlagOnly: true, Example: "true",
	Help:   "with --exec, use Maelstrom's exact message format: nodes are named from n0, each message has an id, and init offers no extensions",
	Field:  func(c *Config) any { return &c.Maelstrom },
	Needs:  needsNothing,
	Except: except(simpleTrials, onlySimulated, unswept("use --maelstrom to set it at every point")),
}

// ErrNoProgram reports that the protocol "exec" was requested without a command to start.
var ErrNoProgram = errors.New("exec needs --exec COMMAND on the command line, or --server FILE; consbench never starts a program that only a file names")

// noProgram returns the text of [ErrNoProgram] for a stored configuration.
func (c *Config) noProgram() string {
	if flag := ExecFlag(c.Exec); NeedsSecrets(flag) {
		return ErrNoProgram.Error() + "; this one has " + flag + ", so " + MaskNote
	}
	return ErrNoProgram.Error()
}

// execSize is the size in bytes of a value in the node protocol, which is an integer.
const execSize = 8

// maxExecSize is the size of the largest value of a program. A line of the node protocol has room for several.
const maxExecSize = 1 << 20

// NeedsSizedValues reports whether a program gets strings of --size bytes instead of integers.
func (c *Config) NeedsSizedValues() bool { return c.Size != execSize || c.Sizes != "" }

// execReadRatio is the default share of reads with --read-mode. The keys of a program are absent until clients write them.
const execReadRatio = 0.5

// Protocol returns the protocol in known that a run of c uses for name, or nil if there is none.
// [Config.Exec], [Config.UpgradeTo] and the addresses of described servers only select among those in known, so a
// stored configuration cannot start a program or contact a server by itself.
func (c *Config) Protocol(known []smr.Protocol, name string) *smr.Protocol {
	return lists.Find(known, func(p smr.Protocol) bool {
		hasCommands := p.Command == c.Exec && (c.UpgradeTo == "" || p.Upgrade == c.UpgradeTo)
		hasAddresses := slices.Equal(p.Endpoints, c.RunningEndpoints())
		return p.Name == name && (p.Command == "" || hasCommands && hasAddresses)
	})
}

// RestartsNodes reports whether the schedule has an orderly restart.
func (c *Config) RestartsNodes() bool {
	return slices.ContainsFunc(c.operations(), func(f fault.Fault) bool { return f.Verb.Restarts() })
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
		if configs[i].Packets != "" && network == NetworkInproc && !configs[i].RunsProgram() {
			in.share("network", NetworkTCP) // Other replicas send packets only over TCP, which a program refuses.
		}
		in.share("network", network)
		if program.IsDescribed() && !configs[i].IsRunning() { // Servers have other default timers, unless they keep their own.
			in.share("election-timeout", workload.FormatRange(program.ElectionMin, program.ElectionMax))
			in.share("heartbeat", workload.FormatDuration(program.Heartbeat))
		}
		in.share("size", workload.Size(execSize).String())
		if configs[i].Keys == 0 {
			in.share("keys", strconv.Itoa(checkedKeys))
		}
	}
}

// validateExec checks how --exec and --maelstrom combine with other settings. What depends on the extensions of a
// node is checked when the node has declared them.
func (c *Config) validateExec(v *validation) {
	v.refuse(c.Maelstrom && c.Exec == "", "maelstrom", "needs --exec to name the program")
	if !c.RunsProgram() {
		return
	}
	v.refuse(c.UpgradeTo != "" && !c.RestartsNodes(), "upgrade-to",
		"has no effect without a restart; run the scenario upgrade-in-turn, or add --fault 'restart all in turn at 2s'")
	flag := "--exec"
	if c.IsDescribed() {
		flag = "--server"
		v.refuse(c.Maelstrom, "maelstrom", "applies only to the nodes of --exec; remove it")
	}
	c.validateRunning(v)
	v.refuse(c.Elsewhere(), "system", "with %s, an external cluster needs another network; run the two separately", flag)
	v.refuse(c.SmallestSize() < execSize || c.Size > maxExecSize, "size",
		"%s is out of range for %s: use %v to %v", c.SizeText(), flag, workload.Size(execSize), workload.Size(maxExecSize))
	v.refuse(c.Maelstrom && c.NeedsSizedValues(), "size",
		"needs an extension that Maelstrom's init does not offer; use --size 8B or remove --maelstrom")
	v.refuse(c.Maelstrom && c.Network == NetworkSim, "maelstrom",
		"with --exec, simulation needs an extension that Maelstrom's init does not offer; use --network inproc")
}
