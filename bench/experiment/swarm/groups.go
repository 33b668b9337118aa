package swarm

import (
	"context"
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/cluster/local"
	"github.com/consbench/consbench/bench/internal/command"
	"github.com/consbench/consbench/bench/smr"
)

// groupsEvery is the number of seeds per further case with several groups.
const groupsEvery = 50

// maxGroups limits Case.Groups.
const maxGroups = 1024

// groupKinds lists the faults of a case with several groups. Each affects whole nodes.
var groupKinds = []Kind{Crash, PowerLoss, DiskTear, DiskStall, Isolate}

// groupOperations lists the operations of a case with several groups.
var groupOperations = []OperationKind{Transfer, Drain}

// CaseOf returns the case that decides whether a seed passes. That is the one of [Draw], unless the seed
// also has a case with several groups, and that case fails.
func CaseOf(ctx context.Context, p smr.Protocol, seed uint64) *Case {
	if seed%groupsEvery == 0 && p.Routing().HasLeader() && p.CannotSurvive == 0 && p.New != nil {
		c := drawGroups(p, seed)
		if out, err := Run(ctx, p, c); err != nil || out.Violation != nil {
			return c
		}
	}
	return Draw(p, seed)
}

// drawGroups draws a case with a few groups on a shared log, in which nodes crash, lose power and hand
// over their groups.
func drawGroups(p smr.Protocol, seed uint64) *Case {
	p, _ = implemented(p)
	transfers := p.Transfers
	p.Changes, p.Transfers = smr.NoChanges, false
	d := newDrawer(p, seed)
	d.cluster(&p)
	d.timers()
	d.limits()
	d.workload(&p)
	c := d.c
	c.Groups, c.Files, c.EveryVoter, c.ExtraReads = 2+d.IntN(5), !oneIn(d, 4), false, 0
	faultGap := c.ElectionMax
	c.Sleep = p.Sleeps && oneIn(d, 2)
	if c.Sleep { // A group sleeps only after an election timeout without commands and faults.
		c.Rate = pick(d, .2, .5, 1) * float64(c.Groups) * 1e9 / float64(c.ElectionMax)
		c.Span *= 3
		c.Load *= 3
		faultGap *= 3
	}
	for at := Time(0); at < c.Span; at += d.gap(faultGap) + 1 {
		f := Fault{At: at, Kind: pick(d, groupKinds...), Node: d.IntN(c.Nodes + 1), For: d.gap(c.ElectionMax)}
		if c.Files || f.Kind != DiskTear {
			c.Faults = append(c.Faults, f)
		}
	}
	if transfers && !oneIn(d, 3) {
		for at := d.gap(c.ElectionMax); at < c.Span; at += d.gap(c.ElectionMax) + 1 {
			c.Operations = append(c.Operations, Operation{At: at, Kind: pick(d, groupOperations...), Node: d.IntN(c.Nodes + 1)})
		}
	}
	return c
}

// validateGroups returns an error if a case with several groups has a feature that needs a single one.
func (c *Case) validateGroups() error {
	unsuited := func(f Fault) bool { return !slices.Contains(groupKinds, f.Kind) || f.On != "" }
	needsOneGroup := func(o Operation) bool { return !slices.Contains(groupOperations, o.Kind) || o.On != "" }
	switch {
	case c.Groups < 0 || c.Groups > maxGroups:
		return fmt.Errorf("case: groups must be between 0 and %d", maxGroups)
	case c.Groups > 1 && (c.Reconfigures || c.EveryVoter || c.Bandwidth > 0 || len(c.Lasting) > 0 || slices.ContainsFunc(c.Faults, unsuited)):
		return fmt.Errorf("case: several groups support neither reconfigures, every_voter, bandwidth, lasting, triggers nor faults other than %q", groupKinds)
	case c.Groups > 1 && slices.ContainsFunc(c.Operations, needsOneGroup):
		return fmt.Errorf("case: several groups support only the operations %q, without triggers", groupOperations)
	}
	return nil
}

// withGroups adds the groups of the case to o. The judge and the transcript follow the first group, and
// [run.verify] covers all of them.
func (r *run) withGroups(o local.Options) local.Options {
	if r.Groups <= 1 {
		return o
	}
	o.Clients.Groups = command.Groups{Count: r.Groups, Active: r.Groups, Loops: 1, Sleep: r.Sleep}
	o.Replica.Groups = o.Clients.Groups
	o.Replica.Sessions, _ = o.Clients.PerGroup()
	o.Replica.Core.MaxFrame += command.BundleHeader
	watched, created := o.Replica.Protocol.New, 0
	o.Replica.Protocol.New = func(cfg smr.Config) (smr.Core, error) {
		if created++; created%r.Groups == 1 { // A host creates the cores in the order of their groups.
			return watched(cfg)
		}
		return r.protocol.New(cfg)
	}
	return o
}
