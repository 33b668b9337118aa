package gate

import (
	"context"
	"fmt"

	"github.com/consbench/consbench/bench/experiment/gate/revision"
	"github.com/consbench/consbench/bench/internal/run/environment"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// otherVersion names the version of consbench that recorded a baseline. It returns "" unless that is known to differ
// from the running one.
func otherVersion(recorded, running *result.Environment) string {
	before, now := toolVersion(recorded), toolVersion(running)
	bothKnown := before != "" && before != environment.Unversioned && now != environment.Unversioned
	switch {
	case bothKnown && before != now:
		return before
	case recorded.Definitions != running.Definitions:
		return fmt.Sprintf("metric definitions %d", recorded.Definitions)
	case recorded.MetricSet != running.MetricSet:
		return fmt.Sprintf("metric set %d", recorded.MetricSet)
	}
	return ""
}

// toolVersion returns the commit or else the version of consbench in a build. If the build is a user's program that
// imports consbench, its own commit is that of the code under test.
func toolVersion(e *result.Environment) string {
	const shortHash = 8
	if version, imported := e.Modules[revision.OwnModule]; imported {
		return version
	}
	switch {
	case e.Revision != "":
		return e.Revision[:min(len(e.Revision), shortHash)]
	case e.Version == environment.Unversioned:
		return "a development build"
	}
	return e.Version
}

// testsItself reports whether consbench is the code under test. Its version then changes with every commit.
func testsItself(ctx context.Context, o *Options) bool {
	return o.Exec == "" && revision.InOwnSource(ctx)
}

// upgraded reports whether a baseline must be written again only to record the version of consbench. Otherwise the
// gate would keep naming the upgrade as a possible cause of later changes.
func upgraded(ctx context.Context, o *Options, recorded, running *result.Environment) bool {
	return otherVersion(recorded, running) != "" && !testsItself(ctx, o)
}

// noteOtherVersions records the other versions of consbench from which the baselines come.
func (g *ledger) noteOtherVersions(ctx context.Context, o *Options, baselines []Baseline) {
	var versions []string
	for _, b := range baselines {
		version := otherVersion(b.recordedIn, &g.Environment)
		if version != "" && b.simulated > 0 {
			versions = append(versions, version)
		}
	}
	if versions != nil && !o.Update && !testsItself(ctx, o) {
		g.OtherVersions = lists.Unique(versions)
		if o.Exec != "" { // Nothing in the user's repository ties a developer's consbench to that of the CI job.
			g.warnf("Renewing helps only with the version of consbench that runs this gate (%s). "+
				"In a CI template, SOURCE_REVISION or BINARY_URL selects that version.", toolVersion(&g.Environment))
		}
	}
}
