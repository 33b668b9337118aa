//go:build long && unix

package examples

import (
	"fmt"
	"regexp"
	"testing"
)

var suggestedDuration = regexp.MustCompile(`own election timeout.* try --duration (\d+s)`)

// The node's timeout is more than ten times the configured one, but waiting for it is not a livelock.
func TestIntegrationRunEndsBeforeOwnTimeout(t *testing.T) {
	for extensions, change := range map[string]string{
		"status": `EXTENSIONS[:] = ["simulation", "data_dir", "status"]`,
		"no status": `EXTENSIONS[:] = ["simulation", "data_dir"]; ` +
			`self.report = lambda body: body["type"] == "status" or self.send("consbench", body)`,
	} {
		node := bug{
			line:        `options.get("election_min", 150 * MS), options.get("election_max", 300 * MS)`,
			replacement: `4000 * MS, 5000 * MS; ` + change,
		}.plant(t)
		flags := []string{"--network=sim", "--rate=20/s", "--fault=crash leader at 1500ms"}
		short := run(t, 0, node, flags...)
		suggestion := suggestedDuration.FindStringSubmatch(fmt.Sprint(short.Findings))
		if suggestion == nil || len(short.Livelocks) > 0 {
			t.Fatalf("with %s, want a longer duration and no livelock, got %v", extensions, short.Findings)
		}
		long := run(t, 0, node, append(flags, "--duration", suggestion[1])...)
		if long.UnavailableAtLeast || len(long.Livelocks) > 0 || suggestedDuration.MatchString(fmt.Sprint(long.Findings)) {
			t.Errorf("with %s, a run of %s has the findings %v", extensions, suggestion[1], long.Findings)
		}
		hopeless := run(t, 0, node, "--network=sim", "--rate=20/s", "--fault=crash all at 1500ms")
		if suggestedDuration.MatchString(fmt.Sprint(hopeless.Findings)) {
			t.Errorf("with %s, a cluster without a quorum has the findings %v", extensions, hopeless.Findings)
		}
	}
}
