package config

import "github.com/consbench/consbench/bench/workload"

// Proposals returns the parsed manual proposals.
func (c *Config) Proposals() (out []workload.Proposal) {
	for _, s := range c.Propose {
		p, err := workload.ParseProposals(s)
		if err != nil {
			return nil // Validate reports the error
		}
		out = append(out, p...)
	}
	return out
}

func (c *Config) validateProposals() []error {
	var v validation
	for _, s := range c.Propose {
		_, err := workload.ParseProposals(s)
		v.refuse(err != nil, "propose", "%v", err)
	}
	v.refuse(len(c.Propose) > workload.MaxProposals, "propose", "%d values exceed the limit of %d", len(c.Propose), workload.MaxProposals)
	for _, p := range c.Proposals() {
		v.refuse(int(p.To) > c.Replicas(), "propose", "%q: there is no node %d", p, p.To)
		v.refuse(p.At >= c.Duration, "propose", "%q: the measured period ends after %s", p, workload.FormatDuration(c.Duration))
	}
	return v
}
