package config

import (
	"github.com/consbench/consbench/bench/capability"
	"github.com/consbench/consbench/bench/workload"
)

var interfaceSetting = Setting{
	Name: "interface", Group: "Network", Key: "network.interface",
	Help: "bandwidth of each simulated replica's network interface, per direction, such as 1Gbit/s. " +
		"All its peers and clients share it, unlike --bandwidth. 0 means unlimited",
	Example: "1Gbit/s", DefaultHelp: "that of --cost, or unlimited",
	Field:  func(c *Config) any { return interfaceValue{c} },
	Needs:  needs(capability.ServerModels),
	Except: except(simpleTrials),
}

// leastInterface keeps the time for the largest message far from an overflow, in bytes per second.
const leastInterface = 1000

// InterfaceRate returns the bytes per second of each replica's network interface, or 0 if it is unlimited.
func (c *Config) InterfaceRate() int64 {
	if model := c.Work(); model != nil {
		return model.Bandwidth
	}
	return 0
}

func (c *Config) validateInterface(v *validation) {
	if rate := c.Interface; rate != nil {
		v.refuseRange(*rate != 0 && *rate < leastInterface,
			"interface", "%d bytes per second is out of range: use at least 1kB/s, or 0 for no limit", *rate)
	}
}

// interfaceValue is the value of --interface.
type interfaceValue struct{ c *Config }

func (v interfaceValue) Set(s string) error {
	rate, _, err := workload.ParseBandwidth(s)
	if err == nil {
		v.c.Interface = new(int64(rate))
	}
	return err
}

func (v interfaceValue) String() string {
	if v.c.Interface == nil {
		return ""
	}
	return workload.Bandwidth(*v.c.Interface).String()
}

func (interfaceValue) Type() string { return "bandwidth" }
