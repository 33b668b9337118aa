package revision

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/overload"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/textfile"
)

// Binary is a build of consbench that runs as a child process.
type Binary struct {
	Path   string
	Main   string       // the package for Build, such as ./cmd/consbench; by default that of the running binary
	name   string       // names the binary in messages
	Choice              // the commit it is built from
	tree   string       // directory of the source
	Remove func() error // deletes the checkout and the binary
}

// Tree returns the directory of the source.
func (b *Binary) Tree() string { return b.tree }

// ownBuild describes how the running binary was built.
func ownBuild() *debug.BuildInfo {
	if info, ok := debug.ReadBuildInfo(); ok {
		return info
	}
	return new(debug.BuildInfo)
}

// Build compiles the source that [CheckOut] or [WorkingTree] returned. It uses the same flags for both,
// because flags such as CGO_ENABLED change the cost of a command.
func (b *Binary) Build(ctx context.Context, flags ...string) error {
	if _, err := exec.LookPath("go"); err != nil {
		return errors.New("--against: go is not on the PATH; it is needed to build the revision")
	}
	info := ownBuild()
	module, main := b.tree, b.Main
	if main == "" {
		var err error
		if module, main, err = findMain(ctx, b.tree, info); err != nil {
			return fmt.Errorf("--against: %s: %w", b.name, err)
		}
	}
	// Without debugging information, the binary links faster and starts faster under valgrind.
	args := []string{"build", "-trimpath", "-buildvcs=false", "-ldflags=-w", "-o", b.Path}
	args = slices.Concat(args, tags(info), flags, []string{main})
	if _, err := output(ctx, module, "go", args...); err != nil {
		return fmt.Errorf("--against: %s does not build: %w", b.name, err)
	}
	return nil
}

// findMain returns the main package that info describes and the directory of its module in a
// checkout. The package is cmd/consbench unless users have built their own main package with their
// own protocols.
func findMain(ctx context.Context, tree string, info *debug.BuildInfo) (module, main string, err error) {
	if info.Path == "" || info.Path == "command-line-arguments" || strings.HasSuffix(info.Path, ".test") {
		return tree, "./cmd/consbench", nil
	}
	module, err = findModule(ctx, tree, info.Main.Path)
	return module, info.Path, err
}

// findModule returns the directory of a module in a checkout, which may contain several.
func findModule(ctx context.Context, tree, module string) (string, error) {
	dirs, err := listModules(ctx, tree)
	if err != nil {
		return "", err
	}
	for _, dir := range dirs {
		if path, _, err := readModule(dir); err != nil {
			return "", err
		} else if path == module {
			return dir, nil
		}
	}
	return "", fmt.Errorf("it does not contain module %s, which this binary was built from; "+
		"to check a program of your own, add --exec or --server", module)
}

// listModules returns the directories of the modules in a git checkout.
func listModules(ctx context.Context, tree string) (dirs []string, _ error) {
	files, err := output(ctx, tree, "git", "ls-files", "-z", "--cached", "--others", "--exclude-standard", "go.mod", "*/go.mod")
	for file := range strings.SplitSeq(files, "\x00") {
		if _, err := os.Stat(filepath.Join(tree, file)); file != "" && err == nil { // git also lists deleted files
			dirs = append(dirs, filepath.Join(tree, filepath.Dir(file)))
		}
	}
	return dirs, err
}

// readModule returns the path of the module in dir, and whether it is or requires consbench.
func readModule(dir string) (path string, usesConsbench bool, _ error) {
	file := filepath.Join(dir, "go.mod")
	text, err := textfile.Read(file, 16<<20, "a go.mod file")
	if err != nil {
		return "", false, fmt.Errorf("%s: %w", file, err)
	}
	for line := range strings.Lines(string(text)) {
		if words := strings.Fields(line); len(words) > 1 && words[0] == "module" {
			path = strings.Trim(words[1], `"`)
		}
	}
	return path, bytes.Contains(text, []byte(OwnModule)), nil
}

