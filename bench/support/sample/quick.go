//go:build !long

package sample

const longBuild = false
