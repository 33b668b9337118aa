package revision

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

// ErrVendor reports that the go command would build an outdated copy of the code under test.
var ErrVendor = errors.New("vendor/ is out of date")

// localModule matches the line of vendor/modules.txt for a module that go.mod replaces with a directory. The target of any
// other replacement has a version.
var localModule = regexp.MustCompile(`^# (\S+)(?: \S+)? => (\.\.?(?:[/\\].*)?|/.*|[A-Za-z]:.*)$`)

// checkVendor returns an error that wraps [ErrVendor] if a module builds with vendor/, and a package there differs from
// the directory that go.mod names for it. The go command does not check that. It leaves out consbench, which is not the
// code under test, and directories that this machine lacks.
func checkVendor(module string) error {
	list, err := os.ReadFile(filepath.Join(module, "vendor", "modules.txt"))
	ignoresVendor := strings.Contains(os.Getenv("GOFLAGS"), "-mod=") && !strings.Contains(os.Getenv("GOFLAGS"), "-mod=vendor")
	if err != nil || ignoresVendor {
		return nil
	}
	var replaced []string // the match of localModule for the module of the following packages
	for line := range strings.Lines(string(list)) {
		line = strings.TrimSpace(line)
		if strings.HasPrefix(line, "# ") {
			replaced = localModule.FindStringSubmatch(line)
		}
		if strings.HasPrefix(line, "#") || replaced == nil || replaced[1] == OwnModule {
			continue
		}
		root := replaced[2]
		if !filepath.IsAbs(root) {
			root = filepath.Join(module, root)
		}
		if _, err := os.Stat(root); err != nil {
			continue
		}
		source := filepath.Join(root, strings.TrimPrefix(line, replaced[1]))
		if name := firstDifference(source, filepath.Join(module, "vendor", line)); name != "" {
			return fmt.Errorf("%w: its copy of %s differs, so the gate would not check that code; run go mod vendor in %s",
				ErrVendor, filepath.Join(source, name), module)
		}
	}
	return nil
}

// firstDifference returns the name of a Go file that differs between a package and its copy in vendor/, or "".
func firstDifference(source, vendored string) string {
	for _, dir := range []string{source, vendored} {
		entries, _ := os.ReadDir(dir) // If one directory is missing, the files of the other differ.
		for _, entry := range entries {
			name := entry.Name()
			if !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go") {
				continue
			}
			original, copied := textOf(filepath.Join(source, name)), textOf(filepath.Join(vendored, name))
			isNeverCopied := copied == nil && bytes.Contains(original, []byte("//go:build ignore"))
			if !isNeverCopied && !bytes.Equal(original, copied) {
				return name
			}
		}
	}
	return ""
}

// textOf returns the content of a file without the line endings that Git may add on Windows, or nil if it cannot be read.
func textOf(path string) []byte {
	text, _ := os.ReadFile(path)
	return bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n"))
}
