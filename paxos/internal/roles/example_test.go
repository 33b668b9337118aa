package roles_test

import (
	"fmt"

	"github.com/consbench/consbench/paxos/internal/roles"
)

// This example runs one instance of Paxos with three acceptors. One of them has already accepted
// a value, so the proposer must adopt it.
func Example() {
	const quorum = 2
	var acceptors [3]roles.Acceptor
	var values [3]string
	earlier := roles.NewBallot(1, 1)
	acceptors[0].Accept(earlier)
	values[0] = "red"

	// Phase 1: replica 2 wants to propose "blue", and asks two acceptors for a promise.
	var p roles.Proposer
	value := "blue"
	p.Prepare(roles.Next(earlier, 2))
	for i := 0; !p.Prepared(quorum); i++ {
		if acceptors[i].Prepare(p.Ballot) && p.Promised(i, p.Ballot, acceptors[i].Accepted) {
			value = values[i]
		}
	}

	// Phase 2: the other two acceptors accept the proposal.
	p.Accept()
	for i := 1; i < 3; i++ {
		if acceptors[i].Accept(p.Ballot) && p.Accepted(i, p.Ballot, quorum) {
			fmt.Println(value, "is chosen under ballot", p.Ballot)
		}
	}
	fmt.Println("the notice confirms the first acceptor's entry:", roles.Confirms(acceptors[0].Accepted, p.Ballot))
	// Output:
	// red is chosen under ballot 2.n2
	// the notice confirms the first acceptor's entry: false
}

func ExampleAdopts() {
	low, high := roles.NewBallot(1, 3), roles.NewBallot(2, 1)
	fmt.Println(roles.Adopts(low, high), roles.Adopts(high, low))
	// Output: true false
}
