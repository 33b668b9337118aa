package compare

import (
	"math"

	"github.com/consbench/consbench/bench/result"
)

// notableShare is the share of all messages from which a difference in heartbeats or catch-up messages is a
// key result. Both kinds are usually rare, so their own ratios can be large and mean nothing.
const notableShare = 0.05

// weighBackgroundMessages sets [result.Line.AllMessages] for the kinds that messages/commit leaves out.
func weighBackgroundMessages(lines []result.Line) {
	var background []*result.Line
	total := 0.0
	for i := range lines {
		l := &lines[i]
		base, _ := figuresOf(l)
		switch l.Metric {
		case "messages/commit":
			total += base
		case "heartbeats/commit", "catch_up/commit":
			total += base
			background = append(background, l)
		}
	}
	for _, l := range background {
		base, side := figuresOf(l)
		share := (side - base) / total
		if l.Ranked() && math.Abs(share) >= notableShare {
			l.AllMessages = finite(1 + share)
		}
	}
}

// figuresOf returns the means of both sides of l, or their medians if it has no means.
func figuresOf(l *result.Line) (base, side float64) {
	if l.Arithmetic {
		return *l.MeanA, *l.MeanB
	}
	return l.A.Median, l.B.Median
}