// output runs a command and returns its standard output. If the command fails, the error holds the
// last lines of its standard error, or is an [exec.ExitError] if it printed nothing there.
func output(ctx context.Context, dir, name string, args ...string) (string, error) {
	return outputWithEnv(ctx, nil, dir, name, args...)
}

// outputWithEnv is [output] with additional environment variables.
func outputWithEnv(ctx context.Context, env []string, dir, name string, args ...string) (string, error) {
	c := exec.CommandContext(ctx, name, args...)
	c.Dir, c.Env = dir, append(os.Environ(), env...)
	stdout, stderr, err := capture(c)
	switch {
	case err == nil:
		return strings.TrimSpace(string(stdout)), nil
	case ctx.Err() != nil:
		return "", bench.ErrInterrupted
	case stderr != "":
		return "", errors.New(stderr)
	}
	return "", err
}

// capture runs c. It returns the standard output, and the last five non-empty lines of standard error joined
// into one. Cancellation sends an interrupt, so that git, go and consbench can remove their temporary
// files. The process is killed if it has not exited after five seconds.
func capture(c *exec.Cmd) (stdout []byte, lastLines string, err error) {
	c.Cancel = func() error { return c.Process.Signal(os.Interrupt) }
	c.WaitDelay = 5 * time.Second
	var stderr strings.Builder
	c.Stderr = &stderr
	stdout, err = c.Output()
	lines := lists.Map(strings.Split(stderr.String(), "\n"), strings.TrimSpace)
	lines = lists.Filter(lines, func(line string) bool { return line != "" })
	lines = lines[max(0, len(lines)-5):]
	return stdout, joinLines(lines), err
}

// joinLines puts a semicolon between lines, unless the first of two ends with a colon or a period.
func joinLines(lines []string) string {
	return strings.NewReplacer(":\n", ": ", ".\n", ". ", "\n", "; ").Replace(strings.Join(lines, "\n"))
}

// FloorsEnv is the environment variable that passes the machine's hardware lower bounds to a child
// process as JSON, so that each short run need not measure them again. Revisions that do not know
// the variable measure them anyway.
const FloorsEnv = "CONSBENCH_FLOORS"

// Exit statuses of consbench run.
const (
	exitUsage     = 2
	exitIncorrect = 3
)

// Program returns a function that runs a configuration in a child process and returns the result. An
// INCORRECT run is not an error.
//
// The child gets flags for the named settings and for those that differ from this build's defaults.
// It uses its own defaults for all others; [Differences] shows where they differ.
func (b *Binary) Program(named ...string) func(context.Context, bench.Config) (*result.File, error) {
	return func(ctx context.Context, cfg bench.Config) (*result.File, error) {
		return b.runUnder(ctx, nil, nil, named, cfg)
	}
}

// LacksProtocol reports whether a run failed because the binary did not accept its protocol. The exit
// status alone does not show this, because a Go program that panics has the same one.
func LacksProtocol(err error) bool {
	exit, ok := errors.AsType[*exec.ExitError](err)
	return ok && exit.ExitCode() == exitUsage && strings.Contains(err.Error(), "--protocol: ")
}

// longestArgument is half of the longest command line on Windows, which has the lowest limit.
const longestArgument = 16 << 10

// runUnder runs cfg as [Binary.Program] does, but under a wrapper command, such as valgrind, and with
// additional environment variables.
func (b *Binary) runUnder(ctx context.Context, command, env, named []string, cfg bench.Config) (*result.File, error) {
	floors, err := json.Marshal(bench.Floors(cfg.Dir))
	if err != nil {
		return nil, err
	}
	args := config.ExplicitArguments(cfg, named)
	if trace := cfg.RateTrace.String(); len(trace) > longestArgument {
		dir, err := os.MkdirTemp("", "consbench-trace-")
		if err != nil {
			return nil, err
		}
		defer os.RemoveAll(dir)
		path := filepath.Join(dir, "rates.txt")
		if err := os.WriteFile(path, []byte(trace), 0o600); err != nil {
			return nil, err
		}
		args[slices.Index(args, "--rate-file="+trace)] = "--rate-file=" + path
	}
	file, err := b.runWith(ctx, command, env, args, floors, cfg)
	predatesForwarding := err != nil && strings.Contains(err.Error(), "unknown flag --forward")
	if i := slices.Index(args, "--forward=never"); i >= 0 && predatesForwarding { // Such a build never forwards.
		return b.runWith(ctx, command, env, slices.Delete(args, i, i+1), floors, cfg)
	}
	return file, err
}

