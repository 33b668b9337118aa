//go:build !unix

package main

import "os"

// peakMemory returns 0, because this system does not report the memory of a process that has exited.
func peakMemory(*os.ProcessState) float64 { return 0 }
