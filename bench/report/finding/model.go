package finding

import (
	"slices"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
)

// LimitsModel reports whether the caveat says that the answer rests on a model of the machine or of the
// workload that leaves out what the sides differ in.
func (k CaveatKind) LimitsModel() bool {
	return slices.Contains([]CaveatKind{
		IndependentSyncs, DrawnSyncs, SpreadSyncs, FreeWork, FreeGroupWork, FreeBandwidth, HiddenByLightLoad,
		HiddenDisk, SimultaneousClients, LiveOnlySetting, NoPauses, NoFailover, NoConflicts, MessageLoss, OnlyCubic,
		EmptySnapshots, InstantRestarts, ConnectedClients, SharedEntries, DefaultPause, SeparateLinks, QueuedEntries,
		LocalClients, InstantDetour,
	}, k)
}

// modelLimits returns the caveats for simulations of configs whose settings have effects that are not simulated.
// sides holds their runs, if there are any.
func modelLimits(configs []config.Config, sides []result.Side) []Caveat {
	out := freeCosts(configs, sides)
	differ := func(settings ...string) bool {
		return slices.ContainsFunc(settings, func(name string) bool { return differIn(configs, name) })
	}
	some := func(is func(config.Config) bool) bool { return slices.ContainsFunc(configs, is) }
	add := func(kind CaveatKind, applies bool) {
		if applies {
			out = append(out, Caveat{Kind: kind})
		}
	}
	separateLogs := some(func(c config.Config) bool { return c.GroupLog == config.GroupLogSeparate && c.Groups > 1 })

	add(IndependentSyncs, separateLogs)
	add(DrawnSyncs, some(drawsSyncs))
	add(SpreadSyncs, some(SpreadDecides))
	hitLeader := slices.ContainsFunc(sides, func(s result.Side) bool { return leaderHitsOf(&s).Hits > 0 })
	add(HiddenDisk, hitLeader && !some(waitsForDisk) && some(func(c config.Config) bool { return c.SlowsDisks() }))
	add(SharedEntries, some(SharesEntries))
	add(QueuedEntries, slices.ContainsFunc(sides, sideFilledEntries))
	add(SimultaneousClients, !some(SharesEntries) && slices.ContainsFunc(sides, sideSharedSyncs))
	add(LocalClients, slices.ContainsFunc(sides, sideHasInstantReads))
	add(InstantRestarts, some(func(c config.Config) bool { return restartWithoutDuration(&c) != nil }))
	add(SeparateLinks, RestsOnSeparateLinks(configs, lists.Map(lists.Pointers(sides), (*result.Side).Limit)))
	add(LiveOnlySetting, differ("gogc", "verify-all"))
	add(NoPauses, ChosenSettingDiffers(configs, "election-timeout"))
	return append(out, LinkCaveats(configs...)...)
}

// liveLimits returns the caveats of [modelLimits] about the load and the links, which apply in real time too.
func liveLimits(configs []config.Config) (out []Caveat) {
	if slices.ContainsFunc(configs, SharesEntries) {
		out = append(out, Caveat{Kind: SharedEntries})
	}
	return append(out, LinkCaveats(configs...)...)
}

// SharesEntries reports whether clients that send together hide the cost of --fsync always, because their commands
// share an entry.
func SharesEntries(c config.Config) bool { return c.SimultaneousWithFsyncAlways() && c.Batch > 1 }

// FilledEntries reports whether commands shared entries in a run with --fsync always, although their clients were
// independent. Its throughput is then no limit of the disk, because entries grow with the load.
func FilledEntries(c *config.Config, r *result.Run) bool {
	perEntry, _ := values.Of(r, "commands/entry")
	return filledEntries(c, perEntry.Value)
}

func sideFilledEntries(side result.Side) bool {
	c := side.Config.Value()
	return slices.ContainsFunc(side.Samples, func(s result.Sample) bool { return filledEntries(&c, s.Values["commands/entry"]) })
}

func filledEntries(c *config.Config, commandsPerEntry float64) bool {
	const noticeable = 1.2
	return c.SyncsEachEntry() && !SharesEntries(*c) && commandsPerEntry >= noticeable
}

// HasInstantReads reports whether some reads of a simulated run took no time.
func HasInstantReads(r *result.Run) bool {
	shortest, known := values.Of(r, "read.min")
	return known && shortest == values.Figure{} && r.Network == config.NetworkSim
}

func sideHasInstantReads(side result.Side) bool {
	return slices.ContainsFunc(side.Samples, func(s result.Sample) bool {
		median, known := s.Values["read.p50"]
		return known && median == 0
	})
}

