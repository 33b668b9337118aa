package config

import (
	"math"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/capability"
	"github.com/consbench/consbench/bench/workload"
)

// IsRunning reports whether the run uses described servers that consbench does not start: --server with --endpoints.
func (c *Config) IsRunning() bool { return len(c.RunningEndpoints()) > 0 }

// usualTimeout is the default of --timeout.
const usualTimeout = time.Second

// ApplicationTimeout returns the request timeout that --timeout states for the clients of a running cluster, or 0 if the
// user has not given that flag.
func (c *Config) ApplicationTimeout() time.Duration {
	if c.Timeout == usualTimeout && !c.StatesUsualTimeout {
		return 0
	}
	return c.Timeout
}

// RunningEndpoints returns the addresses of the described servers, or nil if consbench starts them.
func (c *Config) RunningEndpoints() []string {
	if !c.IsDescribed() || c.Elsewhere() {
		return nil
	}
	return c.Endpoints
}

// NeedsDriver reports whether only a program with drivers for external clusters can use the setting.
func (s *Setting) NeedsDriver() bool {
	worksWhenRunning := slices.ContainsFunc(s.Needs, func(n Need) bool { return n.Capability.On(capability.RunningServers) })
	return s.Group == GroupService && s.Name != "endpoints" && !worksWhenRunning
}

const (
	// defaultWriteLimit is the default of --storage-limit for a running cluster, in bytes.
	defaultWriteLimit = 64 << 20

	// writeOverhead is the estimated number of bytes that a server stores for one write in addition to its value.
	writeOverhead = 150

	// ownKeys is the most keys that consbench writes to a running cluster for its trial and its checks, apart from one
	// for each fault and each change of leader.
	ownKeys = 10

	// leastPace is the least result of [Config.Pace].
	leastPace = 100
)

// WritePlan is the most that the load of a run is expected to store.
type WritePlan struct {
	Keys, Writes uint64
	Bytes        uint64 // of all writes, because many servers keep old versions for some time
}

// PlannedCommands returns how many commands an open loop is expected to send in one run, including its warm-up.
func (c *Config) PlannedCommands() float64 {
	measured := float64(c.Rate * c.Duration.Seconds())
	warmup := float64(float64(c.OpeningRate()) * c.Warmup.Seconds())
	return measured + warmup
}

// PlannedWrites returns what an open loop writes in one run, including its warm-up.
func (c *Config) PlannedWrites() WritePlan {
	writes := math.Ceil(float64(c.PlannedCommands() * (1 - c.Operations().Reads)))
	keys := writes + ownKeys
	if !c.AllowLostWrites {
		keys = min(float64(c.Keys), writes) + ownKeys
	}
	writes += ownKeys
	bytes := min(float64(writes*float64(c.Size+writeOverhead)), math.MaxInt64/2)
	return WritePlan{Keys: uint64(keys), Writes: uint64(writes), Bytes: uint64(bytes)}
}

// Size returns the bytes in round figures.
func (p WritePlan) Size() string {
	unit := uint64(1 << 10)
	if p.Bytes >= 10<<20 {
		unit = 1 << 20
	}
	return workload.Size((p.Bytes + unit - 1) / unit * unit).String()
}

// Pace returns how many requests per second a running cluster gets from the checks and the cleanup.
func (c *Config) Pace() float64 { return max(c.Rate, leastPace) }

// rateIsRequired is the error for a closed loop on a cluster that consbench has not started.
const rateIsRequired = "is required for a running cluster, which may serve other users; add one, such as --rate 100/s"

// validateRunning applies the rules that protect a running cluster.
func (c *Config) validateRunning(v *validation) {
	if !c.IsRunning() {
		return
	}
	c.validatePairs(v)
	c.validateClients(v)
	c.validateUntilRecovered(v)
	v.refuse(len(c.Protocols) > 1, "protocol", "cannot be combined with a running cluster; run the two separately")
	v.refuse(c.Nodes != c.servers(), "nodes", "--endpoints gives the number of nodes of a running cluster; remove this setting")
	v.refuse(c.Rate == 0 && !c.Saturate, "rate", rateIsRequired)
	v.refuse(c.Cold, "cold-start", "a running cluster has no cold start; remove this setting")
	limit := workload.Size(defaultWriteLimit)
	if c.Service.StorageLimit > 0 {
		limit = workload.Size(c.Service.StorageLimit)
	}
	if plan := c.PlannedWrites(); c.Rate > 0 && plan.Bytes > uint64(limit) {
		v.refuse(true, "storage-limit", "the run would write up to %s in %s writes to %s keys, which exceeds the limit of %v; "+
			"lower --rate, --duration or --size, or add --storage-limit %[1]s if the servers have that much room",
			plan.Size(), workload.Count(plan.Writes), workload.Count(plan.Keys), limit)
	}
}
