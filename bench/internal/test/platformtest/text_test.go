package platformtest

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

const root = "../../../.."

// reject fails for each line that matches a regular expression, in the files that the patterns select. It skips
// comments and Go tests.
func reject(t *testing.T, expression, fix string, patterns ...string) {
	t.Helper()
	forbidden := regexp.MustCompile(expression)
	comment := regexp.MustCompile(`^\s*(#|//)`)
	for _, pattern := range patterns {
		paths, err := filepath.Glob(filepath.Join(root, pattern))
		if err != nil || len(paths) == 0 {
			t.Fatalf("%s matches no file (%v)", pattern, err)
		}
		for _, path := range paths {
			if strings.HasSuffix(path, "_test.go") {
				continue
			}
			for i, line := range strings.Split(read(t, path), "\n") {
				if found := forbidden.FindString(line); found != "" && !comment.MatchString(line) {
					t.Errorf("%s:%d: found %q; %s", path, i+1, found, fix)
				}
			}
		}
	}
}

func read(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestScriptsSuitAStockMac(t *testing.T) {
	scripts := []string{"Makefile", ".ci/*", "docs/guides/*.md"}
	reject(t, `\b(stat -c|sed -i |date -d|grep -\w*P|nproc\b|sha256sum|setsid|tac\b)|(^|\s)timeout \d`,
		"macOS has no GNU tools", scripts...)
	reject(t, `\b((declare|local) -[An]|mapfile|readarray|wait -n|BASHPID|EPOCH\w+)\b|\$\{\w+(,,|\^\^)\}|&>>|\|&`,
		"macOS has bash 3.2", scripts...)
	reject(t, `^\.(ONESHELL|SHELLFLAGS)|^\w+ *(!=|::=)|\$\(file `, "macOS has make 3.81", "Makefile")
}

func TestScriptTestsUseNoSystemTools(t *testing.T) {
	reject(t, `^(! )?exec (sh|bash|stat|sed|ls|cat|grep|find)\b`,
		"use a command of TestScripts, or a condition such as [linux]", "cmd/testdata/*.txtar")
}

func TestMeasurementsUseThePreciseClock(t *testing.T) {
	reject(t, `\btime\.Since\(`, "use package monotonic, because this clock is coarse on Windows",
		"netsim/park/*.go", "bench/cluster/driver/*.go", "bench/internal/node/client/*.go", "bench/internal/node/replica/*.go",
		"bench/internal/run/hardware/*.go", "bench/machine/copyonly/*.go", "bench/wal/*.go")
}
