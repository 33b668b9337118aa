package wording

import (
	"strings"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/result"
)

// remedies has the advice for each resource that a run can exhaust. The first row that applies is used.
var remedies = []struct {
	resource result.Resource
	applies  func(*config.Config) bool // nil if the row always does
	advice   string
}{
	{result.ResourceElections, nil, "raise --election-timeout"},
	{result.ResourceWindow, nil, "raise --window"},
	{result.ResourcePipeline, nil, "raise --pipeline"},
	{result.ResourceLink, func(c *config.Config) bool { return c.Bandwidth > 0 }, "raise --bandwidth, or lower --size"},
	{result.ResourceLink, nil, "use a faster link, or a smaller --size"},
	{result.ResourceInterface, nil, "raise --interface, or lower --size"},
	{result.ResourceTCPCongestion, func(c *config.Config) bool { return c.Loss > 0 }, "lower --loss or --size"},
	{result.ResourceTCPCongestion, nil, "use a better network, or a smaller --size"},
	{result.ResourceTCPSendBuffer, nil, "lower --size, or raise net.ipv4.tcp_wmem on real servers"},
	{result.ResourceTCPReceiveWindow, nil, "lower --size, or raise net.ipv4.tcp_rmem on real servers if the receivers keep up"},
	{result.ResourceDisk, func(c *config.Config) bool { return c.Fsync == "always" }, "use --fsync batch, or a faster disk"},
	{result.ResourceDisk, func(c *config.Config) bool { return c.DiskBandwidth > 0 }, "raise --disk-bandwidth, or lower --size"},
	{result.ResourceDisk, nil, "use a faster disk, or a smaller --size"},
	{result.ResourceApply, nil, "lower --apply-latency"},
	{result.ResourceDevice, nil, "the cluster could do more, so set --bandwidth or remove --packets"},
	{result.ResourceGenerator, func(c *config.Config) bool { return len(c.Cluster) > 0 || c.Processes }, "add load generators with --load"},
	{result.ResourceGenerator, nil, "the cluster may be able to do more, so give consbench more or faster CPUs"},
	{result.ResourceSharedCPUs, isSimulated, "raise --cores"},
	{result.ResourceSharedCPUs, nil, "use more or faster CPUs, or separate machines"},
	{result.ResourceCPU, isSimulated, "use a faster CPU in --cost"},
	{result.ResourceCPU, nil, "use faster CPUs"},
	{result.ResourceUnknown, isSimulated, "no measured resource was exhausted; " + useDiagnose},
	{result.ResourceUnknown, func(c *config.Config) bool { return c.RealPackets() && (c.Exec != "" || c.Start != "") },
		"TCP may be the limit, but it is not measured for other programs, so compare with another --packets"},
	{result.ResourceUnknown, nil, "no measured resource was exhausted, so more load may raise the throughput"},
}

// useDiagnose is the advice if the observations of a simulation do not single out one cause.
const useDiagnose = "use run --diagnose to measure what would help"

// isSimulated reports whether c simulates protocol cores, and not a program.
func isSimulated(c *config.Config) bool { return c.Network == config.NetworkSim && c.Exec == "" }

// withRemedy appends to text what changes the bottleneck b of a run of c.
func withRemedy(text string, c *config.Config, b *result.Bottleneck) string {
	return strings.TrimSuffix(text+"; "+remedy(c, b.WhileServing()), "; ")
}

// remedy says what changes the bottleneck b of a run of c, or returns "".
func remedy(c *config.Config, b *result.Bottleneck) string {
	resource := b.Resource
	hasOtherCandidate := b.Also != nil || b.AtOtherTimes != nil && !b.AtOtherTimes.Is(result.ResourceOutage)
	switch {
	case resource.IsLoad() && b.ExceedsCapacity():
		resource = b.Busiest
	case resource.IsLoad():
		return loadRemedy(c, b)
	case resource == result.ResourceBatchWait:
		return "lower --batch-wait, or add clients to fill the batches"
	case b.Users.CrowdedOut():
		return "repeat the run on a quiet machine"
	case !b.Saturated && resource != result.ResourceUnknown:
		return ""
	case hasOtherCandidate && isSimulated(c):
		return useDiagnose
	case hasOtherCandidate:
		return "use compare to test which change helps"
	case b.Batches && resource == result.ResourcePipeline:
		return "raise --pipeline, or add clients to make its requests larger"
	case b.Batches && !c.Saturate:
		return "more load may still raise the throughput, because batches grow, so " + moreLoad(c)
	}
	for _, row := range remedies {
		if row.resource == resource && (row.applies == nil || row.applies(c)) {
			return row.advice
		}
	}
	return ""
}

// loadRemedy is [remedy] for a run that its load limited.
func loadRemedy(c *config.Config, b *result.Bottleneck) string {
	advice := "for capacity, " + moreLoad(c)
	switch {
	case c.Rate > 0 && b.Is(result.ResourceClients):
		return "raise --clients"
	case len(c.Faults) > 0, c.Saturate: // Such a run does not ask for the capacity, or has searched for it.
		return ""
	case !b.FreeCPU || c.CanSaturate():
		return advice
	case c.Groups > 1 || c.Exec != "": // They have no cost model.
		return advice + " and add --network tcp"
	}
	return advice + ", and add " + waysToSpendCPUTime
}

// moreLoad returns the advice that leads from a run of c to the capacity of its cluster.
func moreLoad(c *config.Config) string {
	external := len(c.Endpoints) > 0 // It may serve other users, so --clients max is refused.
	switch {
	case external && c.RateTrace != nil:
		return "replace --rate-file with a higher --rate"
	case external && c.Rate > 0:
		return "raise --rate"
	case external:
		return "raise --clients"
	case c.RateTrace != nil:
		return "replace --rate-file with --clients max"
	case len(c.Phases) > 0:
		return "replace --phase with --clients max"
	case c.Rate > 0:
		return "replace --rate with --clients max"
	}
	return "use --clients max"
}
