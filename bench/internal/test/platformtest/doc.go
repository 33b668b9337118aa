// Package platformtest has the tests that find portability bugs by reading the source. They need neither a compiler
// run for another platform nor an emulator; make everywhere runs the programs themselves.
package platformtest
