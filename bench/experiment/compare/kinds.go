package compare

import (
	"strings"

	"github.com/consbench/consbench/bench/result"
)

// The default load of a program has reads and writes. A built-in protocol that is compared with it gets the same load,
// but has no separate figures, because it passes both kinds through its log.

// separatesKinds reports whether s has separate figures for the reads and the writes of the default load.
func separatesKinds(s *result.Sample) bool {
	_, isKeyValue := s.Values["read.offered"]
	_, hasOutage := s.Values["write.unavailable"]
	return hasOutage && !isKeyValue
}

// treatsKindsAlike reports whether the figures of all commands in s also hold for its reads and for its writes.
func treatsKindsAlike(s *result.Sample) bool {
	_, isKeyValue := s.Values["read.offered"]
	return !isKeyValue && !separatesKinds(s) && !s.Hidden.Has(result.AspectInternals)
}

// ofAllCommands returns the metric of all commands that corresponds to one of reads or of writes. It returns any other
// metric unchanged.
func ofAllCommands(metric string) string {
	switch family, statistic, _ := strings.Cut(metric, "."); {
	case family != "read" && family != "write":
		return metric
	case statistic == "unavailable":
		return statistic
	default:
		return "response." + statistic
	}
}