// RestsOnSeparateLinks reports whether --bandwidth limited simulations that differ in their nodes or protocols, and
// that could use --interface instead. A node then sends more for each further peer, which a real server cannot.
// limits are the bottlenecks of their runs, and may be nil.
func RestsOnSeparateLinks(configs []config.Config, limits []*result.Bottleneck) bool {
	isExempt := func(c config.Config) bool {
		return c.Network != config.NetworkSim || c.Interface != nil || c.Groups > 1 || c.Exec != ""
	}
	isBandwidth := func(b *result.Bottleneck) bool {
		b = b.WhileServing()
		return b.Is(result.ResourceLink) && b.Amount > 0 // Otherwise a fault has set the bandwidth.
	}
	protocols := lists.Unique(lists.FlatMap(configs, func(c config.Config) []string { return c.Protocols }))
	clustersDiffer := differIn(configs, "nodes") || len(protocols) > 1
	return clustersDiffer && !slices.ContainsFunc(configs, isExempt) && slices.ContainsFunc(limits, isBandwidth)
}

// waitsForDisk reports whether a leader's own disk delays its clients even if a quorum of followers is faster.
func waitsForDisk(c config.Config) bool { return c.BlockingSync || c.DatabaseSync > 0 }

// HidLeadersDisk reports whether the followers in a run formed a quorum while the disk of their leader was slow.
func HidLeadersDisk(c *config.Config, r *result.Run) bool {
	if waitsForDisk(*c) || r.Leaderless || !r.Covers(result.AspectInternals) {
		return false
	}
	_, quorum := c.Quorums()
	return slices.ContainsFunc(r.Faults, func(f result.Fault) bool {
		slowsDisk := f.Action == fault.DiskSlow.String() || f.Action == fault.DiskStall.String()
		return slowsDisk && f.HitLeader != nil && *f.HitLeader && r.Nodes-len(f.Nodes) >= quorum
	})
}

// SharedSyncs reports whether the clients of a run sent together, and spent most of their time waiting for one sync.
func SharedSyncs(c *config.Config, r *result.Run) bool {
	sync := float64(c.SyncLatency)
	if r.Storage != nil && r.Storage.Sync.Mean != nil {
		sync = *r.Storage.Sync.Mean
	}
	median := r.Latency.Response.P50
	return median != nil && sharedSyncs(c, r.Limit, sync, float64(*median))
}

func sideSharedSyncs(side result.Side) bool {
	c := side.Config.Value()
	return slices.ContainsFunc(side.Samples, func(s result.Sample) bool {
		return sharedSyncs(&c, s.Limit, float64(c.SyncLatency), s.Values["response.p50"])
	})
}

// sharedSyncs takes the time of a sync and of a response. Pauses would change nothing if a resource is the limit.
func sharedSyncs(c *config.Config, limit *result.Bottleneck, sync, response float64) bool {
	simultaneous := isClosedLoop(*c) && c.Clients > 1 && c.ThinkMax == 0
	// Independent clients wait for two syncs: the one that is under way, and their own.
	waitsForOne := response > sync/2 && response < 1.9*sync
	return simultaneous && waitsForOne && limit.WhileServing().Is(result.ResourceClients)
}

func drawsSyncs(c config.Config) bool { return c.SyncDistribution != nil && !c.Elsewhere() }

// differIn reports whether the named setting has several values in configs.
func differIn(configs []config.Config, name string) bool {
	setting := config.RunSettings.Find(name)
	return len(lists.Distinct(configs, func(c config.Config) string { return setting.Value(&c).String() })) > 1
}

// ChosenSettingDiffers reports whether a setting has several values in configs, and not only because its default does.
func ChosenSettingDiffers(configs []config.Config, name string) bool {
	return differIn(configs, name) && chosenSettings(configs)[name]
}

// timersUntested reports whether the user gave the sides different timers, but none of their runs had a failover.
func timersUntested(configs []config.Config, sides []result.Side) bool {
	samples := lists.FlatMap(sides, func(s result.Side) []result.Sample { return s.Samples })
	if len(samples) == 0 || slices.ContainsFunc(samples, mayHaveFailedOver) {
		return false
	}
	return slices.ContainsFunc([]string{"election-timeout", "heartbeat"}, func(name string) bool {
		return ChosenSettingDiffers(configs, name)
	})
}

// mayHaveFailedOver reports whether a run had a failover, or a fault after which its elections would not show one.
func mayHaveFailedOver(s result.Sample) bool {
	_, groupsFailedOver := s.Values["groups.recovery.last"]
	unobserved := s.HitLeader == nil || s.Hidden.Has(result.AspectElections)
	return s.Caused > 0 || groupsFailedOver || s.Faults > 0 && unobserved
}
