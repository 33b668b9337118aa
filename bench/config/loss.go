package config

import (
	"errors"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/capability"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/smr"
)

// This file decides whether random loss drops IP packets or whole messages if --packets is not given.

// HasRandomLoss reports whether --loss or a fault drops a share of the messages or packets of a link. A fault
// that drops all of them is a cut.
func (c *Config) HasRandomLoss() bool {
	dropsSome := func(f fault.Fault) bool { return f.Verb == fault.Loss && f.Amount.Probability() < 1 }
	return c.Loss > 0 || slices.ContainsFunc(c.parsedFaults(), dropsSome)
}

// leastRetransmission is the shortest retransmission timeout of Linux's TCP.
const leastRetransmission = 200 * time.Millisecond

// DelayTimesOutTCP reports whether a fault delays messages for so long that TCP would take them for lost.
func (c *Config) DelayTimesOutTCP() bool {
	return slices.ContainsFunc(c.parsedFaults(), func(f fault.Fault) bool {
		return f.Verb == fault.Delay && time.Duration(f.Amount.Max) >= leastRetransmission
	})
}

// defaultPackets models TCP in a simulation with random loss. A lost message delays no other, whereas a lost packet
// can cost TCP most of its throughput.
func defaultPackets(c *Config, _ IsSet) {
	if c.Network == NetworkSim && c.HasRandomLoss() {
		c.Packets = SimulatedPackets
	}
}

// losesOverTCP reports whether c has random loss on a network that has TCP or a model of it.
func (c *Config) losesOverTCP() bool { return c.Network != NetworkInproc && c.HasRandomLoss() }

// hasOneWayCut reports whether a fault silences a link in only one direction.
func (c *Config) hasOneWayCut() bool {
	return slices.ContainsFunc(c.parsedFaults(), func(f fault.Fault) bool { return f.Silences() && f.Arrow == fault.OneWay })
}

// needsPacketsChoice reports whether --packets has no default for c.
func (c *Config) needsPacketsChoice() bool {
	return c.losesOverTCP() && (c.Network == NetworkTCP || c.hasOneWayCut())
}

// checkPacketsChoice returns an error if the user has to give --packets and has not. c is the configuration of in.
func (in *Input) checkPacketsChoice(c *Config, known []smr.Protocol) error {
	isChosen := in.IsSet("packets") && in.Origin("packets") != sharedOrigin("packets")
	switch {
	case isChosen:
		return nil
	case c.Network == NetworkSim && c.Packets != "" && c.hasOneWayCut():
		return errors.New("is required with random loss and a one-way cut, because TCP makes that cut two-way; " +
			"add --packets cubic to lose IP packets under TCP, or --packets none to lose whole messages and keep the cut one-way")
	case c.Network != NetworkTCP || !c.HasRandomLoss():
		return nil
	case c.Refusal(known, capability.MessageFaults) != "": // Validation says what the loss needs.
		return nil
	case c.Refusal(known, capability.Packets) != "":
		return errors.New("is required with random loss over TCP, but this run cannot lose IP packets; " +
			"add --packets none to lose whole messages, which costs TCP far less, or use --network sim")
	}
	return errors.New("is required with random loss over TCP; add --packets cubic to lose IP packets, which needs Linux, " +
		"or --packets none to lose whole messages, which costs TCP far less")
}

// sharePackets gives all simulated variants the model of TCP if one of them has it by default. Otherwise a comparison
// would attribute the effect of TCP to the loss. Beside a live run that loses whole messages, they all do so.
func sharePackets(variants []*Input) {
	configs := resolved(variants)
	isImplied, losesMessages := false, false
	for i, c := range configs {
		isDefault := !variants[i].IsSet("packets")
		isImplied = isImplied || isDefault && c.Packets != ""
		losesMessages = losesMessages || isDefault && c.Network == NetworkInproc && c.HasRandomLoss()
	}
	if !isImplied {
		return
	}
	value := SimulatedPackets
	if losesMessages {
		value = noPackets
	}
	for i, in := range variants {
		if configs[i].Network == NetworkSim {
			in.share("packets", value)
		}
	}
}
