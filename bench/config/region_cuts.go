package config

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/capability"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/shellword"
)

// CutsRegions reports whether a fault cuts off a region together with its clients.
func (c *Config) CutsRegions() bool {
	return c.Topology != "" && slices.ContainsFunc(c.parsedFaults(), fault.Fault.CutsRegions)
}

// longestCutWithReads returns the longest time for which one fault cuts off a region whose clients can still read. Their
// writes wait for all of that time, and must not take the sessions that the reads need.
func (c *Config) longestCutWithReads() time.Duration {
	if c.ReadMode != smr.ReadStale {
		return 0
	}
	cuts := lists.Filter(c.parsedFaults(), fault.Fault.CutsRegions)
	return lists.MaxOf(cuts, func(f fault.Fault) time.Duration { return cmp.Or(time.Duration(f.For), c.Duration) })
}

// checkRegionCut returns an error if f cuts off a region, and a backend of the run could cut off only its replicas.
func (c *Config) checkRegionCut(known []smr.Protocol, f fault.Fault) error {
	if !f.CutsRegions() || c.Topology == "" {
		return nil
	}
	for _, system := range c.Systems(known) {
		gap := system.Gap(capability.RegionCuts)
		if gap == nil {
			continue
		}
		if onNodes := c.onNodes(f.String()); onNodes != f.String() {
			return wrong("fault", "%s: %s; to cut off only its nodes, use %s", f, gap, Quote(onNodes))
		}
		return wrong("fault", "%s: %s; name nodes instead, such as {1,2}", f, gap)
	}
	return nil
}

// onNodes returns the text of a schedule with node numbers in place of the regions that it cuts off. It leaves a fault
// as it is if one of its targets has no replica.
func (c *Config) onNodes(text string) string {
	faults, _ := fault.Parse(text) // Schedule reports syntax errors.
	hasValidPlaces := c.Nodes <= smr.MaxNodes && (c.Matrix == nil || c.Matrix.Validate() == nil) && c.homes() != nil
	if !slices.ContainsFunc(faults, fault.Fault.CutsRegions) || !hasValidPlaces {
		return text
	}
	texts := lists.Map(faults, fault.Fault.String)
	nameRegions(faults, c.homes())
	for i, f := range faults {
		if onNodes, ok := f.OnNodes(c.NodeRegions()); ok && f.CutsRegions() {
			texts[i] = onNodes.String()
		}
	}
	return strings.Join(texts, "; ")
}

// The rest of this file is for results that were stored when a cut of a region affected only its replicas. This is not
// a row of the table of migrations, because it is the value of a setting that has changed its meaning, and not a default.

// keepClientsConnected gives a stored configuration the faults that have the same effect in this build.
func (c *Config) keepClientsConnected() {
	if c.CutsRegions() {
		c.FormerFaults, c.Faults = c.Faults, lists.Map(c.Faults, c.onNodes)
	}
}

// storedFaults returns a function that gives the text of a schedule with node numbers in each cut of regions that c has
// in that form, whatever its times are. The migration writes even a single node as a set, so a fault on "node 1" is never
// taken for its result.
func (c *Config) storedFaults() func(text string) string {
	type action struct {
		verb  fault.Verb
		where string
	}
	stored := map[action]bool{}
	for _, f := range c.parsedFaults() {
		stored[action{f.Verb, f.Where()}] = true
	}
	isStored := func(f fault.Fault) bool { return stored[action{f.Verb, f.Where()}] }
	return func(text string) string {
		faults, _ := fault.Parse(text) // Schedule reports syntax errors.
		texts := lists.Map(faults, fault.Fault.String)
		isChanged := false
		for i, f := range faults {
			onNodes, _ := fault.Parse(c.onNodes(texts[i]))
			if len(onNodes) == 1 && isStored(onNodes[0]) && !isStored(f) {
				texts[i], isChanged = onNodes[0].String(), true
			}
		}
		if !isChanged {
			return text
		}
		return strings.Join(texts, "; ")
	}
}

// PinFaults gives in node numbers in the cuts of regions that a stored configuration has in that form. It returns the
// faults that it has changed.
func (in *Input) PinFaults(stored *Config) (pins []Flag) {
	now, _ := in.Resolve()
	asStored := stored.storedFaults()
	for _, a := range lists.Pointers(in.assigned) {
		if a.Name == "fault" && asStored(a.Value) != a.Value {
			a.Value = now.onNodes(a.Value)
			pins = append(pins, Flag{RunSettings.Find("fault"), a.Value})
		}
	}
	return pins
}

// WithStoredFaults returns a stored command with the faults that repeat its configurations in this build. ok is
// false if those would differ between the configurations, so that no command can repeat them.
func WithStoredFaults(command []string, all ...Stored) (_ []string, ok bool) {
	const flag = "--fault "
	isOutdated := func(s Stored) bool {
		asStored := s.Config.storedFaults()
		return s.Config.FormerFaults != nil || slices.ContainsFunc(command, func(part string) bool {
			word, isFault := strings.CutPrefix(part, flag) // A renewed baseline keeps its first command.
			return isFault && asStored(shellword.Unquote(word)) != shellword.Unquote(word)
		})
	}
	if !slices.ContainsFunc(all, isOutdated) {
		return command, true
	}
	faults := all[0].Config.Faults
	differs := func(s Stored) bool { return !slices.Equal(s.Config.Faults, faults) }
	variesFaults := func(part string) bool { return strings.Contains(part, "fault=") } // in a side or an axis
	if slices.ContainsFunc(all, differs) || slices.ContainsFunc(command, variesFaults) {
		return nil, false
	}
	others := lists.Filter(command, func(part string) bool { return !strings.HasPrefix(part, flag) })
	return append(others, lists.Map(faults, func(text string) string { return flag + Quote(text) })...), true
}
