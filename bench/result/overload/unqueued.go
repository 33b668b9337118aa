package overload

import (
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/result"
)

// Unqueued returns the longest response time that the delays of a run and of its faults explain without a queue.
func Unqueued(run *result.Run, cfg *config.Config) time.Duration {
	return time.Duration(responseTrips * roundTrip(run, cfg))
}
