package compare

import (
	"fmt"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// notes returns the facts about the runs that their samples do not hold. Reports derive all other caveats
// from the samples.
func (r *runner) notes() []string {
	var out []string
	note := func(format string, args ...any) { out = append(out, fmt.Sprintf(format, args...)) }
	for i, s := range r.sides {
		if g := s.Config.MatrixNote(); g != "" {
			note("%s.", g)
		}
		switch side := &r.c.Sides[i]; {
		case s.File == nil && abandoned(side) && r.c.Pairs > maxFailures:
			note("%s was abandoned after %d failed runs.", s.Name, side.Failed)
		case s.File == nil:
		case len(side.Samples) == 0:
			note("%s contains no runs.", s.Name)
		case !r.c.Exact && unlike(&s.File.Environment, &r.c.Environment):
			e := &s.File.Environment
			note("%s was recorded on %s, %d CPUs, GOMAXPROCS %d, %s.", s.Name, e.CPU, e.CPUs, e.GOMAXPROCS, e.Go)
		}
	}
	return append([]string{}, lists.Unique(out)...)
}

func unlike(a, b *result.Environment) bool {
	return a.CPU != b.CPU || a.CPUs != b.CPUs || a.GOMAXPROCS != b.GOMAXPROCS || a.Go != b.Go
}
