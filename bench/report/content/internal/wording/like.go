package wording

import (
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/support/lists"
)

// Like lists the settings that --like has supplied, and says what it leaves out. It is empty without that flag.
func Like(c *config.Config) doc.Facts {
	if c.Like == "" {
		return nil
	}
	flags := lists.Map(c.LikeFlags(), func(f config.Flag) string { return doc.Keep(f.String()) })
	return doc.Labeled("Like "+c.Like, doc.List(flags...), "the CPU time and the capacity of "+c.Like+" are not modelled")
}
