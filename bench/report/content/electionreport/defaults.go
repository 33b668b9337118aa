package electionreport

import (
	"slices"
	"strconv"
	"strings"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// lackPreVote reports whether the trials of all settings are known to have run without pre-vote, and were free to use
// it. Programs and servers decide for themselves, and the published distributions have fixed settings.
func lackPreVote(all []result.ElectionSetting) bool {
	return !slices.ContainsFunc(all, func(s result.ElectionSetting) bool {
		return s.Config.PreVote || s.Series != nil || s.Config.Protocol == smr.ExecName || isPublished(s)
	})
}

// unlikeRun explains why the trials and consbench run report different times. A series of failovers is such a run, and
// the published distributions are not compared with one.
func unlikeRun(all []result.ElectionSetting) doc.Facts {
	if slices.ContainsFunc(all, func(s result.ElectionSetting) bool { return s.Series != nil || isPublished(s) }) {
		return nil
	}
	text := "the times of consbench run differ, because its cluster is not idle"
	if lackPreVote(all) { // Otherwise the user has chosen the settings or a scenario.
		text += ", and because it defaults to " + defaultsOfRun(all)
	}
	return doc.Facts{{Items: []string{text}}}
}

// defaultsOfRun returns the flags for the defaults of consbench run that trials without pre-vote lack.
func defaultsOfRun(all []result.ElectionSetting) string {
	run := config.Defaults()
	c := &all[0].Config
	followsRegions := c.Topology != "" // Both commands then derive the size and the timers alike.
	var flags []string
	if !followsRegions && !slices.Contains(sizes(all), run.Nodes) {
		flags = append(flags, "-n "+strconv.Itoa(run.Nodes))
	}
	if !followsRegions && shareTimeout(all) && c.ElectionMin == run.ElectionMin && c.Heartbeat != run.Heartbeat {
		flags = append(flags, "--heartbeat "+doc.Short(int64(run.Heartbeat)))
	}
	flags = append(flags, "--pre-vote")
	return strings.Join(lists.Map(flags, doc.Keep), " ")
}
