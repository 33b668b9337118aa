package config

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/capability"
	"github.com/consbench/consbench/bench/smr"
)

// packetsSetting moves the link settings and link faults below TCP.
var packetsSetting = Setting{
	Name: "packets", Group: "Network", Key: "network.packets",
	Help: "apply delay, loss, bandwidth and link faults to IP packets instead of whole messages, " +
		"and use this TCP congestion control; a simulation models cubic, and a live run needs Linux (see docs/hardware/packet-loss.md)",
	Kind: "none|cubic|bbr|reno", Common: []string{noPackets, "cubic", "bbr", "reno"},
	Example: "cubic", Default: noPackets,
	DefaultHelp: "none; cubic in a simulation with random loss; required with random loss and --network tcp or a one-way cut",
	Field:       func(c *Config) any { return (*congestionControl)(&c.Packets) },
	Needs:       needs(capability.Packets),
	Derive:      defaultPackets,
}

// noPackets is the value of --packets with which links carry whole messages.
const noPackets = "none"

// SimulatedPackets is the only congestion control that a simulation models.
const SimulatedPackets = "cubic"

// congestionControl is the value of --packets. Only the kernel knows which names exist.
type congestionControl string

func (v *congestionControl) Set(s string) error {
	const maxLength = 15 // Linux's TCP_CA_NAME_MAX, without the final zero
	name := strings.ToLower(s)
	if name == noPackets {
		*v = ""
		return nil
	}
	otherCharacters := strings.Trim(name, "abcdefghijklmnopqrstuvwxyz0123456789_")
	if name == "" || len(name) > maxLength || otherCharacters != "" {
		return fmt.Errorf("%q is not the name of a congestion control; use cubic, bbr, reno or none", s)
	}
	*v = congestionControl(name)
	return nil
}

func (v *congestionControl) String() string { return cmp.Or(string(*v), noPackets) }
func (*congestionControl) Type() string     { return "name" }

// RealPackets reports whether the links of the run act below the TCP of the kernel.
func (c *Config) RealPackets() bool { return c.Packets != "" && c.Network != NetworkSim }

// TCPWarmup returns the time that TCP's congestion window needs to reach its usual size, or 0 without --packets.
// Slow start takes up to ten round trips. Under loss it overshoots, and a run that measured the following decline
// could report more than twice the lasting throughput.
func (c *Config) TCPWarmup() time.Duration {
	const slowStartTrips, lossyTrips = 10, 100
	const longest = 10 * time.Second // Live comparisons repeat the warm-up many times.
	if c.Packets == "" {
		return 0
	}
	warmup := slowStartTrips * c.Trip()
	if c.Loss > 0 {
		warmup = lossyTrips * c.Trip()
	}
	return min(warmup.Round(100*time.Millisecond), longest)
}

// validatePackets refuses --packets for replicas that have no TCP connections, or no model of them.
func (c *Config) validatePackets(v *validation, known []smr.Protocol) {
	if c.Packets == "" {
		return
	}
	v.refuse(!c.RealPackets() && c.Packets != SimulatedPackets, "packets",
		"a simulation models only %s, not %s; use %[1]s or none, or a live run on Linux with --network tcp",
		SimulatedPackets, c.Packets)
	v.refuse(c.RealPackets() && c.Listen != "", "listen",
		"cannot be combined with --packets, whose replicas are in a private network; remove it")
	for _, system := range c.Systems(known) {
		if system.Backend == capability.InProcess && c.Network != NetworkTCP {
			fix := "use --network tcp"
			if c.RunsProgram() { // It refuses that network.
				fix = "use consbench compare " + system.Protocol.Name + " exec, which gives each side its own network"
			}
			v.refuse(true, "packets", "%s sends no packets with --network %s; %s", system.Protocol.Name, c.Network, fix)
			return
		}
	}
}
