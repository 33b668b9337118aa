// Package gateway turns the commands of clients into requests for keys, and keeps their history. It follows the leader,
// and adds requests of its own that expose bugs: probes, audits, markers and the final proof. The history belongs to a
// [checker]. If a run allows lost writes, a second one takes its place, which counts the keys that are absent at the end.
//
// It reaches each [Node] through an [Adapter]. A node is up from the adapter's Launch until its Halt, whatever those do.
// The adapter passes each answer to [Node.Settle], and calls [Node.Serve] whenever the node can take requests.
//
// Only the event loop may use a [Gateway] and its nodes, unless a method says otherwise or calls [Gateway.Do] itself.
//
// # What the clients do
//
// If the nodes lack the extension status, the leader is the node that keeps sending to several peers in turn while it
// also receives messages. --leader cannot force an election's outcome, and only gives one node a head start.
//
// Each write uses its own msg_id as the value. A cas expects the last value that was seen for its key, and becomes a
// write if there is none.
//
// A client gives up an unanswered write once its node has crashed, the leader has changed or --timeout has passed. If
// the answer comes later, it still counts in the check for linearizability. A described server that leads again, with
// no other leader in between, is no change of leader for the writes that it has in progress.
//
// A refusal is an error without effect. It delays only its own request, unless the node's status says that the node
// does not lead. The delay depends on the retry timeout T. The request is first resent within T/32. Later pauses are
// half as long as the request has been refused so far, but at most T/2. Meanwhile the request keeps its place in the
// window of --inflight.
package gateway
