package revision

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// Block is a sequence of statements without a branch, as a coverage profile names it.
type Block struct {
	File                   string // the import path of the package, followed by the name of the file
	StartLine, StartColumn int
	EndLine, EndColumn     int
	Statements             int
}

// Profile says for each block of the instrumented packages whether it was executed.
type Profile map[Block]bool

// Add adds the blocks of another profile of the same program to p.
func (p Profile) Add(other Profile) {
	for block, executed := range other {
		p[block] = p[block] || executed
	}
}

// Packages returns the import paths of the packages that have changed functions.
func (c *Changes) Packages() []string {
	return lists.Distinct(c.functions, func(f *function) string { return f.pkg })
}

// Instrument builds the source of b again, with coverage counters in the packages. The result serves only
// [Binary.Profile], because the counters slow it down. Removing b removes it too.
func (b *Binary) Instrument(ctx context.Context, packages []string) (*Binary, error) {
	_, main, err := findMain(ctx, b.tree, ownBuild())
	if err != nil {
		return nil, err
	}
	covered := *b
	covered.Path = filepath.Join(filepath.Dir(b.Path), "covered-"+filepath.Base(b.Path))
	// A program writes its counters only if its main package is instrumented.
	list := strings.Join(append(slices.Clip(packages), main), ",")
	return &covered, covered.Build(ctx, "-cover", "-covermode=set", "-coverpkg="+list)
}

// Profile runs cfg as [Binary.Program] does, in a binary from [Binary.Instrument], and returns the blocks that it
// executed.
func (b *Binary) Profile(ctx context.Context, named []string, cfg bench.Config) (Profile, error) {
	dir, err := os.MkdirTemp(filepath.Dir(b.Path), "counters-")
	if err != nil {
		return nil, err
	}
	if _, err := b.runUnder(ctx, nil, []string{"GOCOVERDIR=" + dir}, named, cfg); err != nil {
		return nil, err
	}
	path := filepath.Join(dir, "profile.txt")
	if _, err := output(ctx, b.tree, "go", "tool", "covdata", "textfmt", "-i="+dir, "-o="+path); err != nil {
		return nil, err
	}
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	return parseProfile(string(text))
}

// parseProfile parses the text format of go tool cover. After a line with the mode, each line has the form
// FILE:LINE.COLUMN,LINE.COLUMN STATEMENTS COUNT.
func parseProfile(text string) (Profile, error) {
	profile := Profile{}
	for line := range strings.Lines(text) {
		file, numbers, _ := strings.Cut(line, ":")
		if file == "mode" {
			continue
		}
		b, count := Block{File: file}, 0
		_, err := fmt.Sscanf(numbers, "%d.%d,%d.%d %d %d",
			&b.StartLine, &b.StartColumn, &b.EndLine, &b.EndColumn, &b.Statements, &count)
		if err != nil {
			return nil, fmt.Errorf("cannot read the line %q of a coverage profile: %w", line, err)
		}
		profile[b] = profile[b] || count > 0
	}
	return profile, nil
}

// blocks returns the blocks of f in p, in the order of the source.
func (f *function) blocks(p Profile) (blocks []Block) {
	for b := range p {
		if b.File == f.cover && b.StartLine >= f.Line && b.EndLine <= f.lastLine {
			blocks = append(blocks, b)
		}
	}
	slices.SortFunc(blocks, func(a, b Block) int { return a.StartLine - b.StartLine })
	return blocks
}

// executed reports whether any block of f ran.
func (f *function) executed(p Profile) bool {
	return slices.ContainsFunc(f.blocks(p), func(b Block) bool { return p[b] })
}

// Reached reports whether p executed a changed function.
func (c *Changes) Reached(p Profile) bool {
	return slices.ContainsFunc(c.functions, func(f *function) bool { return f.executed(p) })
}

// NotRun returns the changed functions that p did not execute, and those in which it missed changed statements.
func (c *Changes) NotRun(p Profile) (missed []result.GateFunction) {
	for _, f := range c.functions {
		blocks := f.blocks(p)
		if len(blocks) > 0 && !f.executed(p) {
			missed = append(missed, f.GateFunction)
			continue
		}
		first := lists.Find(blocks, func(b Block) bool { return !p[b] && f.isNew(b) })
		if first != nil {
			missed = append(missed, result.GateFunction{File: f.File, Line: first.StartLine, Name: f.Name, Partly: true})
		}
	}
	return missed
}
