// Package servers runs the servers that a file describes (--server). They do not speak the node protocol. The
// description takes the place of init, requests go through package described, and the status is polled.
//
// The package also forms the cluster, changes its membership, and lets package endstate look at the servers.
//
// [Started] gives the servers processes, and [Running] finds them at --endpoints. [Cluster] is what both share, and never
// asks which of them it belongs to.
package servers
