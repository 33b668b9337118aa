package config

import (
	"fmt"

	"github.com/consbench/consbench/bench/workload"
)

// optionalPercent is a [percent] for which 0% differs from not being set.
type optionalPercent struct{ p **float64 }

func (v optionalPercent) Set(s string) error {
	var share percent
	err := share.Set(s)
	if err == nil {
		*v.p = new(float64(share)) // Copies of the configuration share the previous value.
	}
	return err
}

func (v optionalPercent) String() string {
	if *v.p == nil {
		return ""
	}
	return percent(**v.p).String()
}

func (optionalPercent) Type() string { return "percent" }

// A command depends on the previous one on its key. In EPaxos, it then also waits for the earlier entries
// of the same replica, which may be on the hot key. A closed loop therefore gets enough keys that it
// reuses each of them only after many round trips. The limit keeps a key-value store small.
const (
	keysPerOpenCommand = 16
	spareKeysLimit     = 100_000
)

// conflictKeys returns the default of --keys with --conflicts: the hot key, and at least one key for
// each command that can be in flight.
func (c *Config) conflictKeys() int {
	open := min(max(c.Clients, 0), maxClients) * min(max(c.Inflight, 0), maxInflight)
	if c.Saturate { // The keys must suffice for every probe.
		open = maxKeyedClients
	}
	open = min(open, maxOpenCommands)
	if c.Rate == 0 { // An open loop has far fewer commands in flight than it could have.
		open = max(open, min(keysPerOpenCommand*open, spareKeysLimit))
	}
	return max(ycsbRecords, 1+open)
}

// validateConflicts checks --conflicts against the other settings that choose keys.
func (c *Config) validateConflicts(v *validation) {
	if c.Conflicts == nil {
		return
	}
	share := *c.Conflicts
	v.refuseRange(!(share >= 0 && share <= 1), "conflicts", "%v is out of range: use 0%% to 100%%", percent(share))
	v.refuse(c.Operations().Writes == workload.Insert,
		"conflicts", "cannot be combined with --mix %s, whose inserts choose their own keys; use --mix ycsb-b, which has the same share of reads", c.Mix)
	v.refuse(c.KeyDistribution == workload.Zipfian || c.KeyDistribution == workload.Latest,
		"conflicts", "cannot be combined with --key-distribution %s, because both choose the keys; remove one of them", c.KeyDistribution)
	need, clients := 1+c.Clients, fmt.Sprintf(" and one key for each of the %d clients", c.Clients)
	if c.Rate > 0 {
		clients += " of the open loop"
	}
	if share == 1 {
		need, clients = 1, ""
	}
	if c.Keys >= 0 && c.Keys < need && c.Clients <= maxKeyedClients { // validateWorkload reports the other cases
		*v = append(*v, &FieldError{
			Flag:  "keys",
			Msg:   fmt.Sprintf("%d is too few for --conflicts, which needs the hot key%s; use at least %d, or omit --keys", c.Keys, clients, need),
			After: afterLoad("conflicts", "clients"),
		})
	}
}
