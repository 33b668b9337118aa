//go:build unix && long

package program_test

import (
	"testing"
)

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

func TestLongBadNodes(t *testing.T) {
	badNodes{
		{"exits", live, "n3 ended by itself (exit status 7)"},
		{"logs", live, "n3 printed a line that is not JSON (logs belong on stderr): hello"},
		{"service", live, "n3 printed a message whose dest is not a node or a client"},
		{"endless", live, "n3 printed a line of more than 16MiB"},
		{"hoards", live, "n3 printed more than 32MiB of messages to itself"},
		{"joins", live, "n3 printed several JSON objects on one line"},
		{"indents", live, "n3 printed an incomplete JSON object (turn off indentation"},
		{"unwilling", live, "an error in answer to init"},
		{"unwilling", sim, "an error in answer to init"},
		{"strict", live, "add --maelstrom"},
		{"strict", sim + ";maelstrom=true", "use --network inproc"},
		{"n2+transport", live, `"transport", which all nodes or none must declare`},
		{"n1+simulation n3+simulation", sim, "cannot be simulated"},
		{"+simulation n1+data_dir n3+data_dir", sim + ";fault=crash leader at 0s for 1ms", "a restart would lose its log"},
		{"+statsu", live, "extensions that are not"},
		{"+simulation exits", sim, "n3 ended by itself (exit status 7)"},
		{"+simulation logs", sim, "n3 printed a line that is not JSON"},
		{"+simulation random", sim, "n1 is not deterministic"},
		{"+simulation restless", sim, "keeps waking without time passing"},
		{"stock", sim, "cannot be simulated"},
		{"stock", "fault=crash leader at 0s for 1ms", "a restart would lose its log; use a pause"},
		{"+transport", "topology=wan5", "their own transport"},
		{"+transport", "fault=isolate node 1 at 0s", "their own transport"},
		{"alone", "delay=1ms", "before any node had sent a message"},
	}.test(t)
}
