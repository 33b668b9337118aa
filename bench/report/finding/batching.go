package finding

import (
	"slices"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// BatchingCosts returns the names of the metrics that show what a batch wait or a limited pipeline saves, if the sides
// differ in one of these settings. Reports then show them beside the latency that the setting adds.
func BatchingCosts(sides []result.Side) []string {
	configs := lists.Map(lists.Pointers(sides), configOf)
	configs = lists.Filter(configs, func(c config.Config) bool { return c.Nodes > 0 })
	if !differIn(configs, "batch-wait") && !differIn(configs, "pipeline") {
		return nil
	}
	if slices.ContainsFunc(sides, func(s result.Side) bool { return has(&s, "messages/op") }) {
		return []string{"messages/op", "fsyncs/op"}
	}
	return []string{"messages/commit", "fsyncs/commit"}
}
