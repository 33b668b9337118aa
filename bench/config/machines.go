package config

import (
	"strconv"

	"github.com/consbench/consbench/bench/capability"
	"github.com/consbench/consbench/bench/smr"
)

// defaultNetwork selects TCP for remote nodes and external clusters.
func defaultNetwork(c *Config, _ IsSet) {
	if c.Exec != "" {
		c.Network = NetworkInproc
	}
	if len(c.Cluster) > 0 || c.Elsewhere() {
		c.Network = NetworkTCP
	}
}

// defaultProcesses is true for remote nodes, where each replica runs in its own process.
func defaultProcesses(c *Config, _ IsSet) { c.Processes = len(c.Cluster) > 0 }

// IsLocal reports whether addr, in the form HOST:PORT, is a loopback address.
func IsLocal(addr string) bool {
	host, _, err := splitHostPort(addr)
	return err == nil && (host == "localhost" || isLoopbackIP(host))
}

// CheckAddress returns an error that names flag if addr is not a valid server address.
func CheckAddress(flag, addr string) error {
	host, port, err := splitHostPort(addr)
	if err != nil || host == "" {
		return wrong(flag, "%q is not HOST:PORT, such as 10.0.0.7:7000", addr)
	}
	if n, err := strconv.Atoi(port); err != nil || n < 1 || n > 65535 {
		return wrong(flag, "%q in %q is not a port from 1 to 65535", port, addr)
	}
	return nil
}

// CheckListen returns an error that names flag if addr is not a valid listen address. Port 0 means
// any free port.
func CheckListen(flag, addr string) error {
	_, port, err := splitHostPort(addr)
	if err != nil {
		return wrong(flag, "%q is not HOST:PORT, such as 0.0.0.0:7000", addr)
	}
	if n, err := strconv.Atoi(port); err != nil || n < 0 || n > 65533 { // a node also uses the next two ports
		return wrong(flag, "%q in %q is not a port from 0 to 65533", port, addr)
	}
	return nil
}

// CheckSecurity returns an error if addr is not a loopback address and neither certs nor insecure
// is set, or if both are set.
func CheckSecurity(flag, addr, certs string, insecure bool) error {
	switch {
	case certs != "" && insecure:
		return wrong("insecure", "cannot be combined with --certs; remove --insecure")
	case certs == "" && !insecure && !IsLocal(addr):
		return wrong(flag, "%s is not a loopback address, so it needs --certs; create certificates with consbench certs "+
			"(--insecure would let anybody on the network control the nodes)", addr)
	}
	return nil
}

// maxGenerators is the maximum number of load generators in a run.
const maxGenerators = 64

// validateGenerators checks the addresses of remote load generators.
func (c *Config) validateGenerators(v *validation) {
	n := len(c.Generators)
	if n == 0 {
		return
	}
	for _, addr := range c.Generators {
		err := CheckAddress("load", addr)
		switch {
		case err != nil:
		case len(c.Cluster) > 0:
			err = CheckSecurity("load", addr, c.Certs, c.Insecure)
		case !IsLocal(addr):
			err = wrong("load", "%s is on another machine, and local replicas accept only local connections; add --cluster", addr)
		}
		if err != nil {
			*v = append(*v, err)
			break
		}
	}
	v.refuse(n > maxGenerators, "load", "%d load generators exceed the limit of %d", n, maxGenerators)
	v.refuse(c.Clients < n, "clients", "%d is too few for %d load generators; each needs at least one", c.Clients, n)
}

// validateMachines checks the addresses of remote nodes.
func (c *Config) validateMachines(v *validation, known []smr.Protocol) {
	c.validateGenerators(v)
	if len(c.Cluster) == 0 {
		fix := c.fixOn(known, capability.Cores, "add --cluster")
		v.refuse(c.Certs != "", "certs", "applies only to remote nodes; %s", fix)
		v.refuse(c.Insecure && len(c.Endpoints) == 0, "insecure", "applies only to remote nodes and to --endpoints; %s", fix)
		return
	}
	for _, addr := range c.Cluster {
		err := CheckAddress("cluster", addr)
		if err == nil {
			err = CheckSecurity("cluster", addr, c.Certs, c.Insecure)
		}
		if err != nil {
			*v = append(*v, err)
			break // one error is enough when several addresses have the same problem
		}
	}
	c.validateHosts(v)
	v.refuse(!c.Processes, "processes", "cannot be turned off with --cluster, because each remote replica runs in its own process")
}
