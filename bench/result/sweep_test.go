package result

import "testing"

// TestOverloaded: from a point on, or at some; what is above and without it is named.
func TestOverloaded(t *testing.T) {
	for want, marks := range map[string]string{"": "---", "from c on": "--xx", "from a on": "x", "at b, d, but not at c, e (where larger batches raise the capacity)": "-x-x-"} {
		c := new(SweepCurve)
		for i, m := range marks {
			pt := SweepPoint{Value: string(rune('a' + i)), Good: 1, Offered: new(float64(1 + i))}
			if m == 'x' {
				pt.Overload = "y"
			}
			c.Points = append(c.Points, pt)
		}
		where, first := c.Overloaded()
		if where != want || (first == nil) != (want == "") {
			t.Errorf("%s: %q, %v", marks, where, first)
		}
	}
}
