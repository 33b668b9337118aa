//go:build !js

package launch

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/capability"
	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/program"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/internal/described"
	"github.com/consbench/consbench/bench/smr"
)

// Program starts the nodes of --exec or --server. A simulation first runs once without a result, and the system
// that is returned fails as soon as it differs from that run.
func Program(run *Setup) (cluster.System, error) {
	if run.Plan.Network != config.NetworkSim {
		return run.startNodes(nil)
	}
	journal, err := program.NewJournal(run.Plan.Dir)
	if err != nil {
		return nil, err
	}
	first := func(rehearsal *Setup) (cluster.System, error) { return rehearsal.startNodes(journal) }
	if err := run.Rehearse(first, journal); err != nil {
		return nil, err
	}
	if err := journal.Rewind(); err != nil {
		return nil, err
	}
	return run.startNodes(journal)
}

// CountWitnesses returns the number of nodes without data that a run of p has.
func CountWitnesses(p *smr.Protocol) int { return described.CountWitnesses(p.Command) }

// auditEvery is [program.Options.Audit] in a benchmark. It adds at most 2% to the requests.
const auditEvery = 50

// startNodes starts the nodes of --exec once.
func (run *Setup) startNodes(journal *program.Journal) (cluster.System, error) {
	c := run.Plan
	running := program.RunningOf(c.Config)
	if running != nil {
		running.Announce, running.Checks, running.Abort = run.Announce, run.Checks, run.Abort
		nodes, err := program.FindSentinels(running, run.Protocol.Description)
		if err != nil {
			return nil, run.withCompleteCommands(running.Endpoints, err)
		}
		c.Nodes = nodes // The rest of the run uses this configuration too.
	}
	o := program.Options{
		Options: run.clusterOptions(), Hardware: run.hardware(), Links: c.Links(), Distance: c.Distances(),
		Simulated: c.Network == config.NetworkSim, Dir: c.Dir, First: c.FirstLeader(), Audit: auditEvery, Journal: journal, Tell: run.Evidence.Tell,
		Maelstrom: c.Maelstrom, Disks: run.diskControl(), WantsProgress: true, Keep: c.Keep,
	}
	o.Record, o.Notify, o.Waiting = run.Evidence.Record, run.Notify, run.Waiting
	o.UpgradeTo = c.UpgradeTo
	o.AllowLostWrites = c.AllowLostWrites
	if c.Rate == 0 { // The settings of an open loop have been checked against the limit.
		o.MaxNewKeys = c.MaxNewKeys()
	}
	if o.Running = running; running != nil {
		o.ReadBackRate = c.Pace()
	}
	isDescribed := run.Protocol.IsDescribed()
	if isDescribed {
		if err := o.LoadDescriptions(run.Protocol.Description, run.Schedule, c.Nodes); err != nil {
			return nil, err
		}
		if err := c.ValidateFaults(run.Schedule, c.Nodes); err != nil { // The number of witnesses is now known.
			return nil, &config.FieldError{Flag: "fault", Msg: err.Error()}
		}
		o.FollowsClaims = run.Explore || run.TimesElections
		o.HasSchedule = len(run.Schedule) > 0 || c.ProgramHas(capability.Drills)
	}
	if c.NeedsSizedValues() || isDescribed {
		o.SmallestValue = c.SmallestSize()
	}
	o.NeedsCallers = run.linksDiffer()
	if c.Loss > 0 {
		o.NeedsMessages = "--loss"
	}
	for _, f := range run.Schedule {
		if f.Verb.Needs() == capability.MessageFaults {
			o.NeedsMessages = "--fault"
		}
		endsCrash := f.Verb.Subject() == fault.OnProcess && (f.For > 0 || f.UntilHealed)
		o.NeedsRestarts = o.NeedsRestarts || endsCrash || f.Verb.Restarts()
		o.NeedsLeader = o.NeedsLeader || targetsRole(f) && !run.Explore // Any target will do in a search for bugs.
	}
	o.NeedsNetwork = o.NeedsCallers || !o.Link.Perfect() || c.RealPackets()
	o.LinkFlags = run.linkFlags()
	if c.ProgramHas(capability.FaultCommands) { // A command disconnects a node.
		o.NeedsNetwork, o.NeedsCallers = false, false
	}
	if isDescribed {
		return program.NewServers(o)
	}
	return system(program.New(o))
}

// withCompleteCommands adds to a [described.MissingNodesError] the command for each of its choices. endpoints are
// those of the run, whose entries stay as they are, because they may have options.
func (run *Setup) withCompleteCommands(endpoints []described.Endpoint, err error) error {
	given := run.Plan.Config
	missing, ok := errors.AsType[*described.MissingNodesError](err)
	if !ok {
		return err
	}
	var commands strings.Builder
	for _, choice := range missing.Choices {
		c := *given
		c.Endpoints = slices.Clone(choice.Missing)
		for i, e := range endpoints {
			if slices.Contains(choice.Given, e.Address()) {
				c.Endpoints = append(c.Endpoints, given.Endpoints[i])
			}
		}
		c.Nodes = len(c.Endpoints)
		command := config.Command("run", config.RerunFlags(c), run.CommandFlags)
		fmt.Fprintf(&commands, "\nFor the primary %q:\n%s", choice.Primary, strings.Join(command, " "))
	}
	if given.Service.User != "" {
		commands.WriteString("\nAlso give the credentials, in " + config.Variable("user") + " or with --user.")
	}
	return fmt.Errorf("%w%s", err, &commands)
}

// linkFlags names the settings of the run that act on its links.
func (run *Setup) linkFlags() (flags []string) {
	c := run.Plan
	add := func(flag string, isUsed bool) {
		if isUsed {
			flags = append(flags, flag)
		}
	}
	add("--topology", c.Topology != "")
	add("--delay", c.Delay > 0)
	add("--jitter", c.Jitter > 0)
	add("--loss", c.Loss > 0)
	add("--bandwidth", c.Bandwidth > 0)
	add("--packets", c.RealPackets())
	add("the link faults", slices.ContainsFunc(run.Schedule, isLinkFault))
	return flags
}

func isLinkFault(f fault.Fault) bool { return f.Verb.Subject() == fault.OnLinks }

// targetsRole reports whether the nodes that a fault hits depend on who leads.
func targetsRole(f fault.Fault) bool {
	return slices.ContainsFunc(append([]fault.Target{f.Target, f.To}, f.Groups...), func(t fault.Target) bool {
		return t.Role == fault.Leader || t.Role == fault.Follower || t.Side != fault.Either
	})
}

// linksDiffer reports whether a proxy must keep the links between different nodes apart.
func (run *Setup) linksDiffer() bool {
	return run.Plan.Links() != nil || run.Plan.Bandwidth > 0 || slices.ContainsFunc(run.Schedule, isLinkFault)
}
