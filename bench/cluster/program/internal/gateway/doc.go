// Package gateway turns the commands of clients into requests for keys, and keeps their history. It follows the leader,
// and adds requests of its own that expose bugs: probes, audits, markers and the final proof. The history belongs to a
// [checker]. If a run allows lost writes, a second one takes its place, which counts the keys that are absent at the end.
//
// It reaches each [Node] through an [Adapter]. A node is up from the adapter's Launch until its Halt, whatever those do.
// The adapter passes each answer to [Node.Settle], and calls [Node.Serve] whenever the node can take requests.
//
// Only the event loop may use a [Gateway] and its nodes, unless a method says otherwise or calls [Gateway.Do] itself.
package gateway
