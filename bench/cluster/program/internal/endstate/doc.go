// Package endstate finds the state in which the faults leave described servers: who leads, and who has rejoined. It does
// no I/O, and takes the time and the nodes from a [Cluster].
package endstate
