//go:build !linux

package wal

import "os"

// SyncData makes a file's data durable with [os.File.Sync], which is F_FULLFSYNC on macOS,
// FlushFileBuffers on Windows and fsync elsewhere.
func SyncData(f *os.File) error { return f.Sync() }

// allocate makes a file at least size bytes long.
func allocate(f *os.File, size int64) error { return extend(f, size) }

// erase makes the bytes of f from one offset up to another read as zeros.
func erase(f *os.File, from, to int64) error { return writeZeros(f, from, to) }

// dataEnd returns how many of the first size bytes of a file may contain data.
func dataEnd(_ *os.File, size int64) int64 { return size }

// dropCache does nothing on this platform.
func dropCache(*os.File) {}
