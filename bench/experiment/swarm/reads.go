package swarm

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/workload"
)

// KeyValue describes the key-value workload of a case. Case.Keys and Case.Size give the size of
// the store.
type KeyValue struct {
	ReadMode      smr.ReadMode `json:"read_mode"`
	ReadRatio     float64      `json:"read_ratio"`
	Mix           string       `json:"mix,omitempty"`             // the YCSB workload whose keys and writes are used; "" = uniform updates
	MaxClockDrift float64      `json:"max_clock_drift,omitempty"` // of leases
	ApplyLatency  Time         `json:"apply_latency,omitempty"`
	Sticky        bool         `json:"sticky,omitempty"` // clients read from a replica until it fails them, even if it is deposed
}

// operations returns the workload of the clients.
func (k KeyValue) operations() workload.Mix {
	if k.ReadMode == "" {
		return workload.Mix{}
	}
	named, _ := workload.NamedMix(k.Mix)
	return workload.Mix{Reads: k.ReadRatio, Writes: named.Writes, Keys: cmp.Or(named.Keys, workload.Uniform)}
}

// validateKeyValue returns an error for an invalid key-value workload.
func (c *Case) validateKeyValue() error {
	k := c.KeyValue
	_, named := workload.NamedMix(k.Mix)
	switch {
	case k == KeyValue{}:
		return nil
	case !slices.Contains(smr.ReadModes(), k.ReadMode):
		return fmt.Errorf("case: key_value.read_mode must be one of %v", smr.ReadModes())
	case k.Mix != "" && !named:
		return fmt.Errorf("case: key_value.mix must be one of %s", strings.Join(workload.MixNames(), ", "))
	case !share(k.ReadRatio) || k.ApplyLatency < 0 || k.ApplyLatency > maxSpan:
		return fmt.Errorf("case: key_value.read_ratio must be between 0 and 1, and key_value.apply_latency between 0 and an hour")
	case c.Keys == 0 || c.Bandwidth > 0:
		return fmt.Errorf("case: key_value needs keys above 0 and no bandwidth")
	case c.Rate == 0 && k.ReadRatio > .99:
		return fmt.Errorf("case: a key_value.read_ratio above 0.99 needs a rate, because reads may take no time")
	case k.ReadMode != smr.ReadLease:
		return nil
	}
	for _, faults := range [][]Fault{c.Faults, c.Lasting} {
		if len(withinDrift(faults, k.MaxClockDrift)) < len(faults) {
			return fmt.Errorf("case: in lease mode no clock may jump, each drift must name its node, and the drifts of a node must together stay within key_value.max_clock_drift")
		}
	}
	return nil
}

// withinDrift returns the faults without those that could take a clock beyond the bound of a lease.
// Simultaneous drifts multiply. All drifts count as simultaneous, so that shrinking can move them.
func withinDrift(faults []Fault, bound float64) []Fault {
	type direction struct {
		node   int
		faster bool
	}
	gained := map[direction]float64{}
	return slices.DeleteFunc(slices.Clone(faults), func(f Fault) bool {
		if f.Kind != Drift {
			return f.Kind == Jump
		}
		d := direction{f.Node, f.P > 0}
		total := (1+gained[d])*(1+f.P) - 1
		if f.Node == 0 || f.Side != 0 || max(total, -total) > bound+1e-12 {
			return true
		}
		gained[d] = total
		return false
	})
}
