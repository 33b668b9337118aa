package measure

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// SplitRegion splits a metric name such as response.p99@eu-west-1 into the name in the registry and
// the region. The region is empty for a metric of the whole run. The name of a period takes the place of
// a region, here and in all functions that accept one.
func SplitRegion(name string) (metric, region string) {
	metric, region, _ = strings.Cut(name, "@")
	return metric, region
}

// InRegion is the inverse of [SplitRegion].
func InRegion(metric, region string) string {
	if region == "" {
		return metric
	}
	return metric + "@" + region
}

// HasRegions reports whether results also have a metric of the registry for the clients in each region.
func HasRegions(metric string) bool { return Lookup(metric).Has(perRegion) }

// The names of the periods that do not belong to a phase.
const (
	Before = "before" // until the first fault or operation
	During = "during" // while a fault is in force that ends within the measured period
	After  = "after"  // the last period
)

// The names of the periods of a run with an upgrade.
const (
	OldVersion    = "old"   // until the first restart
	MixedVersions = "mixed" // from then until the last member has been upgraded
	NewVersion    = "new"
)

// VersionPeriods lists those names in order of time.
var VersionPeriods = []string{OldVersion, MixedVersions, NewVersion}

// PhaseName returns the name of the period of a phase. Phases are numbered from 1.
func PhaseName(number int) string { return "phase" + strconv.Itoa(number) }

var phaseName = regexp.MustCompile(`^phase[1-9][0-9]*$`)

// IsPeriod reports whether a period can have the given name. A region may have the same one.
func IsPeriod(name string) bool {
	return name == Before || name == During || name == After || slices.Contains(VersionPeriods, name) || phaseName.MatchString(name)
}

// HasPeriods reports whether results also have a metric of the registry for each period.
func HasPeriods(metric string) bool { return Lookup(metric).Has(perPeriod) }

// NotPerPeriod returns the error for a period that follows a metric without [HasPeriods].
func NotPerPeriod(metric string) error {
	return fmt.Errorf("%s is not measured per period; a period can follow only throughput, offered, acknowledged, "+
		"lag.*, at_risk and the latencies response.*, read.*, write.* and commit.*", metric)
}

// in returns m restricted to the clients in a region, or to a period.
func (m Metric) in(region string) (Metric, error) {
	switch {
	case IsPeriod(region) && HasPeriods(m.Name):
	case IsPeriod(region) && !HasRegions(m.Name):
		return Metric{}, NotPerPeriod(m.Name)
	case !HasRegions(m.Name) && HasPeriods(m.Name):
		return Metric{}, fmt.Errorf("%s is not measured per region, and %q is not a period; the periods are "+
			"before, during, after, phase1, phase2 and so on", m.Name, region)
	case !HasRegions(m.Name):
		return Metric{}, fmt.Errorf("%s is not measured per region; a region can follow only response.*, service.*, "+
			"read.*, write.*, offered, acknowledged, unavailable, downtime and availability", m.Name)
	case region == "":
		return Metric{}, fmt.Errorf("the region after @ is missing: name one, as in %s@eu-west-1", m.Name)
	}
	m.Name = InRegion(m.Name, region)
	return m, nil
}
