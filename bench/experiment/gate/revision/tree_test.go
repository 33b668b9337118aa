package revision

import (
	"os"
	"os/exec"
	"testing"
)

func TestBuildsHaveExecutableNames(t *testing.T) {
	if got := executable("windows", "consbench"); got != "consbench.exe" {
		t.Errorf("the name on Windows is %s", got)
	}
	b, err := newBinary("a revision")
	if err != nil {
		t.Fatal(err)
	}
	defer b.Remove()
	if err := os.WriteFile(b.Path, nil, 0o755); err != nil {
		t.Fatal(err)
	}
	if _, err := exec.LookPath(b.Path); err != nil {
		t.Error(err)
	}
}
