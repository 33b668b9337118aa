//go:build long

package cmd

import "testing"

func TestIntegrationScripts(t *testing.T) { runScripts(t, true) }
