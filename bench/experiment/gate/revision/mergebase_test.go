package revision

import (
	"os/exec"
	"testing"
)

// shell runs a script in the current directory, with a git that ignores the user's configuration.
func shell(t *testing.T, script string) {
	t.Helper()
	const setup = `export GIT_CONFIG_GLOBAL=/dev/null GIT_CONFIG_SYSTEM=/dev/null
		git() { command git -c user.name=a -c user.email=a@example.com "$@"; }
	`
	if out, err := exec.Command("sh", "-ec", setup+script).CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", script, err, out)
	}
}
