//go:build unix && long

package program_test

import "testing"

// TestIntegrationBadNodes covers the nodes that take up to the whole time limit to be noticed.
func TestIntegrationBadNodes(t *testing.T) {
	badNodes{
		{"mute", live, "did not print init_ok within 10s"},
		{"+status hangs", "rate=100/s", "n3 hangs"},
		{"deaf", "rate=2k/s;duration=1m", "n3 has not read its stdin"},
		{"loops", live, "n3 floods"},
		{"floods", live, "n3 floods"},
		{"+simulation hangs", sim, "n3 did not print idle within 10s"},
		{"+simulation floods", sim, "n3 floods"},
	}.test(t)
}
