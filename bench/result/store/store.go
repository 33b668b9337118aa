package store

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/sync/errgroup"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/atomicfile"
	"github.com/consbench/consbench/bench/support/fserr"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/textfile"
)

const (
	added   = "runs"     // where [Store.Add] puts files
	removed = ".removed" // where [Store.Remove] moves them
	maxFile = 256 << 20  // larger than any result file
)

// Store is a directory of results.
type Store struct{ dir string }

// Open returns the store in an existing directory.
func Open(dir string) (*Store, error) {
	info, err := os.Stat(dir)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil, fmt.Errorf("%s: no such directory", dir)
	case err != nil:
		return nil, fmt.Errorf("%s: %w", dir, cause(err))
	case !info.IsDir():
		return nil, fmt.Errorf("%s: is a file, not a directory of results", dir)
	}
	return &Store{dir}, nil
}

// Create returns the store in dir. It creates the directory if necessary, and checks that it is
// writable.
func Create(dir string) (*Store, error) {
	s := &Store{dir}
	if err := os.MkdirAll(s.path(added), 0o777); err != nil {
		return nil, fmt.Errorf("%s: %w", dir, cause(err))
	}
	f, err := atomicfile.Create(s.path(added + "/new"))
	if err != nil {
		return nil, err
	}
	f.Close()
	return s, removeFile(f.Name())
}

// Dir is the directory of the store.
func (s *Store) Dir() string { return s.dir }

func (s *Store) path(name string) string { return filepath.Join(s.dir, filepath.FromSlash(name)) }

// cause strips the operation and the path from a file system error.
func cause(err error) error {
	if l, ok := errors.AsType[*os.LinkError](err); ok {
		return l.Err
	}
	return fserr.Cause(err)
}

// Skipped is a file or directory that could not be read.
type Skipped struct {
	Path string `json:"path"`
	Why  string `json:"why"`
}

// List returns all results, oldest first, and the files that could not be read.
func (s *Store) List() ([]Entry, []Skipped, error) {
	var paths []string
	var skipped []Skipped
	root := s.dir
	if real, err := filepath.EvalSymlinks(root); err == nil {
		root = real // the store itself may be a link, but links inside it are not followed
	}
	err := filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
		name, _ := filepath.Rel(root, path) // path starts with root
		name = filepath.ToSlash(name)
		switch {
		case err != nil && path == root:
			return err
		case err != nil:
			skipped = append(skipped, Skipped{name, cause(err).Error()})
			return nil
		case path != root && strings.HasPrefix(d.Name(), "."):
			if d.IsDir() {
				return fs.SkipDir
			}
		case d.Type().IsRegular() && strings.HasSuffix(d.Name(), ".json"):
			paths = append(paths, name)
		}
		return nil
	})
	if err != nil {
		return nil, nil, fmt.Errorf("%s: %w", s.dir, cause(err))
	}

	entries, errs := make([]Entry, len(paths)), make([]error, len(paths))
	var work errgroup.Group
	work.SetLimit(runtime.GOMAXPROCS(0))
	for i, name := range paths {
		work.Go(func() error {
			entries[i], errs[i] = head(s.path(name), name)
			return nil
		})
	}
	_ = work.Wait() // the errors are in errs

	all := entries[:0]
	for i := range entries {
		if _, ok := errors.AsType[*result.OtherFileError](errs[i]); ok {
			continue
		}
		if errs[i] != nil {
			skipped = append(skipped, Skipped{paths[i], errs[i].Error()})
			continue
		}
		all = append(all, entries[i])
	}
	slices.SortFunc(all, func(a, b Entry) int { return cmp.Or(a.Started.Compare(b.Started), cmp.Compare(a.Path, b.Path)) })
	slices.SortFunc(skipped, func(a, b Skipped) int { return cmp.Compare(a.Path, b.Path) })
	return all, skipped, nil
}

// head reads the entry for the file at path, and gives it name as its Path.
func head(path, name string) (Entry, error) {
	data, err := read(path)
	if err != nil {
		return Entry{}, err
	}
	e, err := parse(data)
	e.Path = name
	return e, err
}

// read returns the text of a file.
func read(path string) ([]byte, error) {
	var data []byte
	err := retryWhileShared(func() (err error) {
		data, err = textfile.Read(path, maxFile, "a result file")
		return err
	})
	return textfile.Decode(data), err
}

// File returns the entry of a file that need not be in any store. It cannot be removed.
func File(name string) (*Entry, error) {
	e, err := head(name, name)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	e.outside = true
	return &e, nil
}

// Where returns a path with which the entry's file can be opened.
func (s *Store) Where(e *Entry) string {
	if e.outside {
		return e.Path
	}
	return s.path(e.Path)
}

// Load decodes a complete result into v, which must point to the type for its kind.
func (s *Store) Load(e *Entry, v any) error {
	name := s.Where(e)
	data, err := read(name)
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	if err := json.Unmarshal(result.Redact(data), v); err != nil {
		return fmt.Errorf("%s: %w", name, decodeError(data, err))
	}
	if err := result.ValidateConfigs(v); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	return nil
}

