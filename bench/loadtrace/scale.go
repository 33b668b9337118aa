package loadtrace

import (
	"fmt"
	"math"
	"strconv"
	"strings"
)

// ParseScale reads a positive factor such as 2 or 0.5, or a fraction such as 1/60.
func ParseScale(text string) (float64, error) {
	above, below, isFraction := strings.Cut(text, "/")
	if !isFraction {
		below = "1"
	}
	// Text that is not a number gives 0.
	numerator, _ := strconv.ParseFloat(strings.TrimSpace(above), 64)
	denominator, _ := strconv.ParseFloat(strings.TrimSpace(below), 64)
	if scale := numerator / denominator; numerator > 0 && scale > 0 && !math.IsInf(scale, 0) {
		return scale, nil
	}
	return 0, fmt.Errorf("%.40q is not a factor above 0, such as 2, 0.5 or 1/60", text)
}

// scaled multiplies a rate by [Selection.Scale]. It removes the rounding error, so that 1/60 of 6000 is 100.
func scaled(rate, scale float64) float64 {
	if scale != 0 && scale != 1 {
		return rounded(rate * scale)
	}
	return rate
}

// rounded removes the rounding error from the result of a few operations.
func rounded(value float64) float64 {
	value, _ = strconv.ParseFloat(strconv.FormatFloat(value, 'g', 12, 64), 64)
	return value
}
