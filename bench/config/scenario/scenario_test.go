package scenario

import (
	"encoding/binary"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"unicode/utf16"
)

var update = flag.Bool("update", false, "write the schema and the golden files")

func TestBuiltinsParse(t *testing.T) {
	names := Names()
	if len(names) < 17 {
		t.Errorf("%d built-in scenarios", len(names))
	}
	for _, name := range names {
		s := Builtin(name)
		if s == nil || s.Doc == "" || len(s.Expect) == 0 || !s.Builtin {
			t.Errorf("%s: %+v", name, s)
		}
		if len(s.Doc) > 120 || strings.Contains(s.Doc, "\n") || !strings.HasSuffix(s.Doc, ".") {
			t.Errorf("%s: its doc is not one line: %q", name, s.Doc)
		}
	}
}

// TestBadFiles: every file under testdata/bad is refused as its .want file says, each
// error with its place, and cheaply. (What only shows when settings are put together
// is tested in package cmd, with the same files.)
func TestBadFiles(t *testing.T) {
	files, err := filepath.Glob("testdata/bad/*.yaml")
	if err != nil || len(files) < 50 {
		t.Fatalf("%d files, %v", len(files), err)
	}
	for _, path := range files {
		t.Run(filepath.Base(path), func(t *testing.T) {
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			_, err := Load(path)
			runtime.ReadMemStats(&after)
			if spent := after.TotalAlloc - before.TotalAlloc; spent > 100<<20 {
				t.Errorf("reading took %d bytes", spent)
			}
			got := ""
			if err != nil {
				got = strings.ReplaceAll(err.Error(), path, filepath.ToSlash(path)) + "\n"
				for _, e := range err.(interface{ Unwrap() []error }).Unwrap() {
					var at *Error
					if !errors.As(e, &at) || at.Line < 1 || at.Column < 1 || at.Msg == "" || len(at.Msg) > 600 {
						t.Errorf("an error without its place, or endless: %v", e)
					}
				}
			}
			golden := strings.TrimSuffix(path, ".yaml") + ".want"
			if *update {
				if err := os.WriteFile(golden, []byte(got), 0o644); err != nil {
					t.Fatal(err)
				}
				return
			}
			want, err := os.ReadFile(golden)
			if err != nil || got != string(want) {
				t.Errorf("%v\n got:\n%s\nwant:\n%s", err, got, want)
			}
		})
	}
}

// TestOtherEncodings: what "scenario show NAME > mine.yaml" writes in Windows PowerShell 5
// is read, and its mistakes have their places.
func TestOtherEncodings(t *testing.T) {
	file := []byte{0xff, 0xfe}
	for _, u := range utf16.Encode([]rune("doc: Köln 😀\r\nseed: x\r\n")) {
		file = binary.LittleEndian.AppendUint16(file, u)
	}
	if _, err := Parse("s.yaml", file); err == nil || err.Error() != `s.yaml:2:7: seed: "x" is not a whole number from 0 to 18446744073709551615` {
		t.Error(err)
	}
}

// TestDir: a file is somewhere, what comes in through a descriptor is not.
func TestDir(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("Windows has no /dev/fd")
	}
	path := filepath.Join(t.TempDir(), "s.yaml")
	if err := os.WriteFile(path, []byte("seed: 1\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	f, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	for name, want := range map[string]string{path: filepath.Dir(path), fmt.Sprintf("/dev/fd/%d", f.Fd()): ""} {
		if s, err := Load(name); err != nil || s.Dir != want {
			t.Errorf("%s: %+v, %v, want the directory %q", name, s, err, want)
		}
	}
}

// TestLargeFiles: what is too large to commit.
func TestLargeFiles(t *testing.T) {
	dir := t.TempDir()
	if !Is(os.DevNull) || Is(dir) || Is(filepath.Join(dir, "none")) || !Is(filepath.Join(dir, "none.yml")) {
		t.Error("a pipe can be a scenario, a directory or nothing cannot")
	}
	for name, text := range map[string]string{
		"ten-megabytes": strings.Repeat("faults: [crash leader at 2s]\n", 10<<20/29),
		"deep-list":     strings.Repeat("[", MaxSize-1),
		"deep-map":      strings.Repeat("{a: ", MaxSize/4-1),
		"deep-blocks":   strings.Repeat("- ", MaxSize/2-1) + "x",
		"many-keys":     strings.Repeat("a: 1\n", MaxSize/5),
		"many-unknown":  "faults:\n" + strings.Repeat("- x\n", MaxSize/4-10),
		"long-line":     "doc: " + strings.Repeat("x", MaxSize-10),
		"long-key":      strings.Repeat("x", MaxSize-10) + ": 1",
	} {
		if testing.Short() && name != "ten-megabytes" && name != "deep-list" {
			continue // the race detector has nothing to find here
		}
		path := filepath.Join(dir, name+".yaml")
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		_, err := Load(path)
		runtime.ReadMemStats(&after)
		if err == nil || !strings.Contains(err.Error(), path+":") {
			t.Errorf("%s: %.200v", name, err)
		}
		if spent := after.TotalAlloc - before.TotalAlloc; spent > 100<<20 {
			t.Errorf("%s: reading took %d MiB", name, spent>>20)
		}
		if n := len(err.Error()); n > 64<<10 {
			t.Errorf("%s: %d bytes of errors", name, n)
		}
	}
}

func FuzzParse(f *testing.F) {
	for _, name := range Names() {
		f.Add(string(Builtin(name).Text))
	}
	files, _ := filepath.Glob("testdata/bad/*.yaml")
	for _, path := range files {
		text, err := os.ReadFile(path)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(string(text))
	}
	f.Fuzz(func(t *testing.T, text string) {
		s, err := Parse("f.yaml", []byte(text))
		if err == nil && s == nil || err != nil && !strings.HasPrefix(err.Error(), "f.yaml:") {
			t.Fatalf("%q: %v, %v", text, s, err)
		}
	})
}

// TestAsOthersWriteIt: what other programs and people write means what it says.
func TestAsOthersWriteIt(t *testing.T) {
	for text, want := range map[string]string{
		`{"doc": "a \ud83d\udca5 and \\ud83d\\udca5", "seed": 7}`:                   "a \U0001f4a5 and \\ud83d\\udca5: seed=7", // Python's json.dumps
		"\ufeffdoc: x\r\ncluster: {nodes: \"3\"}\r\ntimers: {pre-vote: 'true'}\r\n": "x: nodes=3 pre-vote=true",
		"doc: x\nseed: \"18446744073709551615\"\n":                                  "x: seed=18446744073709551615",
	} {
		s, err := Parse("s.yaml", []byte(text))
		if err != nil {
			t.Errorf("%s: %v", text, err)
			continue
		}
		got := s.Doc + ":"
		for _, set := range s.Settings {
			got += " " + set.Option + "=" + set.Value
		}
		if got != want {
			t.Errorf("%s: %s, want %s", text, got, want)
		}
	}
}