// Find returns the entry that name identifies. A name is a prefix of an ID, or a path relative to the
// store or to the working directory.
func (s *Store) Find(all []Entry, name string) (*Entry, error) {
	clean := filepath.ToSlash(filepath.Clean(name))
	var found []*Entry
	for i := range all {
		e := &all[i]
		if e.Path == clean || e.Path == clean+".json" || filepath.Clean(s.path(e.Path)) == filepath.Clean(name) {
			return e, nil
		}
		if len(name) >= MinID && strings.HasPrefix(e.ID, strings.ToLower(name)) {
			found = append(found, e)
		}
	}
	switch {
	case len(found) == 1:
		return found[0], nil
	case len(found) > 1:
		paths := lists.Map(found, func(e *Entry) string { return e.Path })
		if len(paths) > 4 {
			paths = append(paths[:4], "...")
		}
		return nil, fmt.Errorf("%s matches %d results in %s: %s", name, len(found), s.dir, strings.Join(paths, ", "))
	case name == "":
		return nil, errors.New("the result name is empty; give an ID or a path")
	case len(name) < MinID && strings.Trim(strings.ToLower(name), "0123456789abcdef") == "":
		return nil, fmt.Errorf("%s is too short: give at least %d digits of the result's ID", name, MinID)
	}
	return nil, fmt.Errorf("%s has no result %s", s.dir, name)
}

// Add stores the result in data and returns its entry. known is true if the store already had it.
func (s *Store) Add(data []byte) (e Entry, known bool, err error) {
	data = result.Redact(textfile.Decode(data))
	if e, err = parse(data); err != nil {
		return e, false, err
	}
	e.Path = added + "/" + fileName(&e)
	f, err := atomicfile.Create(s.path(e.Path)) // a hidden file, which List ignores
	if err != nil {
		return e, false, err
	}
	defer removeFile(f.Name())
	_, err = f.Write(data)
	err = errors.Join(err, f.Sync(), f.Close())
	if err != nil {
		return e, false, fmt.Errorf("%s: %w", s.path(added), cause(err))
	}
	err = place(f.Name(), s.path(e.Path))
	if errors.Is(err, fs.ErrExist) {
		there, err := read(s.path(e.Path))
		if err != nil {
			return e, false, fmt.Errorf("%s: %w", s.path(e.Path), err)
		}
		if !bytes.Equal(there, data) {
			return e, false, fmt.Errorf("%s: already exists but is damaged; move or delete it", s.path(e.Path))
		}
		return e, true, nil
	}
	if err != nil {
		return e, false, fmt.Errorf("%s: %w", s.path(e.Path), cause(err))
	}
	return e, false, atomicfile.SyncDir(s.path(added))
}

// fileName returns a name such as 20250102T030405Z-raft+paxos-sim-0123456789ab.json.
func fileName(e *Entry) string {
	what := string(e.Kind)
	if e.Kind == Run {
		names := lists.Distinct(e.Runs, func(r Head) string { return r.Protocol })
		what = strings.Join(names, "+") + "-" + e.Runs[0].Network
	}
	plain := strings.Map(func(r rune) rune {
		if r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' || r == '+' || r == '-' {
			return r
		}
		return '_'
	}, what)
	return e.Started.Format("20060102T150405Z") + "-" + plain[:min(len(plain), 60)] + "-" + e.ID[:12] + ".json"
}

// place gives a file the name to without overwriting anything. It returns [fs.ErrExist] if that name
// is taken. The old name may or may not remain.
func place(from, to string) error {
	err := os.Link(from, to)
	if err == nil || errors.Is(err, fs.ErrExist) || errors.Is(err, fs.ErrNotExist) {
		return err
	}
	// Without hard links, reserve the name by creating it exclusively, and then replace that file.
	claim, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o666)
	if err != nil {
		return err
	}
	claim.Close()
	return os.Rename(from, to)
}

// Remove moves a result to the store's .removed directory and returns its new path. It fails if the
// file has changed since it was listed.
func (s *Store) Remove(e *Entry) (string, error) {
	info, err := os.Lstat(s.path(e.Path))
	switch {
	case err != nil:
		return "", fmt.Errorf("%s: %w", s.path(e.Path), cause(err))
	case !info.Mode().IsRegular():
		return "", fmt.Errorf("%s: is no longer a regular file", s.path(e.Path))
	}
	if now, err := head(s.path(e.Path), e.Path); err != nil || now.ID != e.ID {
		return "", fmt.Errorf("%s: has changed since it was read", s.path(e.Path))
	}
	if err := os.MkdirAll(s.path(removed), 0o777); err != nil {
		return "", fmt.Errorf("%s: %w", s.path(removed), cause(err))
	}
	base := strings.TrimSuffix(strings.ReplaceAll(e.Path, "/", "-"), ".json")
	for n := 1; ; n++ {
		to := removed + "/" + base + ".json"
		if n > 1 {
			to = removed + "/" + base + "." + strconv.Itoa(n) + ".json"
		}
		err := place(s.path(e.Path), s.path(to))
		if errors.Is(err, fs.ErrExist) && n < 10_000 {
			continue
		}
		if err != nil {
			return "", fmt.Errorf("%s: %w", s.path(e.Path), cause(err))
		}
		if err := removeFile(s.path(e.Path)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return "", fmt.Errorf("%s: %w", s.path(e.Path), cause(err))
		}
		return to, errors.Join(atomicfile.SyncDir(s.path(removed)), atomicfile.SyncDir(filepath.Dir(s.path(e.Path))))
	}
}
