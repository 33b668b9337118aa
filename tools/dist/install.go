package main

import (
	"compress/gzip"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"
)

// installed returns the files of an installation, relative to its prefix. zshDir is the directory in
// share/zsh for completions, for which Debian has its own name.
func (r *release) installed(b *build, zshDir string) []file {
	completions := map[string]string{
		"consbench.bash": "bash-completion/completions/consbench",
		"_consbench":     "zsh/" + zshDir + "/_consbench",
		"consbench.fish": "fish/vendor_completions.d/consbench.fish",
	}
	// The manual is not in share/doc, because minimal systems discard that directory.
	share := append(under("consbench", r.manual...), file{"doc/consbench/copyright", 0o644, b.notices})
	for _, f := range r.completions {
		if name, ok := completions[f.name]; ok {
			share = append(share, file{name, f.mode, f.data})
		}
	}
	for _, f := range r.manPages {
		share = append(share, file{"man/man1/" + f.name + ".gz", f.mode, compressed(f.data, gzip.BestCompression)})
	}
	return slices.Concat(under("bin", b.programs...), under("lib/consbench", r.page...), under("share", share...))
}

// install builds the programs for this machine and installs them under prefix.
func install(prefix, version string) error {
	if err := checkWritable(filepath.Join(prefix, "bin")); err != nil {
		return fmt.Errorf("%w\nchoose another directory, as in make install PREFIX=\"$HOME/.local\"", err)
	}
	r, err := newRelease(version, time.Now())
	if err != nil {
		return err
	}
	b, err := r.build(target{runtime.GOOS, runtime.GOARCH})
	if err != nil {
		return err
	}
	if err := removeMovedPages(filepath.Join(prefix, "share/consbench"), r.manual); err != nil {
		return err
	}
	if err := writeFiles(prefix, r.installed(b, "site-functions")); err != nil {
		return err
	}
	for _, program := range b.programs {
		fmt.Println("installed", filepath.Join(prefix, "bin", program.name))
	}
	return nil
}

// removeMovedPages removes the pages of an earlier installation in dir that manual does not have. It takes their names
// from the installed indexes, so that it removes no file of the user's.
func removeMovedPages(dir string, manual []file) error {
	for _, folder := range []string{"docs", "results"} {
		index, err := os.ReadFile(filepath.Join(dir, folder, "README.md"))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		for _, match := range link.FindAllStringSubmatch(string(index), -1) {
			page := path.Join(folder, match[1])
			isPage := strings.HasPrefix(page, folder+"/") && path.Ext(page) == ".md"
			isCurrent := slices.ContainsFunc(manual, func(f file) bool { return f.name == page })
			if !isPage || isCurrent {
				continue
			}
			if err := os.Remove(filepath.Join(dir, page)); err != nil && !errors.Is(err, fs.ErrNotExist) {
				return err
			}
		}
	}
	return nil
}

// checkWritable creates dir if necessary, and checks that files can be created in it.
func checkWritable(dir string) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	probe, err := os.MkdirTemp(dir, ".consbench-")
	if err != nil {
		return err
	}
	return os.Remove(probe)
}

// writeFiles writes files below dir. It replaces each by renaming, because a running program cannot be
// overwritten.
func writeFiles(dir string, files []file) error {
	for _, f := range files {
		path := filepath.Join(dir, f.name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			return err
		}
		if err := os.WriteFile(path+".new", f.data, fs.FileMode(f.mode)); err != nil {
			return err
		}
		if err := os.Rename(path+".new", path); err != nil {
			return err
		}
	}
	return nil
}
