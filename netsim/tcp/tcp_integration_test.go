//go:build long

package tcp

import (
	"testing"
)

func TestRaceConformanceTLS(t *testing.T) { conform(t, secured(identity(t))) }

func TestRaceStormTLS(t *testing.T) { storm(t, secured(identity(t))) }
