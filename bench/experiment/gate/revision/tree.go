package revision

import (
	"bytes"
	"context"
	"debug/buildinfo"
	"errors"
	"fmt"
	"go/parser"
	"go/token"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/wal"
)

// OwnModule is the path of the consbench module.
const OwnModule = "github.com/consbench/consbench"

// builtEnv holds the path of a binary that a gate has just built from the working tree, so that this
// binary does not repeat the check.
const builtEnv = "CONSBENCH_WORKING_TREE_BUILD"

// ErrForeign reports that the working tree contains a different program than the running binary.
var ErrForeign = errors.New("this binary is not the program in the working tree")

// ErrOwner reports that git refuses to read the repository.
var ErrOwner = errors.New("another user owns the repository")

// Current makes sure that a gate judges the working tree around the current directory. It returns a
// new build of that tree if the binary at path is not one; the caller must run it instead and call
// Remove. It returns nil if the binary is up to date, or if there is no source tree to judge. It calls
// building before it starts the compiler. A binary that is up to date also learns from the tree which
// version of consbench it imports.
func Current(ctx context.Context, path string, building func()) (*Binary, error) {
	if module, _ := findSource(ctx, ownBuild()); module != "" { // buildIfOutdated reports the errors that matter.
		if err := checkVendor(module); err != nil {
			return nil, err
		}
	}
	b, err := buildIfOutdated(ctx, path, building)
	if b == nil && err == nil {
		err = identifyImport(ctx)
	}
	return b, err
}

// buildIfOutdated returns the new build of [Current], or nil.
func buildIfOutdated(ctx context.Context, path string, building func()) (*Binary, error) {
	info, err := buildinfo.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("cannot tell what this binary was built from: %w", err)
	}
	if fromGoTest(path) || sameFile(path, os.Getenv(builtEnv)) || fromGoRun(path, info) {
		return nil, nil
	}
	module, err := findSource(ctx, info)
	if err != nil || module == "" || builtFromHead(ctx, info, module) {
		return nil, err
	}
	if _, err := exec.LookPath("go"); err != nil {
		return nil, fmt.Errorf("this binary may not match the source in %s, and go is not on the PATH to build it; install Go, or run the gate outside the source tree to check the binary itself", module)
	}
	if err := checkOwnership(ctx, module); err != nil && setting(info, "vcs") != "" {
		return nil, err // The go command would fail to read the revision, and hide the reason.
	}
	building()
	b, err := newBinary("the working tree")
	if err != nil {
		return nil, err
	}
	// Go builds are reproducible, so the same source and flags give the same bytes.
	flags, env := originalFlags(info)
	variables := buildVariables(info)
	build := func(more ...string) error {
		args := slices.Concat([]string{"build", "-o", b.Path}, more, []string{info.Path})
		_, err := outputWithEnv(ctx, slices.Concat(variables, env), module, "go", args...)
		return err
	}
	err = build(flags...)
	if err != nil && slices.Contains(variables, "CGO_ENABLED=1") { // This machine may have no C compiler.
		variables = nil
		err = build(flags...)
	}
	if err == nil && sameContent(path, b.Path) {
		return nil, b.Remove()
	}
	if err == nil && (bench.Version != "" || env != nil) { // the new build must not claim the old one's version
		env = nil
		err = build(append(flags, "-ldflags=")...)
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("the working tree does not build: %w", err), b.Remove())
	}
	return b, nil
}

// InOwnSource reports whether this binary is consbench itself, and the current directory is in its source tree.
func InOwnSource(ctx context.Context) bool {
	info, ok := debug.ReadBuildInfo()
	if !ok || info.Main.Path != OwnModule {
		return false
	}
	module, err := findSource(ctx, info)
	return err == nil && module != ""
}

// checkOwnership returns git's message if it refuses to work in dir because another user owns the repository.
func checkOwnership(ctx context.Context, dir string) error {
	_, err := output(ctx, dir, "git", "rev-parse", "--show-toplevel")
	if err != nil && strings.Contains(err.Error(), "safe.directory") { // The setting's name is in every translation.
		return fmt.Errorf("%w: git: %w", ErrOwner, err)
	}
	return nil
}

