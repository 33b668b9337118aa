//go:build long

package local_test

import "testing"

func TestLongPowerLoss(t *testing.T) { losePower(t, 8, true) }
