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

// unlikeRun names the defaults of consbench run that the trials lack, because they explain why the two commands report
// different times. Trials with pre-vote get no such line, because their user has chosen the settings or a scenario.
func unlikeRun(all []result.ElectionSetting) doc.Facts {
	if !lackPreVote(all) {
		return nil
	}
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
	text := "the times of consbench run differ, because it defaults to " + strings.Join(lists.Map(flags, doc.Keep), " ")
	return doc.Facts{{Items: []string{text}}}
}
