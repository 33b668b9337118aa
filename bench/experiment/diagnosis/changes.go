package diagnosis

import (
	"slices"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/cost"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// change relieves one limit of a simulation.
type change struct {
	limit    string
	resource result.Resource // the bottleneck that it relieves, if a run can name one
	// apply relieves the limit by a factor, also where a fault sets it. It leaves a configuration without that limit
	// as it is, and does not modify what the configuration points to.
	apply func(c *config.Config, factor int)
	// concerns reports whether the change is worth trying for a run. If it is nil, it always is.
	concerns func(*config.Config, *result.Run) bool
	// removes names the limit of another change, if this one removes that limit instead of relieving it by the factor.
	removes string
}

// changes lists what a diagnosis tries. No change weakens durability or consistency, or lowers the load. If the run
// sets --pipeline, --batch-wait or --forward always, the diagnosis also tries it without each of them.
var changes = []change{
	{limit: "link bandwidth", resource: result.ResourceLink, apply: func(c *config.Config, factor int) {
		c.Bandwidth *= int64(factor)
		relieveFaults(c, fault.Slow, factor)
	}},
	{limit: "delay", apply: func(c *config.Config, factor int) {
		divide(factor, &c.Delay, &c.Jitter)
		relieveFaults(c, fault.Delay, factor)
	}},
	{limit: "client delay", apply: func(c *config.Config, factor int) {
		if c.ClientDelay != nil {
			c.ClientDelay = new(*c.ClientDelay / time.Duration(factor))
		}
	}},
	{limit: "loss", resource: result.ResourceTCPCongestion, apply: func(c *config.Config, factor int) {
		divide(factor, &c.Loss)
		relieveFaults(c, fault.Loss, factor)
	}},
	{limit: "sync latency", resource: result.ResourceDisk, apply: func(c *config.Config, factor int) {
		c.SetSyncs(c.Syncs().Faster(factor), "")
		relieveFaults(c, fault.DiskSlow, factor)
	}},
	{limit: "group commit", apply: func(c *config.Config, _ int) {
		if c.Fsync == "always" {
			c.Fsync = "batch"
		}
	}},
	{limit: "disk bandwidth", resource: result.ResourceDisk, apply: func(c *config.Config, factor int) {
		c.DiskBandwidth *= int64(factor)
	}},
	{limit: "state machine", resource: result.ResourceApply, apply: func(c *config.Config, factor int) {
		divide(factor, &c.ApplyLatency)
	}},
	{limit: "CPU", resource: result.ResourceCPU, apply: inModel(func(m *cost.Model, factor int) {
		divide(factor, &m.Turn, &m.Receive, &m.ReceiveByte, &m.Send, &m.SendByte)
		divide(factor, &m.Propose, &m.ProposeByte, &m.Entry, &m.Apply, &m.ApplyByte)
	})},
	{limit: "interface", resource: result.ResourceInterface, apply: func(c *config.Config, factor int) {
		if rate := c.InterfaceRate(); rate > 0 {
			c.Interface = new(rate * int64(factor))
		}
	}},
	{
		limit: "client CPU", resource: result.ResourceGenerator,
		apply:    inModel(func(m *cost.Model, factor int) { divide(factor, &m.Client) }),
		concerns: func(c *config.Config, _ *result.Run) bool { return c.Cores > 0 }, // Clients otherwise cost nothing.
	},
	{limit: "cores", resource: result.ResourceSharedCPUs, apply: func(c *config.Config, factor int) { c.Cores *= factor }},
	{limit: "window", resource: result.ResourceWindow, apply: func(c *config.Config, factor int) { c.Window *= factor }},
	{limit: "pipeline", resource: result.ResourcePipeline, apply: func(c *config.Config, factor int) { c.Pipeline *= factor }},
	{
		limit: "unlimited pipeline", removes: "pipeline", resource: result.ResourcePipeline,
		apply: func(c *config.Config, _ int) { c.Pipeline = 0 },
	},
	{limit: "batch wait", resource: result.ResourceBatchWait, apply: func(c *config.Config, factor int) {
		divide(factor, &c.BatchWait)
	}},
	{
		limit: "no batch wait", removes: "batch wait", resource: result.ResourceBatchWait,
		apply: func(c *config.Config, _ int) { c.BatchWait = 0 },
	},
	{limit: "forwarding", apply: func(c *config.Config, _ int) {
		if c.Forward == config.ForwardAlways {
			c.Forward = config.ForwardAuto
		}
	}},
	{
		limit:    "batch size",
		apply:    func(c *config.Config, factor int) { c.Batch *= factor },
		concerns: func(c *config.Config, _ *result.Run) bool { return c.Batch < config.Defaults().Batch },
	},
	moreClients,
	{
		limit: "snapshot size",
		apply: func(c *config.Config, factor int) { c.Keys = max(c.Keys/factor, 1) },
		concerns: func(c *config.Config, r *result.Run) bool {
			return c.KeyValue() && (r.Totals.Installs > 0 || r.Totals.Snapshots > 0 && c.DiskBandwidth > 0)
		},
	},
	{
		limit:    "snapshot transfers",
		apply:    func(c *config.Config, factor int) { c.Retain *= factor },
		concerns: func(_ *config.Config, r *result.Run) bool { return r.Totals.Installs > 0 },
	},
	{
		limit:    "shorter timers",
		apply:    shortenTimers,
		concerns: func(c *config.Config, _ *result.Run) bool { return len(c.Faults) > 0 || c.Loss > 0 },
	},
	{
		limit: "longer timers",
		apply: func(c *config.Config, factor int) {
			c.ElectionMin *= time.Duration(factor)
			c.ElectionMax *= time.Duration(factor)
		},
		concerns: func(_ *config.Config, r *result.Run) bool { return len(r.Elections)+len(r.Livelocks) > 0 },
	},
}

// overlaps reports whether one of two changes removes the limit that the other relieves.
func (ch change) overlaps(other change) bool {
	return ch.removes == other.limit || other.removes == ch.limit
}

// moreClients is not tried alone if a resource was exhausted. The clients would only lengthen its queue, which can
// look like more throughput in a short run.
var moreClients = change{
	limit: "clients", resource: result.ResourceClients,
	apply: func(c *config.Config, factor int) { c.Clients *= factor },
	concerns: func(c *config.Config, r *result.Run) bool {
		hasRoom := !r.Limit.Saturated || r.Limit.Batches
		return hasRoom && r.Capacity == nil && !hasUsers(c, r) && !r.Limit.Is(result.ResourceRate)
	},
}

// Relieve returns c with factor times as much of a resource. c must have one protocol.
func Relieve(c config.Config, resource result.Resource, factor int) config.Config {
	for _, ch := range changes {
		if ch.resource == resource && ch.removes == "" {
			ch.apply(&c, factor)
		}
	}
	return c
}

func divide[T ~int64 | ~float64](factor int, amounts ...*T) {
	for _, amount := range amounts {
		*amount /= T(factor)
	}
}

// relieveFaults makes the faults with one verb milder.
func relieveFaults(c *config.Config, verb fault.Verb, factor int) {
	schedule, _ := c.Schedule() // The run has validated it.
	c.Faults = lists.Map(schedule, func(f fault.Fault) string {
		if f.Verb == verb {
			f.Amount.Bandwidth *= int64(factor)
			divide(factor, &f.Amount.Min, &f.Amount.Max)
			divide(factor, &f.Amount.Percent)
		}
		return f.String()
	})
}

// inModel returns a function that applies edit to a copy of the cost model.
func inModel(edit func(m *cost.Model, factor int)) func(*config.Config, int) {
	return func(c *config.Config, factor int) {
		original := c.Work().For(c.Protocols[0], c.Nodes)
		if original == nil {
			return
		}
		edited := *original
		edit(&edited, factor)
		if edited != *original {
			c.CostModel = &edited
		}
	}
}

// shortenTimers divides the timers by at most factor. The timeout stays twice as long as an election, which takes a
// round trip and two syncs.
func shortenTimers(c *config.Config, factor int) {
	least := 2 * (c.Trip() + 2*c.SlowSync())
	for factor > 1 && c.ElectionMin/time.Duration(factor) < least {
		factor /= 2
	}
	divide(factor, &c.ElectionMin, &c.ElectionMax, &c.Heartbeat)
}

// changedFlags returns the flags in which changed differs from base.
func changedFlags(base, changed *config.Config) (flags []string) {
	for _, s := range lists.Pointers(config.RunSettings) {
		values := []string{s.Value(changed).String()}
		if values[0] == s.Value(base).String() {
			continue
		}
		if s.Name == "fault" {
			values = lists.Filter(changed.Faults, func(f string) bool { return !slices.Contains(base.Faults, f) })
		}
		for _, value := range values {
			flags = append(flags, config.Flag{Setting: s, Value: value}.String())
		}
	}
	return flags
}
