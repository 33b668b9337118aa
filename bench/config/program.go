package config

import "sync/atomic"

// DefaultProgram is the name of the program unless [SetProgram] changes it.
const DefaultProgram = "consbench"

var program atomic.Pointer[string]

// Program returns the name with which printed commands begin.
func Program() string {
	if name := program.Load(); name != nil {
		return *name
	}
	return DefaultProgram
}

// SetProgram sets the name that [Program] returns.
func SetProgram(name string) { program.Store(&name) }
