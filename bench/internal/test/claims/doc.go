// Package claims contains only tests. They check what the pages in results/ say about simulations: the advice on
// protocols, the agreement with the Mencius and EPaxos papers, and the error of simulated TCP.
//
// They take minutes, so they run only with a flag. This command runs them, and logs each value:
//
//	make figures ONLY=claims
package claims
