package wasm

import (
	"bytes"
	"strings"
	"testing"
)

// TestFindSkipsUnusableFiles checks that a page never gets a simulator that a browser cannot load.
func TestFindSkipsUnusableFiles(t *testing.T) {
	install := func(code []byte) string {
		dir := t.TempDir()
		if err := (&Simulator{Code: code}).Write(dir); err != nil {
			t.Fatal(err)
		}
		return dir
	}
	good := compress([]byte(magic + "\x01\x00\x00\x00"))
	for name, code := range map[string][]byte{
		"empty":          nil,
		"truncated":      good[:len(good)-1],
		"another format": compress(make([]byte, 256)),
	} {
		unusable := install(code)
		var notes []string
		found, err := Find([]string{t.TempDir(), unusable, install(good)}, func(note string) { notes = append(notes, note) })
		if err != nil || !bytes.Equal(found.Code, good) {
			t.Errorf("%s: got %v and %v, want the simulator of the last directory", name, found, err)
		}
		if len(notes) != 1 || !strings.Contains(notes[0], unusable) {
			t.Errorf("%s: got the notes %q, want one about %s", name, notes, unusable)
		}
	}
}
