package sweepreport

import (
	"slices"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// direction holds the words that differ between a search for the highest value and one for the lowest.
type direction struct {
	end, start string // the ends of the range; the search looks for the value that is closest to end
	reach      string // introduces the last value that met the objective
	metSoFar   string // introduces the last value that has met it in an unfinished search
	before     string // locates the answer relative to a miss
	past       string // locates the values that should miss relative to the answer
	back       string // describes a value that is closer to the start
	opposite   string // the flag of the other search
}

var (
	upward = direction{
		end: "highest", start: "lowest", reach: "up to", metSoFar: "at least",
		before: "below", past: "above", back: "lower", opposite: "--find-min",
	}
	downward = direction{
		end: "lowest", start: "highest", reach: "down to", metSoFar: "at most",
		before: "above", past: "below", back: "higher", opposite: "--find-max",
	}
)

func directionOf(s *result.Sweep) direction {
	if s.FindMin {
		return downward
	}
	return upward
}

// searchOrder returns the points of a curve from the start of the search to its end.
func searchOrder(s *result.Sweep, c *result.SweepCurve) []*result.SweepPoint {
	points := lists.Pointers(c.Points)
	if s.FindMin {
		slices.Reverse(points)
	}
	return points
}

// missedStart returns the first point of a search if it missed the objective, although the other end of the range met
// it. Otherwise it returns nil. The opposite search would find the limit between them.
func missedStart(s *result.Sweep, c *result.SweepCurve) *result.SweepPoint {
	if c.Found.Value == "" || c.Found.Missed() != "" || len(c.Points) == 0 {
		return nil
	}
	if first := searchOrder(s, c)[0]; first.Met != nil && !*first.Met {
		return first
	}
	return nil
}
