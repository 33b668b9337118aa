package host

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

// RefuseLinks ends the run with a [LinksError].
func (c *Host) RefuseLinks(reason, fix string) {
	c.Refuse("%w", &LinksError{Reason: reason, Fix: fix, Flags: c.Opts.LinkFlags})
}
