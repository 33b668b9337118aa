package cmd

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/consbench/consbench/bench/measure"
)

// Starting a process costs more than most commands of the scripts do, so "status N consbench ..." calls
// Main in this process. "exec consbench" always starts a process, and so does status in these scripts
// and with the values of FAKE_RUN that send signals.
var (
	scriptsWithProcesses = []string{"environment", "gate", "load", "node", "processes"}
	runsWithSignals      = []string{"early", "interrupt", "killed", "stubborn", "terminate"}
)

// notFound matches the messages of Unix, Windows and Wine for a missing file. Scripts have it as $NOT_FOUND.
const notFound = `(no such file or directory|The system cannot find the \w+ specified\.|\w+ not found\.)`

// slowScripts start so many processes that they take more than a second.
var slowScripts = []string{"environment.txtar", "gate.txtar"}

func TestScripts(t *testing.T) { runScripts(t, false) }

// runScripts runs either the slow scripts in testdata or all others.
func runScripts(t *testing.T, slow bool) {
	// A shell's background jobs ignore SIGINT, and so would the processes of the scripts. They do not inherit a handler.
	if signal.Ignored(os.Interrupt) {
		signal.Notify(make(chan os.Signal, 1), os.Interrupt)
	}
	dir, err := filepath.Abs("testdata")
	if err != nil {
		t.Fatal(err)
	}
	entries, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	var files []string
	for _, entry := range entries {
		if name := entry.Name(); filepath.Ext(name) == ".txtar" && slices.Contains(slowScripts, name) == slow {
			files = append(files, filepath.Join(dir, name))
		}
	}
	testscript.RunT(serial{t}, testscript.Params{
		Files: files, RequireExplicitExec: true, RequireUniqueNames: true,
		Cmds: map[string]func(*testscript.TestScript, bool, []string){"status": status, "replace": replace, "ls": list},
		Setup: func(e *testscript.Env) error {
			e.Setenv("NOT_FOUND", notFound)
			const build = `"version": "(devel)", "definitions": %d, "metric_set": %d`
			e.Setenv("THIS_BUILD", fmt.Sprintf(build, measure.Definitions, measure.MetricSet))
			script, err := os.ReadFile(filepath.Join(dir, strings.TrimPrefix(filepath.Base(e.WorkDir), "script-")+".txtar"))
			var names []string
			for _, m := range assignment.FindAllStringSubmatch(strings.Join(e.Vars, "\n")+"\n"+string(script), -1) {
				names = append(names, m[1])
			}
			e.Values[variableNames{}] = names
			return err
		},
	})
}

// variableNames is the key of the names of all variables that a script may have set.
type variableNames struct{}

var assignment = regexp.MustCompile(`(?m)(?:^| )(\w+)=`)

// serial runs scripts one at a time, because they change the directory and environment of this process.
type serial struct{ *testing.T }

func (serial) Parallel()     {}
func (serial) Verbose() bool { return testing.Verbose() }
func (s serial) Run(name string, f func(testscript.T)) {
	s.T.Run(name, func(t *testing.T) { f(serial{t}) })
}

// status runs a command that must end with a status: status 2 consbench run -x.
// Status -1 is death by a signal.
func status(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 2 {
		ts.Fatalf("usage: status N command [args...]")
	}
	want, err := strconv.Atoi(args[0])
	ts.Check(err)
	got := 0
	if args[1] == "consbench" && !slices.Contains(scriptsWithProcesses, ts.Name()) && !slices.Contains(runsWithSignals, ts.Getenv("FAKE_RUN")) {
		got = callMain(ts, args[2:])
	} else if err := ts.Exec(args[1], args[2:]...); err != nil {
		var exit *exec.ExitError
		if !errors.As(err, &exit) {
			ts.Fatalf("%v", err)
		}
		got = exit.ExitCode()
	}
	if got != want {
		ts.Fatalf("exit status %d, want %d", got, want)
	}
}

// callMain calls Main in the script's directory and environment, and returns its exit status.
// Empty variables are left unset.
func callMain(ts *testscript.TestScript, args []string) int {
	dir, err := os.Getwd()
	ts.Check(err)
	environ := os.Environ()
	defer func() {
		os.Clearenv()
		for _, v := range environ {
			if name, value, _ := strings.Cut(v, "="); name != "" {
				ts.Check(os.Setenv(name, value))
			}
		}
		ts.Check(os.Chdir(dir))
	}()
	os.Clearenv()
	for _, name := range ts.Value(variableNames{}).([]string) {
		if value := ts.Getenv(name); value != "" {
			ts.Check(os.Setenv(name, value))
		}
	}
	ts.Check(os.Chdir(ts.MkAbs(".")))
	return fakeMain(args, ts.Stdout(), ts.Stderr())
}

// replace changes a text in a file: replace OLD NEW FILE.
func replace(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 3 {
		ts.Fatalf("usage: replace OLD NEW FILE")
	}
	was := ts.ReadFile(args[2])
	if !strings.Contains(was, args[0]) {
		ts.Fatalf("%s holds no %q", args[2], args[0])
	}
	ts.Check(os.WriteFile(ts.MkAbs(args[2]), []byte(strings.ReplaceAll(was, args[0], args[1])), 0o666))
}

// list prints the mode and the name of each file in a directory: ls DIR. The system's tools for this differ between
// Linux, macOS and Windows.
func list(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 1 {
		ts.Fatalf("usage: ls DIR")
	}
	entries, err := os.ReadDir(ts.MkAbs(args[0]))
	ts.Check(err)
	stdout := ts.Stdout()
	for _, entry := range entries {
		info, err := entry.Info()
		ts.Check(err)
		fmt.Fprintln(stdout, info.Mode(), entry.Name())
	}
}
