//go:build amd64 || arm64

package disks

import (
	"errors"
	"fmt"
	"os"
	"strings"

	"golang.org/x/sys/unix"
)

// attributes are the extended attributes of a file by name. They include its access control lists.
type attributes map[string]string

func readAttributes(path string) (attributes, error) {
	buffer := blocks.Get().(*[blockSize]byte) // Linux limits both the list and each value to this size; see xattr(7).
	defer blocks.Put(buffer)
	n, err := unix.Listxattr(path, buffer[:])
	if errors.Is(err, unix.ENOTSUP) {
		return nil, nil
	}
	if err != nil {
		return nil, os.NewSyscallError("listxattr", err)
	}
	all := attributes{}
	for name := range strings.FieldsFuncSeq(string(buffer[:n]), func(r rune) bool { return r == 0 }) {
		size, err := unix.Getxattr(path, name, buffer[:])
		if err != nil {
			return nil, fmt.Errorf("reading the attribute %q: %w", name, err)
		}
		all[name] = string(buffer[:size])
	}
	return all, nil
}

// writeTo gives a new file the attributes. It skips those that the file has inherited, because setting a security
// label can need privileges.
func (a attributes) writeTo(path string) error {
	inherited, err := readAttributes(path)
	if err != nil {
		return err
	}
	for name, value := range a {
		if old, has := inherited[name]; has && old == value {
			continue
		}
		if err := unix.Setxattr(path, name, []byte(value), 0); err != nil {
			return fmt.Errorf("setting the attribute %q: %w", name, err)
		}
	}
	return nil
}
