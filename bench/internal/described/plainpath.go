package described

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"

	"github.com/consbench/consbench/bench/wal"
)

// plainPath matches an absolute path that stands for itself in shell commands and in configuration files.
var plainPath = regexp.MustCompile(`^/[\w./-]*$`)

// maxPath is the most bytes in a result of [PlainPath]. The path of a Unix socket can have only 103 bytes on some
// systems, so this leaves about 40 for a node's directory and the socket's name in it.
const maxPath = 60

// linkLength is the most bytes that a link adds to the path of the temporary directory.
const linkLength = len("/consbench-link-4294967295/data")

// PlainPath returns a short path to the directory dir that never needs quotes or escapes. If the absolute path dir does
// not qualify, the result is a symbolic link in a temporary directory. remove deletes only that link and its directory.
func PlainPath(dir string) (path string, remove func() error, err error) {
	isPlain, keep := plainPath.MatchString(dir), func() error { return nil }
	if isPlain && len(dir) <= maxPath {
		return dir, keep, nil
	}
	var parent string
	candidates := []string{os.TempDir(), "/tmp", "/var/tmp"}
	if len(os.TempDir())+linkLength > maxPath {
		candidates = []string{"/tmp", "/var/tmp", os.TempDir()}
	}
	for _, temporary := range candidates {
		if !plainPath.MatchString(temporary) {
			continue
		}
		if parent, remove, err = wal.MakeTemporary(temporary, "link-"); err != nil {
			continue
		}
		path = filepath.Join(parent, "data")
		if err = os.Symlink(dir, path); err == nil {
			return path, remove, nil
		}
		err = errors.Join(err, remove())
	}
	if isPlain { // Most servers have no socket there.
		return dir, keep, nil
	}
	return "", nil, fmt.Errorf("the path %q is not safe in shell commands, and a link to it cannot be created: %w; "+
		"choose a --dir whose path has only letters, digits and the characters /._-", dir, err)
}
