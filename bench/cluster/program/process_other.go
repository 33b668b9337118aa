//go:build !unix

package program

import (
	"os"
	"syscall"
)

// supported is false, because nodes need a shell and process groups.
const supported = false

func attributes() *syscall.SysProcAttr { return nil }
func tie(*os.File, int) error          { return nil }
func killGroup(*os.Process)            {}
func pauseGroup(*os.Process)           {}
func resumeGroup(*os.Process)          {}
