package config

import (
	"slices"
	"strconv"
	"strings"

	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/topology"
	"github.com/consbench/consbench/bench/workload"
)

// maxRegionWeight is the highest weight of a region in --client-regions.
const maxRegionWeight = 1000

// splitWeight splits an element of --client-regions, such as us-east-1=3, into the region and its
// weight. The weight is 1 if there is none, and 0 if it is invalid.
func splitWeight(m *topology.Matrix, element string) (region string, weight int) {
	name, number, weighted := strings.CutLast(element, "=")
	if !weighted || slices.Contains(m.Regions, element) {
		return element, 1
	}
	weight, err := strconv.Atoi(strings.TrimSpace(number))
	if err != nil || weight < 1 || weight > maxRegionWeight {
		weight = 0
	}
	return strings.TrimSpace(name), weight
}

// clientRegions returns the names and the weights in --client-regions.
func (c *Config) clientRegions(m *topology.Matrix) (names []string, weights []int) {
	for _, element := range c.ClientRegions {
		name, weight := splitWeight(m, element)
		names = append(names, name)
		weights = append(weights, weight)
	}
	return names, weights
}

// ClientWeights returns the weight of each region in [Config.ClientPlaces], or nil if they all have
// the same weight.
func (c *Config) ClientWeights() []int {
	m := c.World()
	if m == nil || len(c.ClientRegions) == 0 {
		return nil
	}
	_, weights := c.clientRegions(m)
	if least := slices.Min(weights); least == 0 || least == slices.Max(weights) { // ValidateRegions reports a 0
		return nil
	}
	return weights
}

// FewestClients returns the lowest number of clients of which each region's share is at least one.
func (c *Config) FewestClients() int {
	weights := c.ClientWeights()
	if weights == nil {
		return max(1, len(c.ClientPlaces()))
	}
	total, least := lists.Sum(weights), slices.Min(weights)
	return (total + least - 1) / least
}

// ClientSessions returns a number that is higher than those of all clients' sessions. The regions
// take session numbers in turn, so with weights, the lighter regions leave some numbers unused.
func (c *Config) ClientSessions() int {
	weights := c.ClientWeights()
	if weights == nil || c.Clients < 1 {
		return c.Clients
	}
	return len(weights) * slices.Max(workload.Apportion(c.Clients, weights))
}

// validateClientRegions checks --client-regions, and that there are enough clients for it.
func (c *Config) validateClientRegions(m *topology.Matrix) (errs []error) {
	names, weights := c.clientRegions(m)
	for i, weight := range weights {
		if weight == 0 {
			errs = append(errs, wrong("client-regions", "%q has an invalid weight: use a whole number from 1 to %d, such as %s=3", c.ClientRegions[i], maxRegionWeight, names[i]))
		}
	}
	if !everywhere(m, c.ClientRegions) {
		errs = append(errs, c.validateNames(m, "client-regions", names)...)
	}
	limit := maxClients
	if c.Keys > 0 {
		limit = maxKeyedClients
	}
	switch fewest := c.FewestClients(); {
	case c.Clients < 1 || c.Clients > limit: // validateWorkload reports these
	case c.Clients < fewest && c.ClientWeights() == nil:
		errs = append(errs, wrong("clients", "%d is too few for %d regions; use at least one client per region, or fewer --client-regions", c.Clients, fewest))
	case c.Clients < fewest:
		errs = append(errs, wrong("clients", "%d is too few for the weights of --client-regions, because a region would get less than one client; use at least %d", c.Clients, fewest))
	case c.ClientSessions() > limit:
		errs = append(errs, wrong("clients", "%d is too many for the weights of --client-regions, with which a region can have at most %d clients", c.Clients, limit/len(weights)))
	}
	return errs
}
