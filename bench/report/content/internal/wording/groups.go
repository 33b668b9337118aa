package wording

import (
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
)

// groupsOf describes the groups of a run that has several.
func groupsOf(c *config.Config, r *result.Run) string {
	text := doc.Plural(c.Groups, "group")
	if active := c.Grouping(1).Active; active < c.Groups {
		text += " (" + doc.Count(active) + " active)"
	}
	if r.Groups != nil { // The default depends on the machine.
		text += " on " + doc.Plural(r.Groups.Loops, "loop")
	}
	if c.GroupLog == config.GroupLogSeparate {
		text += " with separate logs"
	}
	if c.Sleep {
		text += ", sleeping when idle"
	}
	return text
}
