package live

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/capability"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/experiment/swarm"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/support/lists"
)

// streamSettings separates the random numbers of the settings from those of the faults and of the run.
const streamSettings = 0x11fe

// operationsEvery is the number of seeds per case with operations, unless the search has an upgrade. Such a case takes
// up to twice as long.
const operationsEvery = 3

func pick[T any](rng *rand.Rand, of ...T) T { return of[rng.IntN(len(of))] }

func (c *Case) set(name string, value any) { c.Settings[name] = fmt.Sprint(value) }

// newCase returns a short case without faults.
func (s *Search) newCase(seed uint64) *Case {
	settings := map[string]string{"duration": "500ms", "rate": "100/s", "keys": "3"}
	for _, name := range []string{"nodes", "election-timeout", "heartbeat"} {
		settings[name] = config.RunSettings.Find(name).Value(&s.Base).String()
	}
	usual, _ := config.NewInput(config.RunSettings).With("exec", s.Base.Exec).Resolve()
	if size := s.Base.SizeText(); size != usual.SizeText() {
		settings["size"] = size
	}
	if !s.Base.PreVote {
		settings["pre-vote"] = "false"
	}
	return &Case{Schema: Schema, Protocol: s.Protocol.Name, Seed: seed, Settings: settings, Faults: []string{}}
}

// crashCase returns the shortest case in which the leader crashes and is replaced. It is no seed's case, so that a seed
// has the same faults wherever a search begins.
func (s *Search) crashCase(a *abilities) *Case {
	c := s.newCase(0)
	c.set("duration", swarm.ShortestSchedule(a.election))
	c.set("keys", 30) // A lost write must not be overwritten before it is read.
	c.set("rate", fmt.Sprintf("%.0f/s", 20/min(a.election, time.Second).Seconds()))
	c.Faults = []string{swarm.LeaderCrash(a.election).String()}
	return c
}

// useDisks tells the nodes of a case to sync. Started servers always do.
func (s *Search) useDisks(c *Case) {
	if s.Base.SystemOf(&s.Protocol).Has(capability.StorageChoice) {
		c.set("storage", config.StorageDisk)
	}
}

// draw returns the case of a seed.
func (s *Search) draw(a *abilities, seed uint64) *Case {
	rng := rand.New(rand.NewPCG(seed, streamSettings))
	c := s.newCase(seed)
	cluster := swarm.LiveCluster{Nodes: s.Base.Nodes + a.witnesses, Verbs: a.verbs, Election: a.election}
	hasDisks := a.disks && seed%2 == 1 // Real syncs slow the nodes down, so every other case keeps to the other faults.
	if hasDisks {
		cluster.Verbs = slices.Concat(a.verbs, swarm.LiveDiskVerbs)
		s.useDisks(c)
	}
	if s.VaryNodes {
		cluster.Nodes = pick(rng, 5, 5, 4, 3, 3, 3, 3, 3, 3, 3)
		c.set("nodes", cluster.Nodes)
	}
	isHeavy := a.heavy && seed%heavyEvery == 0
	cluster.Heavy = isHeavy
	if slices.Contains(a.verbs, fault.Delay) && !isHeavy {
		// On slow links, a fault is likely to interrupt a round of messages.
		shortestTimeout := time.Duration(float64(s.Base.ElectionMin) * a.election.Seconds() / s.Base.ElectionMax.Seconds())
		cluster.Delay = shortestTimeout / 100 * pick[time.Duration](rng, 0, 1, 4, 8, 12)
	}
	faults, duration := swarm.DrawSchedule(cluster, seed)
	c.Upgrades = s.Base.UpgradeTo != ""
	if a.length > 0 {
		faults, duration = swarm.DrawShortSchedule(cluster, seed, a.length), a.length
	} else if c.Upgrades || seed%operationsEvery == 0 && !isHeavy {
		cluster.Verbs, cluster.Upgrades = slices.Concat(cluster.Verbs, a.operations), c.Upgrades
		faults, duration = swarm.DrawOperations(cluster, seed, faults, duration)
	}
	c.Faults = lists.Map(faults, fault.Fault.String)
	c.set("duration", duration)

	// Few keys make operations conflict. With many, a lost write is not overwritten before it is read.
	c.set("keys", pick(rng, 1, 3, 3, 8, 8, 30, 200))
	perElection := pick[float64](rng, 3, 8, 8, 20, 20, 20, 40, 120)
	if hasDisks { // A write must commit while the syncs are held, which is for a quarter of an election timeout.
		perElection = max(perElection, 20)
	}
	rate := perElection / min(a.election, time.Second).Seconds()
	c.set("rate", fmt.Sprintf("%.0f/s", rate))

	system := s.Base.SystemOf(&s.Protocol)
	vary := func(needs *capability.Capability, name string, values ...any) {
		if system.Has(needs) {
			c.set(name, pick(rng, values...))
		}
	}
	perTrip := rate * 2 * max(cluster.Delay, time.Millisecond).Seconds()
	smallest := 1 + int(2*perTrip) // A follower must be able to catch up with one batch per round trip.
	vary(capability.Batching, "batch", smallest, smallest, 4*smallest, s.Base.Batch)
	if s.Base.Start == "" { // Started servers keep the user's choice.
		vary(capability.PreVote, "pre-vote", false, true)
	}
	vary(capability.CheckQuorum, "check-quorum", false, false, true)
	if rng.IntN(8) == 0 {
		vary(capability.StorageChoice, "storage", config.StorageDisk)
	}
	if isHeavy {
		c.useHeavyLoad(pick(rng, 8, 16, 32))
		c.set("think-time", pick(rng, "0s", "20ms")) // With equal pauses, the requests arrive in groups.
		delete(c.Settings, "batch")                  // It was chosen for the low rate.
	}
	return c
}
