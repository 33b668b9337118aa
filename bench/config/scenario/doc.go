// Package scenario reads scenario files. A scenario describes a run (its cluster, network, load
// and faults) and the thresholds that the results must meet.
//
//	doc: the leader crashes and comes back
//	protocols: [raft, multipaxos]
//	cluster: {nodes: 5}
//	workload:
//	  phases:
//	    - steady 5k/s for 4s
//	    - ramp 5k/s to 20k/s for 4s
//	faults:
//	  - crash leader at 2s for 1s
//	expect:
//	  - unavailable<=500ms
//	  - raft: messages/commit<=4
//
// The format is strict YAML. Unknown keys, duplicate keys, values of the wrong type, anchors and
// aliases are errors. All errors are reported together, each with its line and column.
//
// Every key except doc and expect corresponds to a flag of consbench run and accepts the same
// syntax. The settings are defined in package config. scenario.schema.json, which editors use
// for completion and validation, is generated from them.
//
// A result of consbench run can take the place of a scenario file; see [Result]. Several scenarios can be
// combined; see [LoadAll].
//
// In a combination, rolling-restarts and rolling-upgrade cover every node of the user's cluster. A built-in scenario
// that needs other nodes or regions is an error. Its expectations are dropped, because they were written for its own
// cluster. If only flags or variables change it, it keeps its other settings and its expectations.
//
// The size of a scenario file is checked before it is parsed, and aliases are never expanded, so parsing
// needs at most a few megabytes of memory.
package scenario
