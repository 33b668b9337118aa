//go:build long

package revision

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"
	"testing/fstest"
)

func TestIntegrationImportedChecksum(t *testing.T) {
	checksum := func(changed, text string, vendored bool) []byte {
		files := fstest.MapFS{
			"mine/go.mod":       {Data: []byte("module mine\ngo 1.26\nrequire " + OwnModule + " v0.0.0\nreplace " + OwnModule + " => ../clone")},
			"mine/mine.go":      {Data: []byte(`package mine; import _ "` + OwnModule + `/cmd"`)},
			"clone/go.mod":      {Data: []byte("module " + OwnModule + "\ngo 1.26")},
			"clone/cmd/cmd.go":  {Data: []byte(`package cmd; import _ "` + OwnModule + `/bench"`)},
			"clone/bench/a.go":  {Data: []byte("package bench\nimport _ \"embed\"\n//go:embed a.txt\nvar a string")},
			"clone/bench/a.txt": {Data: []byte("a\n")},
		}
		files[changed] = &fstest.MapFile{Data: []byte(text)}
		dir := t.TempDir()
		if err := os.CopyFS(dir, files); err != nil {
			t.Fatal(err)
		}
		module := filepath.Join(dir, "mine")
		if vendored {
			if _, err := output(t.Context(), module, "go", "mod", "vendor"); err != nil {
				t.Fatal(err)
			}
		}
		sum, err := importedChecksum(t.Context(), module)
		if err != nil {
			t.Fatal(err)
		}
		return sum
	}
	original := checksum("clone/README.md", "", false)
	for _, c := range []struct {
		file, text string
		isUpgrade  bool
	}{
		{"mine/more.go", "package mine", false},
		{"clone/bench/a.txt", "a\r\n", false},
		{"clone/bench/a.txt", "b\n", true},
		{"clone/bench/b.go", "package bench", true},
	} {
		if differs := !bytes.Equal(checksum(c.file, c.text, true), original); differs != c.isUpgrade {
			t.Errorf("with %q in %s, the checksum differs: %t", c.text, c.file, differs)
		}
	}
}
