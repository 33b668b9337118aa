// Package testterm gives tests on Linux a pseudoterminal.
package testterm
