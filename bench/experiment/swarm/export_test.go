package swarm

// PlainCase returns a short case of three nodes without faults.
func PlainCase() *Case { return lastingCase() }
