package config

import (
	"cmp"
	"strings"

	"github.com/consbench/consbench/bench/capability"
	"github.com/consbench/consbench/bench/smr"
)

// The values of --forward. [Config.Forward] is empty for forwardNever.
const (
	ForwardAuto   = "auto"   // clients that cannot reach the leader send to a follower, which forwards their commands
	ForwardAlways = "always" // clients send to the nearest replica
	forwardNever  = "never"
)

var forwardChoices = []string{ForwardAuto, ForwardAlways, forwardNever}

// forwardSetting decides whether clients send commands through followers. Only a cut of a region can keep clients from
// the leader. Without one, auto acts like never, which is then the stored value.
var forwardSetting = Setting{
	Name: "forward", Group: "Cluster", Key: "cluster.forward",
	Help: "when clients send to a follower, which forwards their commands to the leader: auto if a fault cuts them off from " +
		"the leader, always to use the nearest replica as through a load balancer, or never (see docs/runs/regions.md)",
	Kind: strings.Join(forwardChoices, "|"), Choices: forwardChoices,
	Example: ForwardAlways, Default: forwardNever, DefaultHelp: ForwardAuto,
	Field: func(c *Config) any { return (*forwarding)(&c.Forward) },
	Needs: []Need{
		{Capability: capability.Forwarding, Value: ForwardAlways},
		{Capability: capability.NoForwarding, Value: forwardNever},
	},
	Except: except(idleTrials, Exclusion{From: InAdvise, Reason: "it assumes that clients send to the leader; remove the flag"}),
	Derive: func(c *Config, _ IsSet) {
		c.Forward = ""
		if c.CutsRegions() {
			c.Forward = ForwardAuto
		}
	},
	Applies:      func(c *Config) bool { return c.Forward == ForwardAlways || c.CutsRegions() },
	DerivedAfter: "fault",
}

// forwarding is the value of --forward.
type forwarding string

// Set implements [Value].
func (v *forwarding) Set(text string) error {
	*v = forwarding(text)
	if text == forwardNever {
		*v = ""
	}
	return nil
}

// String implements [Value].
func (v *forwarding) String() string { return cmp.Or(string(*v), forwardNever) }

// Type implements [Value].
func (v *forwarding) Type() string { return "name" }

func (c *Config) validateForward(v *validation) {
	isKnown := c.Forward == "" || c.Forward == ForwardAuto || c.Forward == ForwardAlways
	v.refuse(!isKnown, "forward", "%q is not one of %s", c.Forward, strings.Join(forwardChoices, ", "))
}

// ForwardOf returns [Config.Forward] if it has an effect on protocol p, and otherwise "".
func (c *Config) ForwardOf(p *smr.Protocol) string {
	isIdle := c.Forward == "" || c.Forward == ForwardAuto && !c.CutsRegions()
	if isIdle || !c.SystemOf(p).Has(capability.Forwarding) {
		return ""
	}
	return c.Forward
}
