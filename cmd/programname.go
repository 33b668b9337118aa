//go:build !js

package cmd

import (
	"os"
	"path"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"strings"
	"sync"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/result"
)

// peersProgram is the program that includes third-party libraries and external clusters.
const peersProgram = "consbench-peers"

// programName returns the name of the running program. The two standard programs keep their names
// if their files are renamed, so that their results do not depend on the file name.
func programName() string {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return config.DefaultProgram
	}
	switch name, isTest := strings.CutSuffix(path.Base(info.Path), ".test"); {
	case name == peersProgram:
		return name
	case name == config.DefaultProgram || isTest:
		return config.DefaultProgram
	}
	return config.Quote(strings.TrimSuffix(filepath.Base(os.Args[0]), ".exe"))
}

// programOf returns the name of the program that wrote a result whose rerun command, if it has one,
// begins with "consbench". Earlier releases used that name for every program.
func programOf(e *result.Environment) string {
	if e.Modules["github.com/hashicorp/raft"] != "" && e.Modules["go.etcd.io/raft/v3"] != "" {
		return peersProgram
	}
	return config.DefaultProgram
}

// suggestedCommand matches the start of a command in a message or a help text.
var suggestedCommand = sync.OnceValue(func() *regexp.Regexp {
	names := []string{"help", "wal", "version"}
	for _, g := range commandGroups {
		names = append(names, g.names...)
	}
	return regexp.MustCompile(`(^|[\s"'(])consbench( (?:` + strings.Join(names, "|") + `)\b)`)
})

// withProgramName makes the commands in text name the running program.
func withProgramName(text string) string {
	if config.Program() == config.DefaultProgram {
		return text
	}
	return suggestedCommand().ReplaceAllString(text, "${1}"+strings.ReplaceAll(config.Program(), "$", "$$")+"${2}")
}
