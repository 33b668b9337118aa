package scenario

import (
	"fmt"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/workload"
)

// A definition says what makes a built-in scenario the test that it is. Only that part is combined with the user's
// files. It is not in the scenario's file, because users copy those to describe their own clusters.
type definition struct {
	// wins lists the settings, besides the faults and the duration, in which the scenario replaces the files. One that
	// it does not set has its default.
	wins []string
	// needs lists the settings that must have the scenario's values, because its faults or its purpose depend on those
	// nodes or regions. Replacing them would measure another cluster than the user's.
	needs []string
	// rolling is set if the faults visit every node.
	rolling *rolling
}

// The definitions that several scenarios have.
var (
	anyCluster = definition{}
	// The faults name nodes by number, and so rely on which of them leads.
	knownLeader = definition{wins: []string{"leader"}}
	fixedNodes  = definition{wins: []string{"leader"}, needs: []string{"nodes"}}
)

// definitions has a row for each built-in scenario.
var definitions = map[string]definition{
	"asymmetric-link": knownLeader,
	// Its clients saturate the cluster, and its short run suffices, only with short round trips.
	"capacity":           {wins: []string{"cost", "clients", "size", "warmup"}, needs: []string{"delay"}},
	"chained":            fixedNodes,
	"clock-drift":        knownLeader,
	"clock-jumps":        anyCluster,
	"constrained":        fixedNodes,
	"duelling-proposers": {wins: []string{"protocol", "proposers"}},
	"flapping-link":      knownLeader,
	"follower-crash":     anyCluster,
	"leader-crash":       anyCluster,
	"lease-and-drift": {
		wins:  []string{"leader", "read-mode", "max-clock-drift", "mix", "read-ratio", "conflicts", "keys"},
		needs: []string{"nodes"},
	},
	"lossy-link":  {wins: []string{"packets", "loss"}},
	"move-region": {wins: []string{"leader"}, needs: []string{"nodes", "topology", "replica-regions"}},
	// The rates and the size of the commands together exceed the capacity of its links.
	"overload":           {wins: []string{"phase", "size", "mix", "think-time"}},
	"packet-loss":        {wins: []string{"packets", "loss"}},
	"partition-majority": anyCluster,
	"partition-minority": anyCluster,
	"quorum-loss":        fixedNodes,
	"read-mostly":        {wins: []string{"mix", "read-ratio", "read-mode", "max-clock-drift"}},
	"region-cut-off":     {wins: []string{"leader"}, needs: []string{"topology"}},
	"replace-dead-node":  knownLeader,
	"ring":               fixedNodes,
	"rolling-restarts":   {rolling: &rolling{}},
	"rolling-upgrade":    {rolling: &rolling{handsOver: true}},
	"scale-out":          {needs: []string{"nodes"}},
	"slow-follower":      anyCluster,
	"slow-leader-disk":   knownLeader,
	"slow-replica":       knownLeader,
	"steady":             anyCluster,
	"three-regions":      {needs: []string{"topology"}},
	"upgrade-in-turn":    anyCluster,
	"wan":                {wins: []string{"leader"}, needs: []string{"topology"}},
	"zone-loss":          {wins: []string{"leader"}, needs: []string{"topology"}},
}

// defines reports whether a combination takes a setting from the scenario.
func (d definition) defines(name string) bool {
	return name == "fault" || name == "duration" || slices.Contains(d.wins, name)
}

// replaces reports whether a setting of a file gives way to the scenario. That includes the loads that have a duration
// of their own.
func (d definition) replaces(name string) bool {
	isTimedLoad := config.RunSettings.Find(name).Overrides("duration") || config.SelectsTrace(name)
	return d.defines(name) || overrides(d.wins, name) || isTimedLoad
}

// suppliesDefault reports whether the scenario's value of a setting applies if the user's cluster leaves it open.
// A cluster always has a number of nodes, even if that is the default.
func (d definition) suppliesDefault(name string, given config.IsSet) bool {
	switch name {
	case "nodes":
		return false
	case "rate":
		return !given("think-time") // It describes a closed loop.
	}
	return name == "clients" || slices.Contains(d.needs, name)
}

// rolling describes a restart of one node after another.
type rolling struct {
	handsOver bool // the leader moves away before its turn
}

// schedule returns the faults and the duration for a cluster. For the cluster of the built-in file, they are those of
// that file.
func (r *rolling) schedule(c *config.Config) (faults []string, duration time.Duration) {
	// A handover must end before the crash that follows it. It takes up to four round trips, each with two syncs.
	const unit = 100 * time.Millisecond
	handover := (4 * (c.Trip() + 2*c.SlowSync())).Truncate(unit) + unit
	// Each node is down for one step, and then has one step to catch up.
	step := handover.Truncate(time.Second) + time.Second
	text := workload.FormatDuration
	for node := 1; node <= c.Nodes; node++ {
		at := time.Duration(2*node-1) * step
		if r.handsOver && (node == 1 || node == c.Nodes) {
			faults = append(faults, fmt.Sprintf("transfer to node %d at %s", c.Nodes+1-node, text(at-handover)))
		}
		faults = append(faults, fmt.Sprintf("crash node %d at %s for %s", node, text(at), text(step)))
	}
	return faults, time.Duration(2*c.Nodes+3) * step
}

// Adapt makes the rolling scenario of a combination cover the nodes of in, unless flags or variables have replaced its
// faults. [Scenario.Assign] calls it. Call it again after changing the cluster. s may be nil.
func (s *Scenario) Adapt(in *config.Input) {
	if s == nil || s.test == nil || definitions[s.test.Name].rolling == nil {
		return
	}
	cluster, _ := in.Resolve()
	if in.Origin("fault").Source != config.FromFile || cluster.Nodes < 1 || cluster.Nodes > smr.MaxNodes {
		return
	}
	faults, duration := definitions[s.test.Name].rolling.schedule(&cluster)
	replace := func(name string, values ...string) {
		from := config.Origin{Source: config.FromFile, Text: s.test.Name, Path: fmt.Sprintf("for %d nodes", cluster.Nodes)}
		in.Unset(name)
		for _, value := range values {
			in.Assign(config.Assignment{Name: name, Value: value, Origin: from})
		}
	}
	replace("fault", faults...)
	if in.Origin("duration").Source == config.FromFile {
		replace("duration", workload.FormatDuration(duration))
	}
}
