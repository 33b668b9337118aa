// Package capability says what works where.
//
// A [System] is a protocol on a [Backend]. The table in table.go has one [Capability] for each ability that some
// system lacks. It names the backends that have the ability, gives the reason for each one that does not, and reads
// what a protocol declares in its [smr.Protocol].
//
// Settings, faults and metrics name the capabilities that they need, in packages config, fault and measure. Other
// code asks [System.Has] or [System.Gap] instead of asking which backend runs. A test generates
// docs/your-system/what-works-where.md from the same declarations.
package capability

import "github.com/consbench/consbench/bench/smr"

// A Backend is a way to run the replicas of a protocol. Each is one bit, so a Backend can also hold a set.
type Backend uint16

// The backends.
const (
	Simulation       Backend = 1 << iota // cores in simulated time
	InProcess                            // cores in this process, in real time
	Processes                            // cores in child processes, with --processes
	Remote                               // cores on the nodes of --cluster
	Library                              // a library with its own goroutines, transport and log
	SimulatedProgram                     // the nodes of --exec in simulated time
	LiveProgram                          // the nodes of --exec in real time
	StartedServers                       // an external cluster from --start
	ExistingServers                      // an external cluster at --endpoints
	DescribedServers                     // the servers that --server starts
	RunningServers                       // the servers of --server at --endpoints

	All Backend = 1<<iota - 1
)

// Sets of backends.
const (
	Cores    = Simulation | InProcess | Processes | Remote
	Programs = SimulatedProgram | LiveProgram | DescribedServers | RunningServers
	External = StartedServers | ExistingServers
)

// In reports whether b is in a set of backends.
func (b Backend) In(set Backend) bool { return b&set != 0 }

// A Placement holds the settings that choose among the backends of a protocol.
type Placement struct {
	Simulated bool // --network sim
	Processes bool // --processes
	Remote    bool // --cluster
	Started   bool // --start
}

// A System is a protocol on the backend that runs it.
type System struct {
	Protocol *smr.Protocol
	Backend  Backend
}

// Of returns the system that runs p. It may lack what the placement asks for, such as [SimulatedTime].
func Of(p *smr.Protocol, at Placement) System {
	s := System{Protocol: p}
	switch {
	case p.Service != nil && at.Started:
		s.Backend = StartedServers
	case p.Service != nil:
		s.Backend = ExistingServers
	case p.Library != nil:
		s.Backend = Library
	case p.IsDescribed() && len(p.Endpoints) > 0:
		s.Backend = RunningServers
	case p.IsDescribed():
		s.Backend = DescribedServers
	case p.Command != "" && at.Simulated:
		s.Backend = SimulatedProgram
	case p.Command != "":
		s.Backend = LiveProgram
	case at.Simulated:
		s.Backend = Simulation
	case at.Remote:
		s.Backend = Remote
	case at.Processes:
		s.Backend = Processes
	default:
		s.Backend = InProcess
	}
	return s
}

// Simulated returns the system that runs p if a simulation is requested.
func Simulated(p *smr.Protocol) System { return Of(p, Placement{Simulated: true}) }

// CanSimulate reports whether p can run in simulated time.
func CanSimulate(p *smr.Protocol) bool { return Simulated(p).Has(SimulatedTime) }

// A Capability is a row of the table.
type Capability struct {
	on    Backend // the backends that have it
	gaps  []gap   // all other backends
	rules []rule  // what a protocol must also have on those backends
}

// A rule returns why a protocol lacks a capability, or nil if it has no objection.
type rule func(System) *Gap

// A gap is a cell of the table that says why some backends lack a capability.
type gap struct {
	of     Backend
	effect Effect
	reason string // as in [Gap]
	fix    string
}

// On reports whether backend b has the capability, at least for some protocols.
func (c *Capability) On(b Backend) bool { return b.In(c.on) }

// Backends returns the set of backends that have the capability, at least for some protocols.
func (c *Capability) Backends() Backend { return c.on }

// An Effect says what happens to a setting if a system lacks a capability that the setting needs.
type Effect uint8

