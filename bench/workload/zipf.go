package workload

// zipf draws ranks from 0 to n-1, where rank r has a probability proportional to (r+1)^-0.99. It
// uses the method of Gray et al., "Quickly generating billion-record synthetic databases" (SIGMOD
// 1994), as YCSB does. The method is exact for ranks 0 and 1 and approximate for the others.
//
// The results must be the same on every architecture, which math.Pow does not guarantee. With this
// exponent, only 100th powers and roots are needed, and multiplication is enough to compute them.
// Explicit conversions keep the compiler from fusing a multiplication and an addition.
type zipf struct {
	n     uint64
	total float64 // the sum of the weights of all ranks
	two   float64 // the sum of the weights of ranks 0 and 1
	eta   float64
}

func newZipf(n uint64) zipf {
	z := zipf{n: n, total: zeta(n), two: zeta(2)}
	if n > 2 {
		z.eta = (1 - 1/root100(float64(n)/2)) / (1 - z.two/z.total)
	}
	return z
}

// rank converts 64 random bits to a rank.
func (z *zipf) rank(random uint64) uint64 {
	u := fraction(random)
	switch weight := u * z.total; {
	case weight < 1:
		return 0
	case weight < z.two:
		return 1
	}
	return min(uint64(float64(z.n)*pow100(1-float64(z.eta*(1-u)))), z.n-1)
}

// zeta returns the sum of i^-0.99 for i from 1 to n. It adds up the first terms and estimates the
// rest with the Euler-Maclaurin formula, whose error is below 1e-8 here.
func zeta(n uint64) (sum float64) {
	const summed = 32
	term := func(x float64) float64 { return root100(x) / x }
	for i := range min(n, summed) {
		sum += term(float64(i + 1))
	}
	if n <= summed {
		return sum
	}
	upTo := func(x float64) float64 {
		return float64(100*root100(x)) + float64(0.5*term(x)) - float64(0.99/12*term(x))/x
	}
	return sum + (upTo(float64(n)) - upTo(summed))
}

// pow100 returns x to the power of 100.
func pow100(x float64) float64 {
	x2 := x * x
	x5 := x2 * x2 * x
	x10 := x5 * x5
	x25 := x10 * x10 * x5
	x50 := x25 * x25
	return x50 * x50
}

// root100 returns the 100th root of x, which must be between 1 and 2^100. It uses bisection.
func root100(x float64) float64 {
	root := 1.0
	for step := 0.5; step >= 0x1p-52; step = float64(step / 2) {
		if pow100(root+step) <= x {
			root += step
		}
	}
	return root
}
