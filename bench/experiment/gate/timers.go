package gate

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/workload"
)

// suiteTimeout is the longest election timeout for which the times of the workloads are written.
const suiteTimeout = 300 * time.Millisecond

// timerFlags returns the timers that the user set, as alternating names and values.
func (s suite) timerFlags() (flags []string) {
	if slices.Contains(s.Named, "election-timeout") {
		timeouts := workload.Range{Min: &s.Config.ElectionMin, Max: &s.Config.ElectionMax}
		flags = append(flags, "election-timeout", timeouts.String())
	}
	if slices.Contains(s.Named, "heartbeat") {
		flags = append(flags, "heartbeat", workload.FormatDuration(s.Config.Heartbeat))
	}
	return flags
}

// timeScale returns the whole factor by which the user's timers lengthen a workload with faults.
func (s suite) timeScale() time.Duration {
	if s.timerFlags() == nil {
		return 1
	}
	return max(1, (s.Config.ElectionMax+suiteTimeout-1)/suiteTimeout)
}

var (
	scheduledTime = regexp.MustCompile(`(--duration| at| for| every| jitter) (\d+m?s)`)
	offeredRate   = regexp.MustCompile(`--rate (\d+k?)/s`)
)

// scaled returns the flags of w, with a schedule that is longer by a factor. The rate is lower by that factor, so
// that a replica misses as many commands as before. A workload without faults does not change.
func (w *Workload) scaled(factor time.Duration) string {
	if factor == 1 || !strings.Contains(w.flags, "--fault") {
		return w.flags
	}
	flags := scheduledTime.ReplaceAllStringFunc(w.flags, func(text string) string {
		parts := scheduledTime.FindStringSubmatch(text)
		length, _ := time.ParseDuration(parts[2]) // The pattern matches only valid values.
		return parts[1] + " " + workload.FormatDuration(factor*length)
	})
	return offeredRate.ReplaceAllStringFunc(flags, func(text string) string {
		rate, _ := strconv.Atoi(strings.Replace(offeredRate.FindStringSubmatch(text)[1], "k", "000", 1))
		return "--rate " + strconv.Itoa(max(1, rate/int(factor))) + "/s"
	})
}