// The effects.
const (
	// Refused means that the command does not start.
	Refused Effect = iota
	// Skipped means that the setting applies only to the other protocols of the command, with a warning. It is
	// refused if none of them has the capability.
	Skipped
	// Ignored means that the command runs, and warns that the setting has no effect.
	Ignored
)

// A Gap describes a capability that a system lacks.
type Gap struct {
	Effect     Effect
	Subject    string // the protocol or the backend, such as "hashicorp" or "a simulation"
	Reason     string // continues the subject, as in "uses its own network"
	Fix        string // what to do instead; empty if the setting can only be removed
	OfProtocol bool   // the backend has the capability, so another protocol may have it too
}

// String returns the subject and the reason.
func (g *Gap) String() string { return g.Subject + " " + g.Reason }

// Has reports whether s has a capability.
func (s System) Has(c *Capability) bool { return s.Gap(c) == nil }

// Gap returns why s lacks a capability, or nil if s has it.
func (s System) Gap(c *Capability) *Gap {
	for _, g := range c.gaps {
		if s.Backend.In(g.of) {
			return &Gap{Effect: g.effect, Subject: s.subject(g), Reason: g.reason, Fix: g.fix}
		}
	}
	for _, check := range c.rules {
		if g := check(s); g != nil {
			return g
		}
	}
	return nil
}

// subject names what lacks a capability: the backend of s, or its protocol if no other backend would help.
func (s System) subject(g gap) string {
	if s.Backend.In(Cores) && g.of&Cores == Cores {
		return s.Protocol.Name
	}
	switch s.Backend {
	case Simulation:
		return "a simulation"
	case InProcess:
		return "a live run"
	case Processes:
		return "a run with --processes"
	case Remote:
		return "a run with --cluster"
	case SimulatedProgram, LiveProgram:
		return "the program of --exec"
	case DescribedServers:
		return "a server of --server"
	case RunningServers:
		return "a running cluster"
	case StartedServers, ExistingServers:
		return "an external cluster"
	}
	return s.Protocol.Name
}

// define returns a capability that the backends in on have. It panics unless every other backend is in exactly one
// of the gaps, so a new backend must state its answer in every row.
func define(on Backend, gaps ...gap) *Capability {
	covered := on
	for _, g := range gaps {
		if g.of.In(covered) {
			panic("capability: a row names a backend twice")
		}
		covered |= g.of
	}
	if covered != All {
		panic("capability: a row omits a backend")
	}
	return &Capability{on: on, gaps: gaps}
}

// onlyIf limits c to the protocols that have a property. The effect and the reason apply to the others.
func (c *Capability) onlyIf(has func(*smr.Protocol) bool, effect Effect, reason string) *Capability {
	return c.onlyIfExplained(has, effect, func(*smr.Protocol) string { return reason })
}

// onlyIfExplained is like onlyIf, with a reason that depends on the protocol.
func (c *Capability) onlyIfExplained(has func(*smr.Protocol) bool, effect Effect, reason func(*smr.Protocol) string) *Capability {
	c.rules = append(c.rules, func(s System) *Gap {
		p := s.Protocol
		if has(p) {
			return nil
		}
		return &Gap{Effect: effect, Subject: p.Name, Reason: reason(p), OfProtocol: true}
	})
	return c
}

// unlessStarted refuses c for the servers of --start if objection returns a reason for their protocol.
func (c *Capability) unlessStarted(objection func(*smr.Protocol) string) *Capability {
	c.rules = append(c.rules, func(s System) *Gap {
		if s.Backend != StartedServers || objection(s.Protocol) == "" {
			return nil
		}
		return &Gap{Effect: Refused, Subject: s.Protocol.Name, Reason: objection(s.Protocol), OfProtocol: true}
	})
	return c
}

func refused(of Backend, reason string) gap { return gap{of: of, effect: Refused, reason: reason} }
func skipped(of Backend, reason string) gap { return gap{of: of, effect: Skipped, reason: reason} }
func ignored(of Backend, reason string) gap { return gap{of: of, effect: Ignored, reason: reason} }

// instead adds what the user can do about g.
func (g gap) instead(fix string) gap {
	g.fix = fix
	return g
}
