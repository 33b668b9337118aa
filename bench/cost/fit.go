package cost

import (
	"errors"
	"fmt"
	"math"
	"slices"
)

// Row is one observation for [Fit]: the work done and the CPU time that it took, in nanoseconds.
type Row struct {
	Work
	Time float64
}

// Errors returned by [Fit] when the rows do not determine the coefficients.
var (
	ErrTooFew = errors.New("too few to estimate the terms separately")
	ErrAlike  = errors.New("all proportional to each other, so only the sum of the terms can be estimated")
)

// maxInflation is the variance inflation factor above which a term differs from others only by rounding.
const maxInflation = 1e6

// Fit finds the non-negative coefficients that best explain rows. It minimises the sum of squared
// relative errors, so short and long observations have equal weight. Rows with a time of 0 are
// skipped, and a negative or non-finite time is an error. A term that occurs in no row stays 0.
//
// stderr holds the standard errors of the other terms, including those that were clamped to 0. They
// are the errors of an unconstrained fit, because the constraint does not make the estimates more
// certain. A term that always occurs in proportion to others could account for all or none of their
// sum, so its error is as large as that sum.
func Fit(rows []Row) (m, stderr Model, err error) {
	var a [Terms][Terms]float64
	var b, scale [Terms]float64
	scaled := make([][Terms]float64, 0, len(rows))
	for i := range rows {
		if t := rows[i].Time; math.IsNaN(t) || math.IsInf(t, 0) || t < 0 {
			return m, stderr, fmt.Errorf("cost: row %d of %d took %g ns, which is not a valid time", i+1, len(rows), t)
		} else if t == 0 {
			continue
		}
		var x [Terms]float64
		for j, c := range rows[i].Counts() {
			x[j] = float64(c) / rows[i].Time
		}
		scaled = append(scaled, x)
		for j := range x {
			scale[j] += x[j] * x[j]
		}
	}
	n := len(scaled)
	var known []int
	for j := range scale {
		if scale[j] = math.Sqrt(scale[j]); scale[j] > 0 {
			known = append(known, j)
		}
	}
	terms := len(known)
	if n <= terms {
		return m, stderr, fmt.Errorf("cost: %d rows for %d terms are %w", n, terms, ErrTooFew)
	}
	for _, x := range scaled {
		for j := range x {
			if scale[j] == 0 {
				continue
			}
			x[j] /= scale[j]
			b[j] += x[j]
			for k := range j + 1 {
				if scale[k] > 0 {
					a[j][k] += x[j] * x[k]
				}
			}
		}
	}
	for j := range a {
		for k := range j {
			a[k][j] = a[j][k]
		}
	}
	if terms > 1 && proportional(&a, known) {
		return m, stderr, fmt.Errorf("cost: %d rows are %w", n, ErrAlike)
	}
	t := nonNegative(&a, &b, known)
	residual := 0.0
	for _, x := range scaled {
		e := 1.0
		for j := range x {
			if scale[j] > 0 {
				e -= t[j] * x[j] / scale[j]
			}
		}
		residual += e * e
	}
	variance := residual / float64(n-terms)
	var times, errs [Terms]float64
	for i, row := range inverse(&a, known) {
		j, inflation := known[i], math.Abs(row[i])
		times[j] = t[j] / scale[j]
		errs[j] = math.Sqrt(variance*inflation) / scale[j]
		if inflation > maxInflation { // the term is at most what it would be if it were the only one
			errs[j] = max(errs[j], b[j]/scale[j])
		}
	}
	m.SetTimes(times)
	stderr.SetTimes(errs)
	return m, stderr, nil
}

// proportional reports whether all terms come in the same proportions: the cosine of the
// angle between any two is 1.
func proportional(a *[Terms][Terms]float64, terms []int) bool {
	return !slices.ContainsFunc(terms, func(j int) bool { return a[terms[0]][j] < 1-1e-9 })
}

// nonNegative minimises t'At/2 - b't over t >= 0 for the terms in known (Lawson and Hanson, Solving
// Least Squares Problems, 1974, chapter 23). It ignores steps that are due only to rounding, so it
// terminates.
func nonNegative(a *[Terms][Terms]float64, b *[Terms]float64, known []int) (t [Terms]float64) {
	var free []int // terms above 0
	for range 10 * Terms {
		next, steepest := -1, 1e-10
		for _, j := range known {
			g := b[j]
			for _, k := range free {
				g -= a[j][k] * t[k]
			}
			if g > steepest && !slices.Contains(free, j) {
				next, steepest = j, g
			}
		}
		if next < 0 {
			break
		}
		free = append(free, next)
		for len(free) > 0 {
			z, step := solve(a, b, free), 1.0
			for i, j := range free { // as far as nothing becomes negative
				if z[i] <= 0 {
					step = min(step, t[j]/(t[j]-z[i]))
				}
			}
			for i, j := range free {
				t[j] += step * (z[i] - t[j])
			}
			if step == 1 {
				break
			}
			free = slices.DeleteFunc(free, func(j int) bool {
				if t[j] < 1e-12 {
					t[j] = 0
				}
				return t[j] == 0
			})
		}
	}
	return t
}

// solve solves At = b for a subset of the terms.
func solve(a *[Terms][Terms]float64, b *[Terms]float64, terms []int) []float64 {
	out := make([]float64, len(terms))
	for i, row := range inverse(a, terms) {
		for k, j := range terms {
			out[i] += row[k] * b[j]
		}
	}
	return out
}

// inverse inverts a submatrix of a by Gauss-Jordan elimination. Nearly collinear terms get large
// entries.
func inverse(a *[Terms][Terms]float64, terms []int) [][]float64 {
	n := len(terms)
	m := make([][]float64, n)
	for i := range m {
		m[i] = make([]float64, 2*n)
		for j := range n {
			m[i][j] = a[terms[i]][terms[j]]
		}
		m[i][i] += 1e-12 // keeps the matrix invertible if terms are collinear
		m[i][n+i] = 1
	}
	for i := range n {
		pivot := i
		for r := i; r < n; r++ {
			if math.Abs(m[r][i]) > math.Abs(m[pivot][i]) {
				pivot = r
			}
		}
		m[i], m[pivot] = m[pivot], m[i]
		p := m[i][i]
		if p == 0 {
			continue
		}
		for c := range m[i] {
			m[i][c] /= p
		}
		for r := range n {
			if f := m[r][i]; r != i && f != 0 {
				for c := range m[r] {
					m[r][c] -= f * m[i][c]
				}
			}
		}
	}
	for i := range m {
		m[i] = m[i][n:]
	}
	return m
}
