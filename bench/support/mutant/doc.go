// Package mutant defines deliberate bugs, which show that the correctness checks detect
// real mistakes. Most of them are mistakes that published implementations have made or
// that the papers warn about.
//
// Mutants exist only in builds with -tags mutants. There, the environment variable
// CONSBENCH_MUTANT or a call of Choose switches one of them on for the whole process.
//
// Each mutant has a declaration in mutants.go. Its code is a search-and-replace pair in
// overlay/*.pairs, which the go command's -overlay flag applies at build time, so no production
// file contains a deliberate bug. The documentation of the overlay command describes the format.
// A program that was built with the tag but without the overlay refuses to start.
//
// README.md explains how to run the mutants.
package mutant