// runWith is [Binary.runUnder] with the arguments for cfg, and the hardware floors as JSON.
func (b *Binary) runWith(ctx context.Context, command, env, args []string, floors []byte, cfg bench.Config) (*result.File, error) {
	wrapped := command != nil || env != nil
	command = slices.Concat(command, []string{b.Path, "run", "--format=json", "--quiet"}, args)
	c := exec.CommandContext(ctx, command[0], command[1:]...)
	c.Env = append(append(slices.DeleteFunc(os.Environ(), config.IsVariable), FloorsEnv+"="+string(floors)), env...)
	stdout, stderr, err := capture(c)
	if ctx.Err() != nil {
		return nil, bench.ErrInterrupted
	}
	if errors.Is(err, fs.ErrPermission) {
		return nil, b.explain(err)
	}
	var exit *exec.ExitError
	file := new(result.File)
	unreadable := json.Unmarshal(stdout, file) // not strict, because another version wrote it
	isIncorrect := errors.As(err, &exit) && exit.ExitCode() == exitIncorrect
	isStuck := !wrapped && unreadable == nil && slices.ContainsFunc(lists.Pointers(file.Runs), (*result.Run).Stuck)
	if err != nil && !isIncorrect && !isStuck { // Those two are findings, which the caller reads from the file.
		return nil, fmt.Errorf("%w: %s", err, strings.ReplaceAll(stderr, "consbench: ", ""))
	}
	if unreadable != nil {
		return nil, fmt.Errorf("cannot read its result: %w", unreadable)
	}
	if file.Schema != result.Schema {
		return nil, fmt.Errorf("its result has schema %q instead of %q", file.Schema, result.Schema)
	}
	for i := range file.Runs {
		file.Runs[i].SetClockStep(file.Environment.Floors.Clock)
	}
	overload.Upgrade(file)
	return file, checkConfig(file, cfg, config.NamedIn(args))
}

// explain adds the likely cause to an error from starting the binary.
func (b *Binary) explain(err error) error {
	if errors.Is(err, fs.ErrPermission) {
		return fmt.Errorf("%w: cannot execute programs in %s, which may be mounted noexec: set TMPDIR to a directory that allows execution", err, filepath.Dir(b.Path))
	}
	return err
}

// Differences returns the settings in which the configuration that a binary ran differs from cfg.
// Settings that are missing from the binary's configuration are ignored.
func Differences(file *result.File, cfg bench.Config) ([]config.Difference, error) {
	var theirs, ours bench.Config // decoded, so that they share no slices with cfg
	if err := errors.Join(json.Unmarshal(cfg.JSON(), &ours), json.Unmarshal(cfg.JSON(), &theirs), json.Unmarshal(file.Config.Raw(), &theirs)); err != nil {
		return nil, fmt.Errorf("cannot read its configuration: %w", err)
	}
	return config.Differences(theirs, ours), nil
}

// checkConfig returns an error if a binary did not use the value of a flag that it was given.
func checkConfig(file *result.File, cfg bench.Config, flags []string) error {
	differences, err := Differences(file, cfg)
	var wrong []string
	for _, d := range differences {
		if slices.Contains(flags, d.Name) {
			wrong = append(wrong, fmt.Sprintf("%s is %s instead of %s", d.Name, d.Old, d.New))
		}
	}
	if len(wrong) > 0 {
		return fmt.Errorf("it ran a different configuration than its flags asked for: %s", strings.Join(wrong, ", "))
	}
	return err
}
