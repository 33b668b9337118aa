package overload

import (
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/result"
)

// BusyAtRate returns the least utilization that the busiest resource would have at exactly the rate that cfg requests.
// The random arrivals of a run can fall short of that rate, and so suggest room that is not there. Above 1, the cluster
// cannot sustain the rate. The result is 0 if it is unknown, or if the rate did not limit the run.
func BusyAtRate(run *result.Run, cfg *config.Config) float64 {
	b := run.Limit
	if !b.Is(result.ResourceRate) || !Stationary(cfg) || run.Throughput == 0 {
		return 0
	}
	return b.Busy * proportionalShare(cfg, b.Busiest) * cfg.Rate / run.Throughput
}

// proportionalShare returns the least share of a resource's work that grows in proportion to the rate. Larger batches
// can save the rest.
func proportionalShare(cfg *config.Config, resource result.Resource) float64 {
	const mostHeaderBytes = 200 // of a message or a record that holds one command
	size := cfg.MeanSize()
	payload := size / (size + mostHeaderBytes)
	switch resource {
	case result.ResourceApply:
		return 1
	case result.ResourceLink, result.ResourceInterface:
		return payload
	case result.ResourceDisk:
		if cfg.DiskBandwidth > 0 && cfg.Fsync != "always" { // Otherwise its syncs may be what keeps it busy.
			return payload
		}
	}
	return 0
}
