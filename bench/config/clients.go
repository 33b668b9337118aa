package config

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/wal"
	"github.com/consbench/consbench/bench/workload"
)

// clientsMax is the value of --clients that sets [Config.Saturate].
const clientsMax = "max"

// clientsValue is the value of --clients: a number, max, or a number for each protocol.
type clientsValue struct{ c *Config }

func (v clientsValue) Set(s string) error {
	if s == clientsMax {
		v.c.Saturate, v.c.ClientsByProtocol = true, nil
		return nil
	}
	if n, err := workload.ParseCount(s); err == nil {
		v.c.Clients, v.c.Saturate, v.c.ClientsByProtocol = n, false, nil
		return nil
	}
	counts := map[string]int{}
	for part := range strings.SplitSeq(s, ",") {
		protocol, count, _ := strings.Cut(strings.TrimSpace(part), "=")
		n, err := workload.ParseCount(count)
		if err != nil || protocol == "" {
			return v.Refuse(s)
		}
		if _, repeated := counts[protocol]; repeated {
			return fmt.Errorf("%q is given twice", protocol)
		}
		counts[protocol] = n
	}
	v.c.setClientsByProtocol(counts)
	return nil
}

// Refuse is like [plain.Refuse].
func (clientsValue) Refuse(s string) error {
	if strings.Contains(s, "=") {
		return fmt.Errorf("%q is not a number for each protocol, such as raft=64,epaxos=256", s)
	}
	return fmt.Errorf("%q is not a whole number or max", s)
}

func (v clientsValue) String() string {
	counts := v.c.ClientsByProtocol
	switch {
	case v.c.Saturate:
		return clientsMax
	case len(counts) == 0:
		return strconv.Itoa(v.c.Clients)
	}
	part := func(protocol string) string { return protocol + "=" + strconv.Itoa(counts[protocol]) }
	return strings.Join(lists.Map(slices.Sorted(maps.Keys(counts)), part), ",")
}

func (clientsValue) Type() string { return "number" }

func (c *Config) setClientsByProtocol(counts map[string]int) {
	c.Saturate, c.ClientsByProtocol = false, counts
	c.Clients = slices.Max(slices.Collect(maps.Values(counts)))
}

// SetClients replaces --clients max with the numbers that the searches chose, in the order of c.Protocols.
func (c *Config) SetClients(chosen []int) {
	counts := map[string]int{}
	for i, protocol := range c.Protocols {
		counts[protocol] = chosen[i]
	}
	c.setClientsByProtocol(counts)
	if slices.Min(chosen) == c.Clients {
		c.ClientsByProtocol = nil
	}
}

// WithClientsOf returns c with the clients of one of its protocols.
func (c Config) WithClientsOf(protocol string) Config {
	if n, listed := c.ClientsByProtocol[protocol]; listed {
		c.Clients, c.ClientsByProtocol = n, nil
	}
	return c
}

// CanSaturate reports whether c accepts --clients max.
func (c *Config) CanSaturate() bool { return len(c.Endpoints) == 0 && c.hasCapacity() }

// hasCapacity reports whether something other than the window can limit the throughput without faults. A disk
// with group commit cannot, because one sync covers any number of commands.
func (c *Config) hasCapacity() bool {
	syncsEachEntry := c.SyncLatency > 0 && c.Policy() == wal.Always
	return c.RanksThroughput() || c.Packets != "" || c.ApplyLatency > 0 || c.DiskBandwidth > 0 || syncsEachEntry
}

// RefuseSearch returns an error if c has --clients max, for a command that needs a fixed load.
func (c *Config) RefuseSearch() error {
	if !c.Saturate {
		return nil
	}
	return wrong("clients", "max works only with run, compare and sweep; use the number that run --clients max chooses")
}

// validateClients checks the values of --clients that are not one number.
func (c *Config) validateClients(v *validation) {
	switch {
	case !c.Saturate:
	case len(c.Endpoints) > 0:
		v.refuse(true, "clients", "max would saturate the cluster of --endpoints, which may serve other users; "+
			"give a number, or use --start for a cluster of your own")
	case !c.hasCapacity():
		limits := "--cost epyc, --bandwidth, --interface or --apply-latency"
		if c.Exec != "" {
			limits = "--bandwidth"
		} else if c.Groups > 1 {
			limits = "--bandwidth or --apply-latency"
		}
		*v = append(*v, &FieldError{
			Flag: "clients",
			Msg: "max would find no capacity, because only the window can limit this simulation; add " + limits +
				", or use --network tcp",
			After: []string{"network", "cost", "interface", "bandwidth", "apply-latency"},
		})
	}
	if len(c.ClientsByProtocol) == 0 {
		return
	}
	for _, protocol := range c.Protocols {
		fewest := max(c.FewestClients(), len(c.Generators))
		v.refuse(c.ClientsByProtocol[protocol] < fewest,
			"clients", "%s needs a number of at least %d, as in %[1]s=%[3]d", protocol, fewest, max(fewest, c.Clients))
	}
}
