package program

import "strings"

// LinksError reports that consbench cannot apply the links of a run to the traffic between its nodes.
type LinksError struct {
	Reason string
	Fix    string   // what would make the links work
	Flags  []string // the settings of the run that need those links, such as "--delay"
}

func (e *LinksError) Error() string {
	text := e.Reason + "; " + e.Fix
	if len(e.Flags) > 0 {
		text += "; or remove " + strings.Join(e.Flags, " and ")
	}
	return text
}

// refuseLinks ends the run with a [LinksError].
func (c *Cluster) refuseLinks(reason, fix string) {
	c.refuse("%w", &LinksError{Reason: reason, Fix: fix, Flags: c.opts.LinkFlags})
}
