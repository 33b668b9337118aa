//go:build !js

package cmd

import (
	"fmt"
	"runtime"

	"github.com/consbench/consbench/bench"
)

func (p program) versionCommand() command {
	return command{
		use: "version", short: "print the version of this program",
		run: func(in *invocation) error { return printText(in.stdout, versionLine()+"\n") },
	}
}

// versionLine returns the version, Go version and platform of the program.
func versionLine() string {
	return fmt.Sprintf("consbench %s %s %s/%s", bench.VersionInWords(), runtime.Version(), runtime.GOOS, runtime.GOARCH)
}
