//go:build long

package revision

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"testing/fstest"
)

func TestIntegrationOutdatedVendor(t *testing.T) {
	for name, c := range map[string]struct {
		file, text string // an empty text deletes the file or directory
		outdated   bool
	}{
		"an edit":            {"lib/log/log.go", "package log // changed", true},
		"a new file":         {"lib/log/more.go", "package log", true},
		"a deleted file":     {"lib/log/extra.go", "", true},
		"a test":             {"lib/log/log_test.go", "package log", false},
		"an unused package":  {"lib/other/other.go", "package other", false},
		"other line endings": {"lib/log/extra.go", "package log\r\n", false},
		"no clone":           {"lib", "", false},
	} {
		dir := t.TempDir()
		err := os.CopyFS(dir, fstest.MapFS{
			"mine/go.mod":      {Data: []byte("module mine\ngo 1.26\nrequire example.com/lib v0.0.0\nreplace example.com/lib => ../lib")},
			"mine/mine.go":     {Data: []byte(`package mine; import _ "example.com/lib/log"`)},
			"lib/go.mod":       {Data: []byte("module example.com/lib\ngo 1.26")},
			"lib/log/log.go":   {Data: []byte("package log")},
			"lib/log/extra.go": {Data: []byte("package log\n")},
			"lib/log/gen.go":   {Data: []byte("//go:build ignore\n\npackage main")},
			"lib/other/doc.go": {Data: []byte("package other")},
		})
		module, path := filepath.Join(dir, "mine"), filepath.Join(dir, c.file)
		_, vendorErr := output(t.Context(), module, "go", "mod", "vendor")
		if err = errors.Join(err, vendorErr, checkVendor(module), os.RemoveAll(path)); err == nil && c.text != "" {
			err = os.WriteFile(path, []byte(c.text), 0o600)
		}
		if err != nil {
			t.Fatal(err)
		}
		if err := checkVendor(module); errors.Is(err, ErrVendor) != c.outdated {
			t.Errorf("%s: got %v", name, err)
		}
	}
}
