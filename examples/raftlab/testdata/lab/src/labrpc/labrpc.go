// Package labrpc declares the one method of the lab's RPC package that a solution calls.
package labrpc

// ClientEnd is the connection to one peer.
type ClientEnd struct{ Name string }

// Call reaches nobody, so only the adapter can make a cluster work.
func (c *ClientEnd) Call(method string, in, out interface{}) bool { return false }
