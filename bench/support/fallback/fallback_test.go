package fallback

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"
)

var errFull = errors.New("no space left on device")

func useTempDir(t *testing.T, dir string) {
	t.Setenv("TMPDIR", dir)
	t.Setenv("TMP", dir)
	folder.path = ""
}

func text(s string) func(io.Writer) error {
	return func(w io.Writer) error {
		_, err := io.WriteString(w, s)
		return err
	}
}

// wantKept checks that err reports errFull and a file with the given contents, and returns its path.
func wantKept(t *testing.T, err error, want string) string {
	t.Helper()
	e, ok := errors.AsType[*Error](err)
	if !ok || !errors.Is(err, errFull) {
		t.Fatalf("got the error %v", err)
	}
	if got, err := os.ReadFile(e.Path); err != nil || string(got) != want {
		t.Errorf("the fallback has %q, %v; want %q", got, err, want)
	}
	return e.Path
}

func TestOutputsShareAFolder(t *testing.T) {
	useTempDir(t, t.TempDir())
	if err := Save(nil, "unused.json", text("")); err != nil || folder.path != "" {
		t.Fatalf("an output without an error gave %v and the folder %q", err, folder.path)
	}
	first := wantKept(t, Save(errFull, "a/result.json", text("1")), "1")
	second := wantKept(t, Save(errFull, "b/result.json", text("2")), "2")
	if want := filepath.Join(filepath.Dir(first), "result-2.json"); second != want {
		t.Errorf("the second file is %s, want %s", second, want)
	}
}

func TestFailedFallbackLeavesNothing(t *testing.T) {
	dir := t.TempDir()
	useTempDir(t, dir)
	err := Save(errFull, "result.json", func(io.Writer) error { return io.ErrShortWrite })
	left, _ := os.ReadDir(dir)
	if e, _ := errors.AsType[*Error](err); e == nil || e.Path != "" || e.Lost == nil || len(left) > 0 {
		t.Errorf("got %v, and the files %v", err, left)
	}
}

// smallDisk accepts room bytes.
type smallDisk struct {
	file *os.File
	room int
}

func (d *smallDisk) Write(data []byte) (int, error) {
	n, err := d.file.Write(data[:min(len(data), d.room)])
	if d.room -= n; n < len(data) {
		err = errFull
	}
	return n, err
}

func TestStreamKeepsEveryByte(t *testing.T) {
	useTempDir(t, t.TempDir())
	const whole = "one two three"
	for room := range len(whole) + 1 { // With room for all bytes, only the commit fails.
		file, err := os.Create(filepath.Join(t.TempDir(), "run.txt"))
		if err != nil {
			t.Fatal(err)
		}
		s := NewStream("run.txt", &smallDisk{file, room}, file.Name())
		for _, part := range []string{"one ", "two ", "three"} {
			if n, err := io.WriteString(s, part); n != len(part) || err != nil {
				t.Fatalf("a write gave %d, %v", n, err)
			}
		}
		wantKept(t, s.Finish(func() error { return errFull }), whole)
		file.Close()
	}
}

func TestStreamOutlivesItsFallback(t *testing.T) {
	useTempDir(t, filepath.Join(t.TempDir(), "missing"))
	s := NewStream("run.txt", new(smallDisk), "")
	if _, err := io.WriteString(s, "one"); err != nil {
		t.Fatal(err)
	}
	if e, _ := errors.AsType[*Error](s.Finish(nil)); e == nil || e.Lost == nil {
		t.Errorf("got %v, want a lost output", e)
	}
}
