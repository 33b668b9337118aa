package main

import (
	"fmt"
	"path/filepath"
)

// programDirs are the main packages of a release. Every platform gets all of them.
var programDirs = []string{"cmd/consbench", "cmd/consbench-peers"}

// build holds the files that are specific to one platform.
type build struct {
	target
	programs []file // in the order of programDirs
	notices  []byte
}

// build compiles the programs for t. They have no symbols and no paths of this machine.
func (r *release) build(t target) (*build, error) {
	b := &build{target: t}
	ldflags := "-s -w -buildid= -X github.com/consbench/consbench/bench.Version=" + r.tag
	for _, program := range programDirs {
		built, err := generate(func(dir string) error {
			_, err := output(filepath.Join(sourceDir, program), t.env(), "go", "build", "-trimpath", "-o", dir, "-ldflags", ldflags, ".")
			return err
		})
		if err != nil {
			return nil, fmt.Errorf("cannot build %s: %w", program, err)
		}
		b.programs = append(b.programs, file{built[0].name, 0o755, built[0].data})
	}
	var err error
	b.notices, err = notices(t)
	return b, err
}
