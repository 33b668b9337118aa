//go:build !nightly

package nightly

const enabled = false
