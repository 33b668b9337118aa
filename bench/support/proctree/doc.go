// Package proctree lists and signals the descendants of a process on Linux.
//
// A node's reaper uses it, so it may import only packages that are quick to initialize.
package proctree
