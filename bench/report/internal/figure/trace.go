package figure

import (
	"math"
	"strings"
)

// trace builds the SVG path of a curve. Each subpath starts at an absolute point and continues with
// relative moves, which take half as many bytes.
type trace struct {
	points   [][2]float64
	subpaths []subpath
	x, y     int // where the last step ended, in tenths
}

type subpath struct {
	d     strings.Builder
	first int // index of its first point
}

// to adds a point. If joined is set, a line or a step connects it to the previous point. Otherwise it
// starts a new subpath.
func (t *trace) to(px, py float64, joined, step bool) {
	x, y := int(math.Round(px*10)), int(math.Round(py*10))
	if !joined {
		t.subpaths = append(t.subpaths, subpath{first: len(t.points)})
	}
	d := &t.subpaths[len(t.subpaths)-1].d
	switch {
	case !joined:
		d.WriteString("M" + tenths(x) + " " + tenths(y))
	case step:
		d.WriteString("h" + tenths(x-t.x) + "v" + tenths(y-t.y))
	default:
		d.WriteString("l" + tenths(x-t.x))
		if y >= t.y {
			d.WriteByte(' ')
		}
		d.WriteString(tenths(y - t.y))
	}
	t.x, t.y = x, y
	t.points = append(t.points, [2]float64{px, py})
}

// tenths formats n/10 with as few characters as possible.
func tenths(n int) string {
	text := u(float64(n) / 10)
	if -10 < n && n < 10 {
		return strings.Replace(text, "0.", ".", 1)
	}
	return text
}

func (t *trace) path() string {
	var b strings.Builder
	for i := range t.subpaths {
		b.WriteString(t.subpaths[i].d.String())
	}
	return b.String()
}

// isolated returns the points that are not connected to any other.
func (t *trace) isolated() (out [][2]float64) {
	for i := range t.subpaths {
		end := len(t.points)
		if i+1 < len(t.subpaths) {
			end = t.subpaths[i+1].first
		}
		if first := t.subpaths[i].first; end == first+1 {
			out = append(out, t.points[first])
		}
	}
	return out
}

// area returns the path with each subpath closed along the horizontal line at floor.
func (t *trace) area(floor float64) string {
	var b strings.Builder
	for i := range t.subpaths {
		b.WriteString(t.subpaths[i].d.String() + "V" + u(floor) + "H" + u(t.points[t.subpaths[i].first][0]) + "Z")
	}
	return b.String()
}
