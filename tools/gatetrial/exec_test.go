//go:build long

package main

import (
	"encoding/json"
	"flag"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
)

var (
	repeatExec = flag.Int("exec.repeat", 1, "number of times to try each change to the Python example; each simulated baseline has another seed")
	execJob    = flag.String("exec.job", "exact", "job of the template to try: exact, or live, which depends on timing")
)

// nodeChanges are pull requests to the Python example.
var nodeChanges = []struct {
	name     string
	jobs     []string
	metric   string // must rise beyond its limit; empty for a harmless change
	old, new string
}{
	{"a comment", []string{"exact", "live"}, "", "    # Replication", "    # Log replication"},
	{"one more message per commit", []string{"exact"}, "messages/commit",
		"    def execute(self, request: Json) -> Json:", `    def on_notice(self, src, body):
        pass
    def execute(self, request):
        if self.role == "leader":
            self.send(self.peers[0], {"type": "notice", "term": self.storage.term})`},
	{"failover slower by 10%", []string{"exact"}, "election.first_commit",
		"        self.deadline = self.now + self.random.randint(*self.timeouts)",
		"        self.deadline = self.now + self.random.randint(*self.timeouts) * 11 // 10"},
	{"election timeout doubled", []string{"live"}, "unavailable",
		"        self.deadline = self.now + self.random.randint(*self.timeouts)",
		"        self.deadline = self.now + self.random.randint(*self.timeouts) * 2"},
	{"doubled memory", []string{"live"}, "node_peak_rss", "class Storage:", `BALLAST = b"x" * 15_000_000
class Storage:`},
	{"doubled messages", []string{"live"}, "messages/commit",
		"        self.send(peer, body, kind)", "        self.send(peer, body, kind)\n        self.send(peer, body, kind)"},
	// The extra messages are labelled as heartbeats, so that only the response time can fail.
	{"one more round trip", []string{"live"}, "response.p50",
		"    def on_request(self, client: str, request: Json) -> None:", `    def on_request(self, client, request):
        self.send(self.peers[0], {"type": "ping", "term": 0, "held": [client, request]}, "heartbeat")
    def on_ping(self, src, body):
        self.send(src, {**body, "type": "pong"}, "heartbeat")
    def on_pong(self, src, body):
        client, request = body["held"]`},
}

// TestLongExecTemplate runs a job of the template for nodes in any language, in a repository that holds
// only the Python example and its baseline.
func TestLongExecTemplate(t *testing.T) {
	ctx, bin, path := t.Context(), t.TempDir(), filepath.Join(root, execTemplate)
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	shell := func(dir, script string) {
		t.Helper()
		if out, err := command(ctx, dir, "sh", "-c", script, bin).CombinedOutput(); err != nil {
			t.Fatalf("%s: %v\n%s", script, err, out)
		}
	}
	shell(root, `go build -o "$0" ./cmd/consbench`)
	shell(bin, `mkdir release && ln consbench release && tar -c release | gzip -1 >release.tar.gz`)
	jobs, err := readJobs(path)
	must(err)
	at := slices.IndexFunc(jobs, func(j *job) bool { return j.name == *execJob })
	baseline := regexp.MustCompile(`(?m)^#   (consbench .*)\n#   (consbench .*)`).FindStringSubmatch(read(t, path))
	if at < 0 || baseline == nil {
		t.Fatalf("%s lacks the job %s or the command for its baseline", path, *execJob)
	}
	for _, s := range jobs[at].Steps { // the lines marked "your"
		s.Env["BINARY_URL"], s.Env["BUILD_COMMAND"], s.Env["NODE_COMMAND"] = "file://"+bin+"/release.tar.gz", "", "./raft.py"
	}
	for i := range *repeatExec {
		s, err := newScratch(ctx, filepath.Join(root, "examples/python"), t.TempDir())
		must(err)
		shell(s.origin, fmt.Sprintf(`NODE_COMMAND=./raft.py; "$0"/%s --seed %d && "$0"/%s --seeds 6`, baseline[1], 42+i, baseline[2]))
		must(git(ctx, s.origin, "add --all", "commit -m baseline"))
		for _, c := range nodeChanges {
			if !slices.Contains(c.jobs, *execJob) {
				continue
			}
			pair := "@@ raft.py\n-" + c.old + "\n+" + strings.ReplaceAll(c.new, "\n", "\n+")
			o, err := try(ctx, s, jobs[at:at+1], change{name: c.name, pairs: pair}, maxBudget)
			must(err)
			r := o.last()
			t.Logf("%s: exit %d after %v. %s", c.name, r.status, o.took.Round(time.Second), o.firstLine())
			if c.metric == "" && r.status != 0 || c.metric != "" && (r.status != exitFailed || !rose(t, s, c.metric)) {
				t.Errorf("%s, repetition %d: wrong verdict\n%s%s", c.name, i+1, r.report, r.messages)
			}
		}
	}
}

// rose reports whether a metric failed the last gate with a higher value than before.
func rose(t *testing.T, s *scratch, metric string) bool {
	type row struct {
		Metric, Outcome string
		Change          float64
	}
	var file struct{ Rows []row }
	if err := json.Unmarshal([]byte(read(t, filepath.Join(s.workspace, "gate.json"))), &file); err != nil {
		t.Fatal(err)
	}
	return slices.ContainsFunc(file.Rows, func(r row) bool { return r.Metric == metric && r.Outcome == "fail" && r.Change > 0 })
}
