package program

// These methods concern only programs.

// Rivalry describes the first term that had two leaders, or returns "".
func (c *Cluster) Rivalry() string {
	if c.programs == nil {
		return ""
	}
	return c.programs.Rivalry()
}

// PartialExtensions describes the extensions that only some nodes have declared, or returns "".
func (c *Cluster) PartialExtensions() string {
	if c.programs == nil {
		return ""
	}
	return c.programs.PartialExtensions()
}

// MaelstromAdvice suggests --maelstrom if the nodes may have been written for Maelstrom, or returns "".
func (c *Cluster) MaelstromAdvice() string {
	if c.programs == nil {
		return ""
	}
	return c.programs.MaelstromAdvice()
}
