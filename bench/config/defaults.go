package config

import (
	"cmp"
	"time"

	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/workload"
)

// Fixed values that have no flag.
const (
	drainTime  = 10 * time.Second
	batchBytes = 64 << 10
)

// MaxDuration is the longest measured period of a run without a recorded load.
const MaxDuration = 24 * time.Hour

// The default link delay and jitter in simulation.
const (
	virtualDelay  = time.Millisecond
	virtualJitter = 200 * time.Microsecond
)

// Defaults returns the configuration of consbench run without flags, except for the link delays of
// simulation, which [Config.Completed] adds. A program can therefore start from Defaults and choose
// another network without inheriting a delay.
func Defaults() Config { return RunSettings.defaults() }

// defaults returns a Config with the defaults that depend on no other setting.
func (t Settings) defaults() Config {
	c := Config{Drain: drainTime, BatchBytes: batchBytes}
	for i := range t {
		s := &t[i]
		if s.Var != nil || s.Default == "" {
			continue
		}
		if err := s.Value(&c).Set(s.Default); err != nil {
			panic("config: default of --" + s.Name + ": " + err.Error()) // the tests cover every table
		}
	}
	return c
}

// Completed returns c with the default link delays of consbench run if c needs them. It needs them
// for a closed loop in a simulation where nothing takes time, because simulated time would never
// advance. It also shortens the duration of an open loop to the time that its count takes.
func (c Config) Completed() Config {
	c.followCount()
	if _, _, is := c.instant(); is && c.Delay == 0 && c.Topology == "" {
		c.Delay = virtualDelay
		c.Jitter = cmp.Or(c.Jitter, virtualJitter)
	}
	return c
}

func defaultNodes(c *Config, _ IsSet) {
	if n := c.servers(); n > 0 {
		c.Nodes = max(len(c.Cluster), n)
		return
	}
	if n := len(c.Cluster); n > 0 {
		c.Nodes = fault.InitialVoters(c.operations(), n)
		return
	}
	if m := c.homes(); m != nil {
		c.Nodes = cmp.Or(len(m.Homes), len(m.Regions))
	}
}

func defaultDelay(c *Config, _ IsSet) {
	if c.Network == NetworkSim && c.Regions() == 0 {
		c.Delay = virtualDelay
	}
}

func defaultJitter(c *Config, isSet IsSet) {
	if c.Network == NetworkSim && c.Regions() == 0 && !isSet("delay") {
		c.Jitter = virtualJitter
	}
}

// DefaultJitterShare returns the jitter as a share of the delay if both have their defaults, and otherwise 0.
func (c *Config) DefaultJitterShare() float64 {
	if c.Delay != virtualDelay || c.Jitter != virtualJitter {
		return 0
	}
	return float64(c.Jitter) / float64(c.Delay)
}

func followLoad(c *Config, isSet IsSet) {
	c.FollowPhases()
	c.followTrace(isSet)
}

// regionalDuration is the default duration of a simulated key-value workload in a closed loop across
// regions, without a cost model. In five seconds, a distant region would send too few writes for a median. It
// applies up to a share of reads, because the number of reads that take no time grows without limit
// as writes become rare.
const (
	regionalDuration = time.Minute
	regionalReads    = 0.95
)

func defaultDuration(c *Config, isSet IsSet) {
	followLoad(c, isSet)
	hasEnoughWrites := c.KeyValue() && c.ReadRatio <= regionalReads
	simulatesRegions := c.Network == NetworkSim && c.Topology != ""
	closedLoop := c.Rate == 0 && len(c.Phases) == 0
	if hasEnoughWrites && simulatesRegions && closedLoop && c.Cost == "" {
		c.Duration = regionalDuration
	}
	if c.UntilRecovered && !c.LoadVaries() {
		c.Duration = failoverWait
	}
	if c.Count > 0 && !c.LoadVaries() {
		c.Duration = cmp.Or(c.timeForCount(), countLimit)
	}
}

// defaultClients sets the number of sessions for an open loop. There are enough for one second without a response, and
// for [Config.longestCutWithReads], up to a million commands in flight.
func defaultClients(c *Config, _ IsSet) {
	if c.Rate == 0 {
		if len(c.Propose) > 0 {
			c.Clients = 0
		}
		return
	}
	rate := c.Rate
	if t := c.RateTrace; t != nil {
		_, rate = t.Rates(0, t.Length())
	}
	waiting := rate * (time.Second + c.longestCutWithReads()).Seconds()
	c.Clients = 1024
	for float64(c.Clients*openInflight) < waiting && c.Clients < 1<<14 {
		c.Clients *= 2
	}
}

// openInflight is the default in-flight limit of a session in an open loop, which is the highest
// possible. With a limit of one, arrivals would soon wait for a free session on a slow cluster.
const openInflight = 64

func defaultInflight(c *Config, _ IsSet) {
	if c.Rate > 0 {
		c.Inflight = openInflight
	}
}

func defaultSize(c *Config, _ IsSet) {
	if c.Mix != "" {
		c.Size = ycsbRecordSize
	}
	if c.Payload == PayloadName {
		c.Size = workload.NamedSize
	}
	if c.Exec != "" {
		c.Size = execSize
	}
}

func defaultWarmup(c *Config, _ IsSet) {
	c.Warmup = max(c.Warmup, c.TCPWarmup())
	if c.Cold {
		c.Warmup = 0
	}
}

// checkedKeys is few enough keys that clients contend for them and that each history can be checked
// quickly.
const checkedKeys = 100

func defaultKeys(c *Config, _ IsSet) {
	if c.Check == CheckLinearizable || c.Exec != "" {
		c.Keys = checkedKeys
	}
	if c.KeyValue() {
		c.Keys = ycsbRecords
	}
	if c.Conflicts != nil {
		c.Keys = c.conflictKeys()
	}
}

func defaultElectionTimeout(c *Config, _ IsSet) {
	if c.Like == LikeEtcd {
		c.ElectionMin, c.ElectionMax = serviceElectionMin, 2*serviceElectionMin
	} else if c.Elsewhere() || c.IsDescribed() {
		c.ElectionMin = max(serviceElectionMin, serviceHeartbeats*serverHeartbeat(c))
		c.ElectionMax = 2 * c.ElectionMin
	} else if c.Regions() > 0 {
		c.ElectionMin, c.ElectionMax = 4*regionalHeartbeat(c), 8*regionalHeartbeat(c)
	}
}

func defaultHeartbeat(c *Config, _ IsSet) {
	if c.Like == LikeEtcd {
		c.Heartbeat = serviceHeartbeat
	} else if c.Elsewhere() || c.IsDescribed() {
		c.Heartbeat = serverHeartbeat(c)
	} else if c.Regions() > 0 {
		c.Heartbeat = regionalHeartbeat(c)
	}
}

// serverHeartbeat returns etcd's default heartbeat interval, or that of the topology if it is longer.
func serverHeartbeat(c *Config) time.Duration {
	if c.Regions() == 0 {
		return serviceHeartbeat
	}
	return max(serviceHeartbeat, regionalHeartbeat(c))
}

// regionalHeartbeat returns the longest round trip of the topology, rounded up to a multiple of 50
// ms. etcd's tuning guide suggests one heartbeat per round trip and an election timeout of ten
// round trips. Four to eight are enough here, because only the network takes time.
func regionalHeartbeat(c *Config) time.Duration {
	const step = 50 * time.Millisecond
	return max((c.LongestTrip() + step - 1).Truncate(step), step)
}
