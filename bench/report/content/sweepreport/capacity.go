package sweepreport

import (
	"strings"

	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
)

// peaksOf returns the peaks of the points of a sweep with --clients max.
func peaksOf(s *result.Sweep) wording.Peaks {
	var sides []result.Side
	for _, c := range s.Curves {
		curve := ""
		if len(s.Curves) > 1 {
			curve = finding.CurveName(s, &c)
		}
		for _, p := range c.Points {
			side := p.Side()
			side.Name = strings.TrimSpace(curve + " " + s.Over[0].Setting + "=" + p.Value)
			sides = append(sides, side)
		}
	}
	return wording.PeaksOf(sides, func(i int) string { return sides[i].Name })
}

// uncertainBounds names the results of searches whose runs were too short.
func uncertainBounds(s *result.Sweep) doc.Facts {
	var lines []string
	for _, c := range s.Curves {
		if c.Found != nil && c.Found.Uncertain != nil {
			why := wording.WhyUncertain(*c.Found.Uncertain)
			lines = append(lines, "The result for "+finding.CurveName(s, &c)+" may not hold, because "+why+".")
		}
	}
	return wording.LabeledLines("Uncertain", doc.Doubt, lines)
}
