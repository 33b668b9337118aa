package config

import (
	"cmp"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/capability"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// A Need says that a setting works only on a system that has a capability. It applies whenever the setting
// differs from its default, unless Value or When is set.
type Need struct {
	Capability *capability.Capability
	Value      string             // the need applies only to this value
	When       func(*Config) bool // the need applies only if this returns true
}

// needsNothing declares that a setting works with every backend and protocol.
var needsNothing = []Need{}

// needs declares the capability that a setting needs if it differs from its default.
func needs(c *capability.Capability) []Need { return []Need{{Capability: c}} }

// applies reports whether the value that s has in c has the need.
func (n Need) applies(s *Setting, c *Config) bool {
	if n.When != nil {
		return n.When(c)
	}
	value := s.Value(c).String()
	if n.Value != "" {
		return value == n.Value
	}
	return value != "" && value != s.usualValue()
}

// usualValue returns the default that a run setting has if no other setting changes it.
func (s *Setting) usualValue() string {
	usual := cachedDefaults()
	return s.Value(&usual).String()
}

// SystemOf returns protocol p on the backend that c selects for it.
func (c *Config) SystemOf(p *smr.Protocol) capability.System {
	return capability.Of(p, capability.Placement{
		Simulated: c.Network == NetworkSim,
		Processes: c.Processes,
		Remote:    len(c.Cluster) > 0,
		Started:   c.Start != "",
	})
}

// ProgramHas reports whether the nodes of --exec or --server have a capability. It is for code without the protocols.
func (c *Config) ProgramHas(needed *capability.Capability) bool {
	p := smr.Exec(c.Exec)
	p.Endpoints = c.RunningEndpoints()
	return c.Exec != "" && c.SystemOf(&p).Has(needed)
}

// Systems returns the system of each protocol of the run. It leaves out the protocols that are not known.
func (c *Config) Systems(known []smr.Protocol) (all []capability.System) {
	for _, name := range c.Protocols {
		if p := c.Protocol(known, name); p != nil {
			all = append(all, c.SystemOf(p))
		}
	}
	return all
}

// anyHas reports whether one of the systems has a capability.
func anyHas(systems []capability.System, needed *capability.Capability) bool {
	return slices.ContainsFunc(systems, func(s capability.System) bool { return s.Has(needed) })
}

// Refusal returns why the run cannot use a capability and what to do about it, or "" if it can.
func (c *Config) Refusal(known []smr.Protocol, needed *capability.Capability) string {
	if needed == capability.MessageFaults && c.Packets != "" {
		needed = capability.LinkModels // Every modelled link can then lose, duplicate and reorder packets.
	}
	systems := c.Systems(known)
	for _, system := range systems {
		gap := system.Gap(needed)
		switch {
		case gap == nil || gap.Effect == capability.Ignored:
		case gap.Effect == capability.Skipped && anyHas(systems, needed):
		case gap.OfProtocol && !system.Backend.In(capability.External):
			return gap.String() + "; " + cmp.Or(c.otherProtocols(known, needed), "remove it")
		default:
			return gap.String() + "; " + cmp.Or(gap.Fix, "remove it")
		}
	}
	return ""
}

// otherProtocols suggests the protocols in this program that have a capability. It returns "" if there are none.
func (c *Config) otherProtocols(known []smr.Protocol, needed *capability.Capability) string {
	others := lists.Filter(known, func(p smr.Protocol) bool {
		system := c.SystemOf(&p)
		return system.Has(needed) && !system.Backend.In(capability.External)
	})
	if len(others) == 0 {
		return ""
	}
	return "choose another protocol: " + strings.Join(ProtocolNames(others), " or ")
}

// checkNeeds returns an error if the run cannot use the value of a setting.
func (c *Config) checkNeeds(known []smr.Protocol, s *Setting) error {
	for _, need := range s.Needs {
		if !need.applies(s, c) {
			continue
		}
		if refusal := c.Refusal(known, need.Capability); refusal != "" {
			if s.Name == "read-mode" && c.Like != "" {
				refusal += ", or override the reads of --like with --read-mode log"
			}
			return wrong(s.Name, "%s", refusal)
		}
	}
	return nil
}

// checkBackends returns the first error in the settings that choose where and how many replicas run.
func (c *Config) checkBackends(known []smr.Protocol) error {
	for _, name := range []string{"cluster", "load", "network", "processes", "groups"} {
		if err := c.checkNeeds(known, RunSettings.Find(name)); err != nil {
			return err
		}
	}
	return nil
}

// validateNeeds refuses each setting and each fault that a protocol of the run cannot use.
func (c *Config) validateNeeds(v *validation, known []smr.Protocol) {
	for i := range RunSettings {
		if err := c.checkNeeds(known, &RunSettings[i]); err != nil {
			*v = append(*v, err)
		}
	}
	require := func(needed *capability.Capability, flag, prefix string) {
		refusal := c.Refusal(known, needed)
		v.refuse(refusal != "", flag, "%s%s", prefix, refusal)
	}
	if c.Transcript != nil {
		require(capability.Transcripts, "transcript", "")
	}
	if c.Meter {
		require(capability.Internals, "meter", "")
	}
	for _, text := range c.Faults {
		faults, _ := fault.Parse(text) // Schedule reports syntax errors.
		for _, f := range faults {
			require(f.Verb.Needs(), "fault", f.String()+": ")
			if err := c.checkRegionCut(known, f); err != nil {
				*v = append(*v, err)
			}
		}
	}
}

// skippedNeed returns the capability for whose lack a system skips the value of s in c, or nil if there is none.
func (c *Config) skippedNeed(system capability.System, s *Setting) *capability.Capability {
	for _, need := range s.Needs {
		if gap := system.Gap(need.Capability); gap != nil && gap.Effect == capability.Skipped && need.applies(s, c) {
			return need.Capability
		}
	}
	return nil
}

// SkippedBy returns the names of the settings that apply only to other protocols of the run than p.
func (c *Config) SkippedBy(p *smr.Protocol) (names []string) {
	for i := range RunSettings {
		if s := &RunSettings[i]; c.skippedNeed(c.SystemOf(p), s) != nil {
			names = append(names, s.Name)
		}
	}
	return names
}

// Without returns c with the named settings at their defaults. The names come from [Config.SkippedBy], possibly
// in another version, so it ignores those that it does not know.
func (c Config) Without(names []string) Config {
	for _, name := range names {
		if s := RunSettings.Find(name); s != nil {
			_ = s.Value(&c).Set(s.usualValue()) // TestSkippedSettingsAreReset checks that this succeeds.
		}
	}
	return c
}

// Only returns the configuration that runs one protocol of c by itself, without the options of the others.
func (c Config) Only(known []smr.Protocol, protocol string) Config {
	if p := c.Protocol(known, protocol); p != nil {
		c = c.Without(c.SkippedBy(p))
	}
	c.Protocols = []string{protocol}
	return c.WithClientsOf(protocol)
}
