package config

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/workload"
)

// This file decides which runs have an open loop although the user has not described a load.

// The default rates of an open loop, in commands per second.
const (
	// outageRate gives an outage of a tenth of a second enough commands to show in the percentiles.
	outageRate workload.Rate = 1000

	// RegionalRate applies with a topology. It is close to the throughput of the default closed loop in wan5.
	RegionalRate workload.Rate = 500

	// programRate applies to programs and started servers. A script, or a server on a slow disk, can sustain it.
	programRate workload.Rate = 200
)

// defaultClientCount is the default of --clients in a closed loop.
const defaultClientCount = 64

var (
	// closedLoopSettings select a closed loop, unless one of openLoopSettings is given too.
	closedLoopSettings = []string{"clients", "inflight", "think-time", "propose"}
	openLoopSettings   = []string{"rate", "phase", "rate-file"}

	// loadSettings are the settings with which the user describes a load.
	loadSettings = slices.Concat(closedLoopSettings, openLoopSettings)
)

// CapacitySettings are the settings that change how much a cluster can do, but little else. The default load can be
// too light to show their effect.
var CapacitySettings = []string{
	"fsync", "group-log", "window", "batch", "bandwidth", "interface", "disk-bandwidth", "cores", "loops",
}

// HasDefaultClients reports whether c has the closed loop of a run without a load setting.
func (c *Config) HasDefaultClients() bool {
	return c.Rate == 0 && c.Clients == defaultClientCount && c.Inflight == 1
}

// DescribesLoad reports whether the named setting takes the place of the default load.
func DescribesLoad(name string) bool { return slices.Contains(loadSettings, name) }

// DescribesLoad reports whether in has a setting that takes the place of the default load.
func (in *Input) DescribesLoad() bool { return slices.ContainsFunc(loadSettings, in.IsSet) }

func defaultRate(c *Config, isSet IsSet) {
	followLoad(c, isSet)
	if !slices.ContainsFunc(loadSettings, isSet) && c.opensLoopByDefault() {
		c.Rate = float64(c.usualRate())
	}
}

// opensLoopByDefault reports whether c has an open loop unless a setting describes its load. The clients of a closed
// loop send less while they are served slowly, so their percentiles would hide a fault, a stall or a distant region.
// A cluster that consbench has not started may serve other users, and gets only the load that the user asks for.
func (c *Config) opensLoopByDefault() bool {
	isOwnCluster := len(c.Endpoints) == 0 && (c.System == "" || c.Start != "")
	hasStalls := c.SyncDistribution != nil && c.SyncDistribution.Stalls()
	hasSeveralRegions := c.Nodes <= smr.MaxNodes && len(c.ClientPlaces()) > 1
	return isOwnCluster && (len(c.Faults) > 0 || hasStalls || hasSeveralRegions)
}

// MayStopService reports whether a fault or an operation of c can do more than slow the cluster down.
func (c *Config) MayStopService() bool { return slices.ContainsFunc(c.parsedFaults(), canStopService) }

// canStopService reports whether f can do more than slow a cluster down. A wrong clock can cause an election.
func canStopService(f fault.Fault) bool {
	stopsReplica := f.Verb.Stops() || f.Verb.Impact() == fault.Suspends || f.Verb.Impact() == fault.BlocksWrites
	return stopsReplica || f.Silences() || f.Verb.ChangesClock() || f.Verb.Operation()
}

// usualRate returns the default rate of a run for which [Config.opensLoopByDefault] holds.
func (c *Config) usualRate() workload.Rate {
	switch {
	case c.Exec != "" || c.Start != "":
		return programRate
	case c.Topology != "":
		return RegionalRate
	}
	return outageRate
}

// hasDefaultRate reports whether in has an open loop that the user did not ask for. c is its configuration.
func (in *Input) hasDefaultRate(c *Config) bool {
	return c.Rate > 0 && (!in.DescribesLoad() || in.Origin("rate") == sharedOrigin("rate"))
}

// KeepClosedLoop prevents the open loop that in would have by default.
func (in *Input) KeepClosedLoop() {
	if c, _ := in.Resolve(); c.Rate > 0 && !in.DescribesLoad() {
		in.supply("clients", strconv.Itoa(defaultClientCount))
	}
}

// CheckThroughputLimit returns an error if t limits the throughput, and the default rate of in would decide it. The
// throughput of an open loop only repeats its rate while the cluster keeps up.
func (in *Input) CheckThroughputLimit(t stat.Threshold) error {
	c, _ := in.Resolve()
	if !t.LimitsThroughput() || !t.AtLeast || !in.hasDefaultRate(&c) {
		return nil
	}
	metric, _ := measure.SplitRegion(t.Metric.Name) // Each period has the same rate.
	offered := c.Rate * c.shareOfCommands(metric)
	if offered == 0 || !t.Relative && t.Limit < offered {
		return nil
	}
	problem := "cannot be reached at"
	if t.Relative {
		problem = "would only compare"
	}
	return fmt.Errorf("%s %s the default rate of %v; give your load with --rate, or add --clients %d for a closed loop",
		t, problem, workload.Rate(c.Rate), defaultClientCount)
}

// lowestDefaultRate returns the lowest rate that one of the variants has by default.
func lowestDefaultRate(variants []*Input) (lowest workload.Rate, found bool) {
	for i, c := range resolved(variants) {
		if rate := workload.Rate(c.Rate); variants[i].hasDefaultRate(&c) && (!found || rate < lowest) {
			lowest, found = rate, true
		}
	}
	return lowest, found
}

// ShareLoad gives the same load to all variants that describe none, if one of them has an open loop by default.
// They keep the closed loop if the user has chosen one for another variant. stored is as in [ShareWorkload].
func ShareLoad(variants []*Input, stored *Config) {
	rate, found := lowestDefaultRate(variants)
	if !found {
		return
	}
	configs := resolved(variants)
	keepsClosedLoop := stored != nil && stored.Rate == 0
	for i, in := range variants {
		choseClosedLoop := configs[i].Rate == 0 && slices.ContainsFunc(closedLoopSettings, in.IsSet)
		keepsClosedLoop = keepsClosedLoop || choseClosedLoop
	}
	for i, in := range variants {
		switch {
		case keepsClosedLoop:
			in.KeepClosedLoop()
		case !in.DescribesLoad() && len(configs[i].Endpoints) == 0:
			in.share("rate", rate.String())
		}
	}
}
