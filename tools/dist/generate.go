package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"

	"github.com/spf13/cobra/doc"

	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/cmd"
)

// generate calls write with an empty directory, and returns the files that it has put there.
func generate(write func(dir string) error) (files []file, err error) {
	dir, err := os.MkdirTemp("", "consbench-dist-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	if err := write(dir); err != nil {
		return nil, err
	}
	return readFiles(dir, func(string) bool { return true })
}

// readFiles returns the files in dir whose names match, sorted by name. There must be at least one.
func readFiles(dir string, match func(name string) bool) (files []file, err error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	for _, e := range entries {
		if e.IsDir() || !match(e.Name()) {
			continue
		}
		data, err := os.ReadFile(filepath.Join(dir, e.Name()))
		if err != nil {
			return nil, err
		}
		files = append(files, file{e.Name(), 0o644, data})
	}
	if len(files) == 0 {
		return nil, fmt.Errorf("no matching file in %s", dir)
	}
	return files, nil
}

// manFiles is the last section of every man page.
const manFiles = `
.SH FILES
The manual starts at docs/README.md. The paths of its pages and examples are relative to
/usr/share/consbench (Debian package), PREFIX/share/consbench (make install) or the unpacked archive.
.B consbench \-\-help
prints the full path.
`

// generateCommon creates the files that are the same for every platform.
func (r *release) generateCommon() error {
	os.Args[0] = "consbench" // the commands take their name from the running program
	root := cmd.Command(builtin.Protocols(), io.Discard, io.Discard)
	root.DisableAutoGenTag = true
	var errs [4]error
	r.completions, errs[0] = generate(func(dir string) error {
		return errors.Join(
			root.GenBashCompletionFileV2(filepath.Join(dir, "consbench.bash"), true),
			root.GenZshCompletionFile(filepath.Join(dir, "_consbench")),
			root.GenFishCompletionFile(filepath.Join(dir, "consbench.fish"), true),
			root.GenPowerShellCompletionFileWithDesc(filepath.Join(dir, "consbench.ps1")),
		)
	})
	r.manPages, errs[1] = generate(func(dir string) error {
		return doc.GenManTree(root, &doc.GenManHeader{Title: "CONSBENCH", Section: "1", Date: &r.when, Source: "consbench", Manual: "consbench"}, dir)
	})
	for i := range r.manPages {
		r.manPages[i].data = append(r.manPages[i].data, manFiles...)
	}
	r.page, errs[2] = generate(func(dir string) error {
		host := target{runtime.GOOS, runtime.GOARCH}
		_, err := output(sourceDir, host.env(), "go", "run", "-trimpath", "./cmd/consbench", "play", "--build-wasm", dir)
		return err
	})
	r.manual, errs[3] = readManual(sourceDir)
	return errors.Join(errs[:]...)
}
