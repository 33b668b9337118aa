//go:build mutants

package mutant

// ID identifies a mutant.
type ID uint8

// None is the ID of no mutant.
const None ID = 0

// group holds the properties that several mutants share. Its declare method adds a mutant.
type group struct {
	layer     string
	protocols string // separated by spaces
	once      bool
	needsKeys bool
}

// only restricts the group to some protocols.
func (g group) only(protocols string) group {
	g.protocols = protocols
	return g
}

// oneShot marks mutants that act once; see Strike.
func (g group) oneShot() group {
	g.once = true
	return g
}

// needingKeys marks mutants that are visible only in the values that clients read.
func (g group) needingKeys() group {
	g.needsKeys = true
	return g
}
