package manifests

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/cluster/remote/deploy"
)

func read(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile("../../" + path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// kubectl logs fails while init containers run, so the instructions must retry it.
func TestLogsAreRetried(t *testing.T) {
	for _, text := range []string{string(print(t, deploy.Kubernetes, options)), read(t, "docs/runs/processes-and-machines.md")} {
		all, retried := strings.Count(text, "kubectl logs --follow"), strings.Count(text, "until kubectl logs --follow")
		if all == 0 || retried != all {
			t.Errorf("%d of %d kubectl logs commands are retried", retried, all)
		}
	}
}

// Each option that docker stack deploy ignores must be marked in the Compose file.
func TestSwarmIgnores(t *testing.T) {
	ignored := []string{
		"build", "cgroup_parent", "cgroupns_mode", "container_name", "devices", "domainname", "expose", "external_links", "ipc",
		"links", "mac_address", "network_mode", "pid", "privileged", "restart", "security_opt", "shm_size", "userns_mode",
	}
	for line := range strings.Lines(string(print(t, deploy.Compose, options))) {
		key, _, _ := strings.Cut(strings.TrimSpace(line), ":")
		if slices.Contains(ignored, key) && !strings.Contains(line, "# Compose only") {
			t.Errorf("Swarm ignores this line: %s", line)
		}
	}
}

// A Jenkins shell step can reach a private repository only inside withCredentials.
func TestJenkinsCredentials(t *testing.T) {
	text := read(t, "docs/ci/Jenkinsfile")
	remote := regexp.MustCompile(`git (fetch|pull|push|clone|ls-remote)`)
	if !remote.MatchString(text) {
		t.Fatal("the pipeline does not fetch the target branch")
	}
	outside := regexp.MustCompile(`withCredentials\(\[gitUsernamePassword[^{]*\{[^}]*\}`).ReplaceAllString(text, "")
	if command := remote.FindString(outside); command != "" {
		t.Errorf("%s runs without credentials", command)
	}
}
