package config

import (
	"slices"
	"time"

	"github.com/consbench/consbench/bench/wal"
	"github.com/consbench/consbench/bench/workload"
)

// separatingPause is the longest pause of [IndependentClients]. It is enough for a sync to begin between the commands
// of two clients, and too short to lower the throughput by itself.
const separatingPause = 10 * time.Microsecond

// IndependentClients is a value of --think-time that only keeps the clients from sending at the same instant.
const IndependentClients = "0s-10us"

var thinkSetting = Setting{
	Name: "think-time", Group: "Workload", Key: "workload.think-time",
	Help: "closed loop: pause of a client after each response, as a duration or a range. It is not part of the " +
		"response time. Without it, clients that are answered together also send together",
	Kind: "time|range", Example: "1ms-5ms", Default: "0s",
	DefaultHelp: "0s; " + IndependentClients + " with --fsync always, a simulated --batch 1, " +
		"or a fixed number of simulated clients and --batch-wait, --pipeline or syncs that take time",
	Field: func(c *Config) any { return &workload.Range{Min: &c.ThinkMin, Max: &c.ThinkMax} },
	Needs: needsNothing,
	Derive: func(c *Config, _ IsSet) {
		if c.PausesByDefault() {
			c.ThinkMax = separatingPause
		}
	},
	Unused: func(c *Config) string {
		if c.closedLoop() {
			return ""
		}
		return "without a closed loop (--clients)"
	},
	Except: except(idleTrials, chosenByAdvise),
}

func (c *Config) closedLoop() bool { return c.Rate == 0 && c.RateTrace == nil && c.Clients > 0 }

// PausesByDefault reports whether the default of --think-time is [IndependentClients]. Simultaneous clients would wait
// for one simulated sync, whereas real ones also wait for the sync in progress. With --fsync always, they would share
// one entry and its sync, whereas real ones each need their own. With --batch 1, their entries would still share
// messages, so a protocol with one leader would seem to send far fewer than the others. With --batch-wait or
// --pipeline, they would already form one batch, so neither setting would seem to save anything.
func (c *Config) PausesByDefault() bool {
	waitsForBlockingSyncs := c.BlockingSync && c.closedLoop() && c.SyncsTakeTime()
	simulatesSeveralClients := c.Network == NetworkSim && c.hasConcurrentClients()
	// At a peak, queues separate the clients. Pauses would only make the search go on to counts that cannot be sustained.
	sharesWaits := (c.SyncsTakeTime() || c.delaysCommands()) && !c.Saturate
	wouldSendInStep := simulatesSeveralClients && (sharesWaits || c.Batch == 1)
	return waitsForBlockingSyncs || c.clientsCompeteForSyncs() || wouldSendInStep
}

// hasConcurrentClients reports whether c has a closed loop with several commands in flight.
func (c *Config) hasConcurrentClients() bool {
	return c.closedLoop() && (c.Clients > 1 || c.Inflight > 1)
}

// clientsCompeteForSyncs reports whether a closed loop has several commands in flight, and each entry waits for a
// sync of its own.
func (c *Config) clientsCompeteForSyncs() bool {
	return c.SyncsEachEntry() && c.hasConcurrentClients()
}

// SyncsEachEntry reports whether each log entry waits for a sync of its own, which takes time.
func (c *Config) SyncsEachEntry() bool {
	syncsTakeTime := c.Network != NetworkSim || c.SyncsTakeTime()
	return c.Storage == StorageDisk && c.Policy() == wal.Always && syncsTakeTime
}

// SimultaneousWithFsyncAlways reports whether the clients send at the same instant, although --fsync always separates
// them by default. Either the user asked for that, or the configuration was stored before it was the default.
func (c *Config) SimultaneousWithFsyncAlways() bool {
	return c.clientsCompeteForSyncs() && c.ThinkMax == 0
}

// OnlySeparatesClients reports whether the think time is [IndependentClients].
func (c *Config) OnlySeparatesClients() bool { return c.ThinkMin == 0 && c.ThinkMax == separatingPause }

// DifferInDefaultPause reports whether one configuration has the pauses that it gets by default, and the other has none.
func DifferInDefaultPause(a, b *Config) bool {
	hasDefaultPause := func(c *Config) bool { return c.PausesByDefault() && c.OnlySeparatesClients() }
	isSimultaneous := func(c *Config) bool { return c.closedLoop() && c.ThinkMax == 0 }
	return hasDefaultPause(a) && isSimultaneous(b) || hasDefaultPause(b) && isSimultaneous(a)
}

// MeanPause returns the mean of --think-time. It is 0 in an open loop.
func (c *Config) MeanPause() time.Duration {
	if !c.closedLoop() {
		return 0
	}
	return (c.ThinkMin + c.ThinkMax + 1) / 2
}

// pausesLimitLoad reports whether the pauses are meant to limit the rate of the clients, and not just to separate them.
func (c *Config) pausesLimitLoad() bool { return c.ThinkMax > separatingPause }

// shareThinkTime makes the clients of all variants independent if that is the default of one of them. Otherwise a
// comparison would attribute the effect of the pauses to another setting. stored is as in [ShareWorkload]; its
// runs are not repeated, so a variant that differs from it is reported as another workload.
func shareThinkTime(variants []*Input, stored *Config) {
	configs := resolved(variants)
	pauses := func(c Config) bool { return c.PausesByDefault() }
	storedPauses := stored != nil && pauses(*stored) && stored.ThinkMax == separatingPause
	somePause := storedPauses || slices.ContainsFunc(configs, pauses)
	if anySets(variants, "think-time") || !somePause {
		return
	}
	for i, in := range variants {
		if configs[i].closedLoop() && !pauses(configs[i]) {
			in.share("think-time", IndependentClients)
		}
	}
}

func (c *Config) validateThinkTime(v *validation) {
	v.refuseRange(c.ThinkMin < 0 || c.ThinkMin > c.ThinkMax || c.ThinkMax > time.Minute,
		"think-time", "%s is out of range: use 0s to 1m", workload.FormatRange(c.ThinkMin, c.ThinkMax))
}
