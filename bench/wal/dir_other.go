//go:build !unix

package wal

// canLockTemporary reports whether a locked file can be renamed and removed, as [MakeTemporary] requires.
const canLockTemporary = false

// syncDirectory does nothing: a directory cannot be opened to be synced.
func syncDirectory(string) error { return nil }