// WorkingTree returns the working tree of the current git repository, for [Binary.Build] to compile
// exactly as it compiles a revision. The caller must call Remove on the result.
func WorkingTree(ctx context.Context) (*Binary, error) {
	top, err := output(ctx, "", "git", "rev-parse", "--show-toplevel")
	if err != nil {
		return nil, err
	}
	b, err := newBinary("the working tree")
	if err == nil {
		b.tree = top
	}
	return b, err
}

// newBinary returns a Binary whose Path is in a new temporary directory.
func newBinary(name string) (*Binary, error) {
	dir, remove, err := wal.MakeTemporary("", "gate-")
	if err != nil {
		return nil, err
	}
	return &Binary{Path: filepath.Join(dir, executable(runtime.GOOS, "consbench")), name: name, Remove: remove}, nil
}

// executable returns the file name that a program needs in order to start on an operating system.
func executable(goos, name string) string {
	if goos == "windows" {
		return name + ".exe"
	}
	return name
}

// Delegate runs a binary from [Current] with the given arguments and returns its exit status.
func (b *Binary) Delegate(ctx context.Context, args []string, stdin io.Reader, stdout, stderr io.Writer) (int, error) {
	c := exec.CommandContext(ctx, b.Path, args...)
	c.Env = append(os.Environ(), builtEnv+"="+b.Path)
	c.Stdin, c.Stdout, c.Stderr = stdin, stdout, stderr
	c.Cancel = func() error { return c.Process.Signal(os.Interrupt) }
	err := c.Run()
	if c.ProcessState != nil && c.ProcessState.Exited() {
		return c.ProcessState.ExitCode(), nil
	}
	if ctx.Err() != nil {
		return 0, bench.ErrInterrupted
	}
	return 0, fmt.Errorf("the build of the working tree: %w", b.explain(err))
}

// fromGoTest reports whether the binary is a test that calls the gate. The build info of a main package's
// test does not show this.
func fromGoTest(path string) bool {
	return strings.HasSuffix(strings.TrimSuffix(path, ".exe"), ".test")
}

// fromGoRun reports whether go run has just built the binary from local source. A downloaded module
// has a checksum.
func fromGoRun(path string, info *debug.BuildInfo) bool {
	if info.Main.Sum != "" {
		return false
	}
	// The go command runs programs from WORK/bNNN/exe or from GOCACHE/NN/HASH-d.
	dir := filepath.Dir(path)
	return strings.Contains(filepath.ToSlash(dir), "/go-build") && (filepath.Base(dir) == "exe" || strings.HasSuffix(dir, "-d"))
}

// findSource returns the directory of the binary's module in the working tree, or "" if the current
// directory is in no source tree of a consbench program. The error wraps [ErrForeign] if the tree has
// such a program, but not the one that info describes.
func findSource(ctx context.Context, info *debug.BuildInfo) (string, error) {
	dir, err := os.Getwd()
	if err != nil {
		return "", err
	}
	var modules []string // the enclosing ones from the inside out, then the rest of the repository
	for above := ""; dir != above; dir, above = filepath.Dir(dir), dir {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			modules = append(modules, dir)
		}
	}
	if top, err := output(ctx, "", "git", "rev-parse", "--show-toplevel"); err == nil {
		more, err := listModules(ctx, top)
		if err != nil {
			return "", err
		}
		modules = append(modules, more...)
	}
	if ctx.Err() != nil {
		return "", bench.ErrInterrupted
	}
	var related []string
	for _, dir := range modules {
		path, usesConsbench, err := readModule(dir)
		if err != nil {
			return "", err
		}
		if path != "" && path == info.Main.Path {
			return dir, nil
		}
		if usesConsbench {
			related = append(related, dir)
		}
	}
	for _, dir := range related {
		if main := findProgram(dir); main != "" {
			return "", fmt.Errorf("%w: it was built from %s; run the gate with go run %s, or outside the source tree to check the binary itself",
				ErrForeign, info.Path, config.Quote(main))
		}
	}
	return "", nil
}

