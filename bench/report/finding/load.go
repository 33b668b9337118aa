package finding

import (
	"fmt"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/overload"
	"github.com/consbench/consbench/bench/result/values"
)

// noCommands finds that the load was too light to send a command in the measured period. The throughput of 0 then says
// nothing about the cluster.
func noCommands(c *config.Config, r *result.Run) []Finding {
	clientsWereIdle := r.Commands.Offered == 0 && r.Throughput == 0 && r.Unavailable == 0
	if !clientsWereIdle || r.Interrupted {
		return nil
	}
	const lowRate = "the rate is too low for so short a run; "
	var reason string
	switch {
	case c.RateTrace != nil:
		reason = lowRate + "raise --rate-scale, or replay a longer recording"
	case len(c.Phases) > 0:
		reason = lowRate + "raise the rates or the lengths in --phase"
	case c.Rate > 0:
		reason = lowRate + "raise --duration or --rate"
	case c.MeanPause() > 0:
		reason = "all clients were pausing; raise --duration or --clients"
	default:
		return nil
	}
	return []Finding{{Detail: reason}}
}

// overCapacity finds a run that seems to keep up, although a resource is too slow for the requested rate. Its value is
// the capacity.
func overCapacity(c *config.Config, r *result.Run) []Finding {
	if !r.Limit.ExceedsCapacity() || r.Interrupted {
		return nil
	}
	f := Finding{Value: values.Figure{Value: c.Rate / r.Limit.BusyAtRate}, Before: values.Figure{Value: c.Rate}}
	f.Detail = "this run was too short to show that"
	if offered := overload.OfferedRate(r); offered < f.Value.Value {
		f.Detail = "the random arrivals of this run offered only " + doc.Number(offered) + "/s"
	}
	return []Finding{f}
}

func overCapacityText(f Finding) string {
	return fmt.Sprintf("the cluster cannot sustain %s/s, because its capacity is at most about %s/s; %s",
		doc.Number(f.Before.Value), doc.Number(f.Value.Value), f.Detail)
}

// smallPart finds a replay that has few of its file's requests, unless the user chose where it starts.
func smallPart(c *config.Config, _ *result.Run) []Finding {
	const smallShare = 0.1
	replayed, all := c.ReplayedRequests()
	if c.RateFrom != "" || float64(replayed) >= smallShare*float64(all) {
		return nil
	}
	text := fmt.Sprintf("the run replays only the first %s of the recorded load, with %s; a longer -d replays more, "+
		"and if the load varies, --rate-from peak selects its busiest part", doc.Short(c.Duration), c.ReplayedPart())
	return []Finding{{Detail: text}}
}

// HasRoom reports whether the load, and not the cluster, limited the throughput apart from outages. limit may be nil.
func HasRoom(limit *result.Bottleneck) bool {
	limit = limit.WhileServing()
	return limit != nil && limit.Resource.IsLoad() && !limit.NearlyFull()
}
