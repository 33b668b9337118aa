package compare

import "github.com/consbench/consbench/bench/result"

// availability is compared by the shares of commands that failed. The availabilities themselves are nearly equal even if
// one side fails many times as often.
const availability = "availability"

func complement(share float64) float64 { return 1 - share }

// showAvailabilities converts the figures of a line that has compared the shares of failed commands. It removes their
// ratio, which a reader would take for that of the availabilities.
func showAvailabilities(l *result.Line) {
	if l.MeanA != nil && l.MeanB != nil {
		l.MeanA, l.MeanB = new(complement(*l.MeanA)), new(complement(*l.MeanB))
	}
	if l.Ratio == nil || *l.Ratio != 1 {
		l.Ratio, l.Low, l.High = nil, nil, nil
	}
	l.Visible = nil
}