// findProgram returns the directory of a main package below dir that is a consbench program, or "".
func findProgram(dir string) (found string) {
	_ = filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		switch {
		case err != nil: // the compiler cannot read it either
		case d.IsDir() && path != dir && (d.Name() == "vendor" || d.Name() == "testdata" || strings.HasPrefix(d.Name(), ".")):
			return filepath.SkipDir
		case strings.HasSuffix(path, ".go") && !strings.HasSuffix(path, "_test.go"):
			file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.ImportsOnly)
			if err != nil || file.Name.Name != "main" {
				return nil
			}
			for _, imported := range file.Imports {
				if imported.Path.Value == `"`+OwnModule+`/cmd"` {
					found = filepath.Dir(path)
					return filepath.SkipAll
				}
			}
		}
		return nil
	})
	return found
}

// builtFromHead reports whether the binary was built from the commit that is checked out in dir, with no
// changes then or now. This needs no compiler. It is false if a dependency comes from a local
// directory, which may have changed independently.
func builtFromHead(ctx context.Context, info *debug.BuildInfo, dir string) bool {
	isLocal := func(m *debug.Module) bool { return m.Sum == "" && (m.Replace == nil || m.Replace.Sum == "") }
	if setting(info, "vcs.modified") != "false" || slices.ContainsFunc(info.Deps, isLocal) {
		return false
	}
	head, err := output(ctx, dir, "git", "rev-parse", "HEAD")
	if err != nil || head != setting(info, "vcs.revision") {
		return false
	}
	changes, err := output(ctx, dir, "git", "status", "--porcelain", "--untracked-files=normal")
	return err == nil && changes == ""
}

// originalFlags returns the flags and environment of the go build command that produced a binary. It
// omits flags that change the code, such as -race, except for build tags.
func originalFlags(info *debug.BuildInfo) (flags, env []string) {
	ldflags := setting(info, "-ldflags")
	if ldflags == "" && bench.Version != "" { // with -trimpath, the build info omits -ldflags
		ldflags = "-s -w -X " + OwnModule + "/bench.Version=" + bench.Version // as in make build
	}
	vcs := "false"
	if setting(info, "vcs") != "" {
		vcs = "auto"
	}
	if setting(info, "vcs.modified") == "false" { // ignore untracked files that were added after the build
		env = []string{"GIT_CONFIG_COUNT=1", "GIT_CONFIG_KEY_0=status.showUntrackedFiles", "GIT_CONFIG_VALUE_0=no"}
	}
	trimmed := setting(info, "-trimpath") == "true"
	flags = append(tags(info), "-buildvcs="+vcs, fmt.Sprint("-trimpath=", trimmed))
	if trimmed && ldflags == "" { // The linker flags are unknown. Those in GOFLAGS probably applied to the binary too.
		return flags, env
	}
	return append(flags, "-ldflags="+ldflags), env
}

// buildVariables returns the environment variables that affected the build of a binary, such as CGO_ENABLED=0. They
// are the settings whose names are in capitals.
func buildVariables(info *debug.BuildInfo) (variables []string) {
	for _, s := range info.Settings {
		if s.Key == strings.ToUpper(s.Key) {
			variables = append(variables, s.Key+"="+s.Value)
		}
	}
	return variables
}

// tags returns the flag that selects the build tags of a binary, if it has any.
func tags(info *debug.BuildInfo) []string {
	if list := setting(info, "-tags"); list != "" {
		return []string{"-tags=" + list}
	}
	return nil
}

func setting(info *debug.BuildInfo, key string) string {
	if s := lists.Find(info.Settings, func(s debug.BuildSetting) bool { return s.Key == key }); s != nil {
		return s.Value
	}
	return ""
}

func sameFile(a, b string) bool {
	x, errA := os.Stat(a)
	y, errB := os.Stat(b)
	return errA == nil && errB == nil && os.SameFile(x, y)
}

func sameContent(a, b string) bool {
	x, errA := os.ReadFile(a)
	y, errB := os.ReadFile(b)
	return errA == nil && errB == nil && bytes.Equal(x, y)
}
