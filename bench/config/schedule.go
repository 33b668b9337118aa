package config

import (
	"errors"
	"runtime"
	"strings"

	"github.com/consbench/consbench/bench/capability"
	"github.com/consbench/consbench/bench/cost"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/topology"
)

// Schedule parses, plans and validates the faults and operations of the configuration; see
// [fault.Plan]. The error gives the reason for each one that is impossible. [Config.Validate] checks that the
// backend and the protocols support them.
func (c *Config) Schedule() ([]fault.Fault, error) {
	if c.Nodes > smr.MaxNodes {
		return nil, wrong("nodes", nodesOutOfRange, c.Nodes, smr.MaxNodes)
	}
	var all []fault.Fault
	for _, s := range c.Faults {
		faults, err := fault.Parse(s)
		if err != nil {
			return nil, err
		}
		all = append(all, faults...)
	}
	layout := c.plan(all, c.homes())
	if err := c.survives(all); err != nil {
		return nil, err
	}
	nodes := c.Nodes
	if len(c.Endpoints) > 0 && !c.IsRunning() && len(c.Protocols) == 1 { // the run checks again when the cluster has listed its members
		nodes = smr.MaxNodes
	}
	widest := *c
	mayHaveWitnesses := c.IsDescribed() && c.RunsProgram() && len(c.Protocols) == 1 && !layout.Changes
	if mayHaveWitnesses && c.Witnesses == 0 { // Whoever reads the description checks again.
		widest.Witnesses = max(smr.MaxNodes-c.Nodes, 0)
	}
	return all, widest.ValidateFaults(all, nodes)
}

// parsedFaults returns the faults and operations as they are written. [Config.Schedule] reports syntax errors.
func (c *Config) parsedFaults() []fault.Fault {
	if len(c.Faults) == 0 {
		return nil
	}
	faults, _ := fault.Parse(strings.Join(c.Faults, "; "))
	return faults
}

// ValidateFaults checks a schedule for a cluster with the given number of initial voters.
func (c *Config) ValidateFaults(all []fault.Fault, nodes int) error {
	limits := fault.Limits{
		Nodes: nodes, Witnesses: c.Witnesses, Period: smr.Time(c.Duration), UntilHealed: true, Regions: c.NodeRegions(),
		Verbs: fault.Verbs(), Refused: map[fault.Verb]string{}, ClientRegions: c.RegionsOfClients(),
	}
	for _, verb := range limits.Verbs {
		if text := c.missingFor(verb); text != "" {
			limits.Refused[verb] = text
		}
	}
	if m := c.homes(); m != nil {
		limits.Topology = m.Regions
	}
	return fault.Validate(all, limits)
}

// missingFor says what a fault needs besides its capability, such as another setting. It returns "" if that is nothing.
func (c *Config) missingFor(verb fault.Verb) string {
	const needsCommands = "an external cluster needs shell commands for this fault, such as "
	needs, external := verb.Needs(), len(c.Endpoints) > 0
	ofPrograms := c.Network != NetworkSim && (c.Exec != "" || c.Start != "")
	interceptsSyncs := ofPrograms && (verb.LosesPower() || needs == capability.SlowDisks)
	needsNodes := needs == capability.Crashes || needs == capability.Pauses || needs == capability.Isolation
	switch {
	case needsNodes && c.IsRunning() && c.servers() == 1:
		return "consbench cannot see the nodes behind one address; give --endpoints the address of each node, " +
			"cause the failover by hand, or put its command into the server config and use 'run NAME on node 1'"
	case needs == capability.Crashes && external && c.Service.Kill == "":
		return needsCommands + "--kill 'docker kill {node}' --restart 'docker start {node}'"
	case needs == capability.Pauses && external && c.Service.Pause == "":
		return needsCommands + "--pause 'docker pause {node}' --resume 'docker unpause {node}'"
	case needs == capability.Isolation && external && c.Service.Disconnect == "":
		return needsCommands + "--disconnect COMMAND --reconnect COMMAND"
	case needs == capability.Pauses && c.Start != "" && runtime.GOOS == "windows":
		return "Windows cannot pause the servers of --start; use a crash instead"
	case verb.Restarts() && c.Start != "" && runtime.GOOS == "windows":
		return "Windows cannot ask the servers of --start to shut down; use a crash instead"
	case needs == capability.CostModels && c.Cost == "":
		return "slowing a CPU needs a cost model; use --network sim with --cost, such as --cost " + cost.Recommended
	case verb == fault.Prefer && c.Groups > 1:
		return "a preference needs a single group; remove --groups, or use transfer with \"every\""
	case verb == fault.DiskCorrupt && c.Storage != StorageDisk:
		return "logs in memory have no checksums to detect corruption; add --storage disk"
	case interceptsSyncs && runtime.GOOS != "linux":
		return "only Linux lets consbench intercept the syncs of a program; use a crash or a pause instead"
	case interceptsSyncs && c.Exec != "" && !c.IsDescribed() && c.Storage != StorageDisk:
		return "the nodes of --exec are told to sync only with --storage disk; add that flag"
	}
	return ""
}

// nameRegions replaces alternative spellings of regions in faults with the topology's names.
func nameRegions(all []fault.Fault, m *topology.Matrix) {
	rename := func(t *fault.Target) {
		for i, name := range t.Regions {
			t.Regions[i] = m.Name(name)
		}
	}
	for i := range all {
		if all[i].In != "" {
			all[i].In = m.Name(all[i].In)
		}
		rename(&all[i].Target)
		rename(&all[i].To)
		for j := range all[i].Groups {
			rename(&all[i].Groups[j])
		}
	}
}

// survives returns an error if a replica could not recover from a fault in the schedule.
func (c *Config) survives(all []fault.Fault) error {
	for _, f := range all {
		if !c.Processes || c.Storage != "memory" {
			break
		}
		if f.Verb.Subject() == fault.OnProcess {
			return errors.New("with --processes, a crash kills the replica's process and loses its in-memory log; add --storage disk")
		}
		if f.Verb.Restarts() {
			return errors.New("with --processes, a restart ends the replica's process and loses its in-memory log; add --storage disk")
		}
	}
	return nil
}

// MaxRepeat is the largest valid [Config.Repeat].
const MaxRepeat = 10_000

// Repetitions returns the number of runs per protocol.
func (c *Config) Repetitions() int { return max(1, c.Repeat) }

// Repetition returns the protocol, configuration and repetition number (from 1) of run i, where i
// counts the runs of all protocols from 0. Every protocol gets the same seeds.
func (c Config) Repetition(i int) (protocol string, cfg Config, rep int) {
	rep = i%c.Repetitions() + 1
	protocol = c.Protocols[i/c.Repetitions()]
	c.Seed += uint64(rep - 1)
	return protocol, c.WithClientsOf(protocol), rep
}

// HasTimedEvents reports whether a longer run would dilute something that happens at a certain time.
func (c *Config) HasTimedEvents() bool {
	return c.LoadVaries() || len(c.Faults) > 0 || len(c.Propose) > 0 || c.Cold
}
