package finding

import (
	"slices"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/support/lists"
)

// LimitsModel reports whether the caveat says that the answer rests on a model of the machine or of the
// workload that leaves out what the sides differ in.
func (k CaveatKind) LimitsModel() bool {
	return slices.Contains([]CaveatKind{FreeSyncs, IndependentSyncs, FreeWork, FreeGroupWork, LiveOnlySetting, NoPauses, NoConflicts}, k)
}

// modelLimits returns the caveats for simulations of configs whose settings have effects that are not simulated.
func modelLimits(configs []config.Config) (out []Caveat) {
	differ := func(settings ...string) bool {
		return slices.ContainsFunc(settings, func(name string) bool {
			setting := config.RunSettings.Find(name)
			return len(lists.Distinct(configs, func(c config.Config) string { return setting.Value(&c).String() })) > 1
		})
	}
	some := func(is func(config.Config) bool) bool { return slices.ContainsFunc(configs, is) }
	add := func(kind CaveatKind, applies bool) {
		if applies {
			out = append(out, Caveat{Kind: kind})
		}
	}
	syncsToDisk := some(func(c config.Config) bool { return c.Storage == config.StorageDisk && c.Durable() })
	timesSyncs := some(func(c config.Config) bool { return c.SyncLatency > 0 })
	timesWork := some(func(c config.Config) bool { return c.Cost != "" })
	separateLogs := some(func(c config.Config) bool { return c.GroupLog == config.GroupLogSeparate && c.Groups > 1 })

	add(FreeSyncs, !timesSyncs && (syncsToDisk || differ("storage")))
	add(IndependentSyncs, separateLogs)
	differsInWork := differ("batch", "size", "groups", "active-groups", "sleep", "rate", "clients", "inflight")
	hasGroups := some(func(c config.Config) bool { return c.Groups > 1 })
	add(FreeWork, differsInWork && !timesWork && !hasGroups)
	add(FreeGroupWork, differsInWork && hasGroups)
	add(LiveOnlySetting, differ("gogc", "verify-all"))
	add(NoPauses, differ("election-timeout") && chosenSettings(configs)["election-timeout"])
	return out
}
