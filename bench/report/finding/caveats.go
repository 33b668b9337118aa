package finding

import (
	"slices"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// Caveat is something that limits the answer of a comparison.
type Caveat struct {
	Kind  CaveatKind
	Sides []int // the sides that it applies to, if not to the whole comparison
	N, Of int   // the counts that some kinds have

	Setting string // the setting that HiddenByLightLoad is about
}

// CaveatKind identifies a caveat.
type CaveatKind uint8

// Kinds of caveats. Each can change the reader's conclusion.
const (
	NoCommonSeed         CaveatKind = iota // the sides have valid runs, but none that pair with one of the base
	IndependentSyncs                       // the simulated syncs of separate logs do not compete for a device
	DrawnSyncs                             // the latency of each sync is drawn independently
	SpreadSyncs                            // the even spread between the percentiles of the sync latency decides the result
	HiddenDisk                             // a fault slowed down the disk of a leader that does not wait for it
	SimultaneousClients                    // the clients of a closed loop share their syncs, because they send together
	SharedEntries                          // the same with --fsync always, whose cost they hide
	QueuedEntries                          // commands of independent clients shared entries with --fsync always
	DefaultPause                           // only some sides have the default pause, so their workloads differ
	FreeWork                               // the sides differ in how much work they do, which takes no time
	FreeGroupWork                          // the same with several groups, which rule out a cost model
	FreeBandwidth                          // the sides differ in how many bytes they send, which takes no time
	SeparateLinks                          // the sides differ in how many links a node fills, and each has its own bandwidth
	MessageLoss                            // the links of --network inproc lose whole messages instead of packets
	OnlyCubic                              // the links lose packets, and the simulation has no other congestion control
	ConnectedClients                       // a partition of nodes in regions spares the links of the clients
	InstantDetour                          // the clients of the sides notice at once that they are cut off from the leader
	LocalClients                           // most reads of a side take no time, because the clients are next to the replicas
	InstantRestarts                        // a simulated restart has no duration
	HiddenByLightLoad                      // the load limits all sides, which differ in a setting for capacity
	LiveOnlySetting                        // the sides differ in a setting that affects only live runs
	NoPauses                               // the sides differ in their election timeouts, which simulated replicas never miss by accident
	NoFailover                             // the sides differ in their timers, but no fault caused a failover
	Disturbed                              // other programs kept the CPUs busy during N of Of runs
	NotInterleaved                         // the sides' live runs were recorded at another time
	StaleReads                             // the sides' reads are not linearizable
	NoConflicts                            // the sides order only conflicting commands, and none conflict
	EmptySnapshots                         // the sides' time at risk rests on snapshots without state
	NotThrifty                             // three replicas of EPaxos meet conflicts; see [ThriftyMatters]
	Pipes                                  // only these sides use pipes and JSON
	OwnTimers                              // the sides ignore the run's timeouts
	UnlabelledHeartbeats                   // the sides' messages per commit include any heartbeats
	ClosedLoop                             // the sides weight their regions differently
	UnfinishedFailovers                    // no new leader acknowledged a command in N of the side's Of failovers
	LowerBounds                            // the sides have figures that are only lower bounds
	FewSeeds                               // a random simulation has too few seeds for verdicts
	FewPairs                               // a live comparison needs at least N pairs for a verdict on a large difference
	FewSamples                             // the runs are too short for a percentile
	FewFailovers                           // there are too few failovers for a percentile
	Rejudged                               // the file has the verdicts of older rules, which the report does not show
	SpreadClients                          // only these sides spread their clients over servers that have a leader
	LeaderClients                          // the clients of these external clusters use the leader, and others use the nearest replica
	OwnLoads                               // --clients max gave the sides different numbers of clients
	ElectedLeader                          // the regions of these sides' leaders were left to chance
)

func caveats(c *result.Comparison, f *Comparison, configs []config.Config) (out []Caveat) {
	add := func(kind CaveatKind, applies bool) {
		if applies {
			out = append(out, Caveat{Kind: kind})
		}
	}
	sides := func(kind CaveatKind, applies func(int, *result.Side) bool) {
		caveat := Caveat{Kind: kind}
		for i := range c.Sides {
			if applies(i, &c.Sides[i]) {
				caveat.Sides = append(caveat.Sides, i)
			}
		}
		if caveat.Sides != nil {
			out = append(out, caveat)
		}
	}
	cell := func(is func(*result.Line) bool) bool {
		return slices.ContainsFunc(f.Rows, func(r Row) bool {
			return slices.ContainsFunc(r.Cells, func(c Cell) bool { return c.Line != nil && is(c.Line) })
		})
	}
	verdict := func(v string) bool { return cell(func(l *result.Line) bool { return l.Verdict == v }) }
	isFailover := func(l *result.Line) bool { return measure.Lookup(l.Metric).Kind == measure.PerFailover }
	sampled := slices.ContainsFunc(c.Sides, func(s result.Side) bool { return len(s.Samples) > 0 })
	hasSavedSide := slices.ContainsFunc(c.Sides, func(s result.Side) bool { return s.File != "" })

	sides(NoCommonSeed, func(i int, s *result.Side) bool {
		bothRan := s.Good > 0 && c.Sides[0].Good > 0
		unpaired := slices.ContainsFunc(c.Against, func(a result.Against) bool { return a.Side == i && a.Pairs == 0 })
		return sampled && bothRan && unpaired
	})
	if c.Exact && sampled {
		out = append(out, modelLimits(configs, c.Sides)...)
	} else {
		add(DrawnSyncs, slices.ContainsFunc(configs, drawsSyncs))
		add(SpreadSyncs, slices.ContainsFunc(configs, SpreadDecides))
		out = append(out, liveLimits(configs)...)
	}
	sides(DefaultPause, func(i int, _ *result.Side) bool {
		differs := func(other config.Config) bool { return config.DifferInDefaultPause(&configs[i], &other) }
		return configs[i].OnlySeparatesClients() && slices.ContainsFunc(configs, differs) && hasSavedSide
	})
	isFree := func(c Caveat) bool { return c.Kind == FreeWork || c.Kind == FreeGroupWork }
	if !slices.ContainsFunc(out, isFree) { // Otherwise an open loop would not show the effect either.
		out = append(out, hiddenByLightLoad(configs, c.Sides)...)
	}
	add(NoFailover, timersUntested(configs, c.Sides))
	counted := slices.ContainsFunc(f.Warnings, func(w result.CountedWarning) bool { return w.Code == result.WarnDisturbed })
	if n, of := c.Disturbed(); n > 0 && !counted { // older files have no warnings
		out = append(out, Caveat{Kind: Disturbed, N: n, Of: of})
	}
	sides(NotInterleaved, func(_ int, s *result.Side) bool { return !c.Exact && s.File != "" && len(s.Samples) > 0 })
	sides(StaleReads, func(i int, s *result.Side) bool { return has(s, "stale_reads") || consistencyOf(&configs[i]) == Stale })
	sides(NoConflicts, func(_ int, s *result.Side) bool { return s.NoConflicts })
	showsRisk := cell(func(l *result.Line) bool { return l.Metric == "at_risk" })
	sides(EmptySnapshots, func(_ int, s *result.Side) bool {
		return showsRisk && slices.ContainsFunc(s.Samples, func(s result.Sample) bool { return s.EmptySnapshot })
	})
	sides(NotThrifty, func(i int, s *result.Side) bool { return ThriftyMatters(&configs[i], s.Protocol) })
	builtIn := slices.ContainsFunc(c.Sides, func(s result.Side) bool { return s.Good > 0 && !s.Hides(result.AspectInternals) })
	sides(Pipes, func(_ int, s *result.Side) bool { return builtIn && s.Hides(result.AspectInternals) })
	sides(OwnTimers, func(_ int, s *result.Side) bool { return s.Hides(result.AspectTimers) })
	sides(UnlabelledHeartbeats, func(_ int, s *result.Side) bool {
		labels := slices.ContainsFunc(s.Samples, func(s result.Sample) bool { return s.Values["heartbeats/commit"] > 0 })
		return s.Hides(result.AspectInternals) && !labels && has(s, "messages/commit") && !has(s, "messages/op")
	})
	regionalClosedLoop := anyNearest(c) && configs[0].Rate == 0 && len(configs[0].ClientPlaces()) > 1
	add(ClosedLoop, verdict(result.Reweighted) || regionalClosedLoop)
	for i := range c.Sides {
		never := lists.SumOf(c.Sides[i].Samples, func(s result.Sample) int { return s.Never["election.first_commit"] })
		if never > 0 {
			out = append(out, Caveat{Kind: UnfinishedFailovers, Sides: []int{i}, N: never, Of: c.Sides[i].Failovers()})
		}
	}
	sides(LowerBounds, func(_ int, s *result.Side) bool {
		return slices.ContainsFunc(s.Samples, func(s result.Sample) bool { return len(s.AtLeast) > 0 })
	})
	add(OwnLoads, haveOwnLoads(configs))
	add(FewSeeds, cell(func(l *result.Line) bool { return l.Lacks == result.LacksSeeds }))
	needed := 0
	for _, s := range f.Sides {
		for _, l := range s.Open {
			moreRunsHelp := !c.Exact && s.Standing == Undecided && !isFailover(l) && l.Needed > 0
			if moreRunsHelp && (needed == 0 || l.Needed < needed) {
				needed = l.Needed
			}
		}
	}
	if needed > 0 {
		out = append(out, Caveat{Kind: FewPairs, N: needed})
	}
	add(FewSamples, cell(func(l *result.Line) bool { return l.Lacks == result.LacksSamples && !isFailover(l) }))
	add(FewFailovers, cell(func(l *result.Line) bool { return l.Lacks == result.LacksSamples && isFailover(l) }))
	add(Rejudged, sampled && c.Rules < result.ComparisonRules)
	allSpread := !slices.ContainsFunc(c.Sides, func(s result.Side) bool { return s.Good > 0 && s.ClientRouting != result.RoutingSpread })
	sides(SpreadClients, func(_ int, s *result.Side) bool { return s.ClientRouting == result.RoutingSpread && !allSpread })
	sides(LeaderClients, func(_ int, s *result.Side) bool { return s.ClientRouting.UsesLeader() && anyNearest(c) })
	sides(InstantDetour, func(i int, s *result.Side) bool { return s.Forwards && configs[i].Forward == config.ForwardAuto })
	sides(ElectedLeader, func(i int, s *result.Side) bool {
		return s.ClientRouting.UsesLeader() && configs[i].Topology != "" && configs[i].Leader == ""
	})
	return out
}

// HasCaveat reports whether f has a caveat of one of the kinds.
func (f *Comparison) HasCaveat(kinds ...CaveatKind) bool {
	return slices.ContainsFunc(f.Caveats, func(c Caveat) bool { return slices.Contains(kinds, c.Kind) })
}

// haveOwnLoads reports whether searches gave the configurations different numbers of clients.
func haveOwnLoads(configs []config.Config) bool {
	searched := lists.Filter(configs, func(c config.Config) bool { return c.Saturate })
	return len(lists.Distinct(searched, func(c config.Config) int { return c.Clients })) > 1
}

// missesCapacity reports whether the clients limited all sides, whose capacity --clients max could compare. A
// comparison with faults asks another question.
func missesCapacity(configs []config.Config, sides []result.Side) bool {
	isExempt := func(c config.Config) bool { return c.Saturate || !c.CanSaturate() || c.Rate > 0 || len(c.Faults) > 0 }
	hasOtherLimit := func(s result.Side) bool { return !s.Limit().Is(result.ResourceClients) }
	return !slices.ContainsFunc(configs, isExempt) && !slices.ContainsFunc(sides, hasOtherLimit)
}

// ThriftyMatters reports whether protocols include EPaxos, and c gives it three replicas and commands that can
// conflict. The thrifty variant that its paper evaluates would then never take the slow path.
func ThriftyMatters(c *config.Config, protocols ...string) bool {
	if c.Nodes != 3 || !slices.Contains(protocols, "epaxos") {
		return false
	}
	sharesKeys := c.Keys > 0 && (c.Conflicts == nil || *c.Conflicts > 0)
	mix := c.Operations()
	onlyReads := mix.HasReads() && mix.ReadShare() >= 1
	return sharesKeys && !onlyReads
}

// has reports whether a run of s has a value for a metric.
func has(s *result.Side, metric string) bool {
	return slices.ContainsFunc(s.Samples, func(s result.Sample) bool { _, known := s.Values[metric]; return known })
}
