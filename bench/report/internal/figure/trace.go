package figure

import (
	"math"
	"strings"
)

// trace returns the SVG path that joins points with lines or steps. It starts at an absolute point and
// continues with relative moves, which take half as many bytes.
func trace(points [][2]float64, step bool) string {
	var d strings.Builder
	var lastX, lastY int
	for i, p := range points {
		x, y := int(math.Round(p[0]*10)), int(math.Round(p[1]*10))
		switch dx, dy := tenths(x-lastX), tenths(y-lastY); {
		case i == 0:
			d.WriteString("M" + dx + " " + dy)
		case step:
			d.WriteString("h" + dx + "v" + dy)
		case y == lastY:
			d.WriteString("h" + dx)
		case y < lastY: // the minus sign separates the numbers
			d.WriteString("l" + dx + dy)
		default:
			d.WriteString("l" + dx + " " + dy)
		}
		lastX, lastY = x, y
	}
	return d.String()
}

// tenths formats n/10 with as few characters as possible.
func tenths(n int) string {
	text := u(float64(n) / 10)
	if -10 < n && n < 10 {
		return strings.Replace(text, "0.", ".", 1)
	}
	return text
}
