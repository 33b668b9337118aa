package advise

import (
	"slices"
	"strconv"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/experiment/elections"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/workload"
)

const (
	// leastHeartbeat is etcd's default, for clusters whose round trips are shorter than the pauses of
	// a program.
	leastHeartbeat = 100 * time.Millisecond
	step           = 50 * time.Millisecond

	trials = 1000          // leaders lost with each timers
	quiet  = 2 * time.Hour // in which needless elections are counted, over all seeds
)

// factors are the candidate ratios of the shortest election timeout to the heartbeat interval. etcd
// requires at least five, and its tuning guide uses ten.
var factors = []int{5, 10, 20}

// defaultFactor is the index in factors of the timers that are used unless there is a reason for longer ones.
const defaultFactor = 1

// heartbeatFor returns the heartbeat interval that suits the round trips between the replicas of cfg. With a
// slow disk, it is long enough for an election to finish within the shortest of the candidate timeouts.
func heartbeatFor(cfg *bench.Config) time.Duration {
	election := 2*cfg.SlowSync() + cfg.Trip()
	least := max(cfg.Trip(), election/time.Duration(factors[0]-1))
	return max((least + step - 1).Truncate(step), leastHeartbeat)
}

// timers measures outages and needless elections with timers that fit the place.
func (a *advisor) timers() error {
	cfg, err := a.Config(a.place...)
	if err != nil {
		return err
	}
	heartbeat := heartbeatFor(&cfg)
	if !a.Main.Routing().HasLeader() { // There are no elections to measure.
		timeout := time.Duration(factors[defaultFactor]) * heartbeat
		a.advice.Timers = []result.AdvisedTimers{{Heartbeat: int64(heartbeat), ElectionMin: int64(timeout), ElectionMax: int64(2 * timeout)}}
		a.factor, a.chosen = defaultFactor, withTimers(a.place, heartbeat, defaultFactor)
		return nil
	}
	a.advice.Timers = make([]result.AdvisedTimers, len(factors))
	for i, f := range factors {
		shortest := time.Duration(f) * heartbeat
		a.advice.Timers[i] = result.AdvisedTimers{
			Heartbeat: int64(heartbeat), ElectionMin: int64(shortest), ElectionMax: int64(2 * shortest),
			AdvisedRun: result.AdvisedRun{Values: map[string]result.Seeds{}, More: []string{}},
		}
	}
	a.start(func() error { return a.outages(&cfg) })
	if err := a.chooseTimers(); err != nil {
		return err
	}
	a.factor, a.chosen = a.advice.Timer, withTimers(a.place, heartbeat, a.advice.Timer)
	return nil
}

// withTimers returns settings with a heartbeat interval and the election timeout of factors[i].
func withTimers(settings []string, heartbeat time.Duration, i int) []string {
	timeout := time.Duration(factors[i]) * heartbeat
	return append(slices.Clone(settings), "heartbeat", duration(heartbeat), "election-timeout", workload.FormatRange(timeout, 2*timeout))
}

// quiet are the settings of a run in which nothing fails, and little but heartbeats is sent.
func (a *advisor) quiet(i int) []string {
	own := append(withTimers(a.place, time.Duration(a.advice.Timers[i].Heartbeat), i), "rate", "1/s", "duration", duration(quiet/seeds), "repeat", strconv.Itoa(seeds))
	if len(a.recommended().Regions) > 0 {
		own = append(own, "client-regions", a.recommended().Regions[0])
	}
	return own
}

// worstCrash returns what the failover trials lose. That is the leader's region if it has other replicas too, and if the
// cluster survives its loss.
func worstCrash(trials elections.Config) string {
	regions := trials.Cluster.NodeRegions()
	leaderIsAlone := !slices.Contains(regions[1:], regions[0]) // Node 1 leads.
	trials.Crash = result.CrashRegion
	if leaderIsAlone || elections.CheckCrash(&trials) != nil {
		return ""
	}
	return result.CrashRegion
}

// outages measures the failover times of the place, with each of the timers and protocols.
func (a *advisor) outages(cfg *bench.Config) error {
	one := elections.For(*cfg)
	one.Trials, one.GiveUp = trials, 20*time.Duration(a.advice.Timers[len(factors)-1].ElectionMax)
	one.Cluster.Heartbeat = time.Duration(a.advice.Timers[0].Heartbeat)
	one.Crash = worstCrash(one)
	var settings []elections.Config
	for _, name := range a.names() {
		for _, t := range lists.Pointers(a.advice.Timers) { // a copy would race with the runs that fill in t
			one.Protocol = name
			one.Cluster.ElectionMin, one.Cluster.ElectionMax = time.Duration(t.ElectionMin), time.Duration(t.ElectionMax)
			settings = append(settings, one)
		}
	}
	a.Progress("measuring failover")
	file, err := a.Elections(a.ctx, settings)
	if err != nil {
		return err
	}
	for i := range file.Settings {
		file.Settings[i].Config.Matrix = nil // as often as there are settings
	}
	a.advice.Outages = file
	return nil
}

// chooseTimers selects the default timers, or longer ones if those cause needless elections or are
// shorter than a sync may take, because etcd sends no heartbeats during a sync. It counts the needless elections
// only of the timers that it considers.
func (a *advisor) chooseTimers() error {
	for i := defaultFactor; i < len(factors); i++ {
		a.advice.Timer = i
		t := &a.advice.Timers[i]
		t.Hours = quiet.Hours()
		a.run(&t.AdvisedRun, "counting needless elections", []string{"needless_elections"}, a.quiet(i)...)
		if err := a.wait(); err != nil {
			return err
		}
		if t.Values["needless_elections"].High == 0 && t.ElectionMin > a.advice.Disk.Longest {
			break
		}
	}
	return nil
}
