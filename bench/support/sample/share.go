package sample

import (
	"fmt"
	"math"
)

// significance is the highest probability with which a share fails although its true rate is within the limit.
const significance = 0.01

// Share counts the cases of a random sample that missed a bound.
type Share struct {
	Name   string  `json:"name"`
	Cases  int     `json:"cases"`
	Misses int     `json:"misses"`
	Limit  float64 `json:"limit"` // the highest acceptable rate of misses, above 0 and below 1

	// Strict means that the complete sample must be within Limit, without an allowance for chance.
	Strict bool `json:"strict,omitempty"`
}

// Exceeded reports whether there are too many misses. That is so if a one-sided binomial test finds their rate
// significantly above the limit, or if a strict sample is complete and its rate is above the limit at all.
func (s Share) Exceeded(complete bool) bool {
	if s.Strict && complete {
		return float64(s.Misses) > s.Limit*float64(s.Cases)
	}
	return s.Significant(significance)
}

// Significant reports whether a one-sided binomial test at the given level finds the rate of misses above the limit.
// It ignores Strict.
func (s Share) Significant(level float64) bool {
	return binomialTail(s.Cases, s.Misses, s.Limit) < level
}

// String states the counts and the limit.
func (s Share) String() string {
	return fmt.Sprintf("%s: %d of %d cases missed, and the limit is %g%%", s.Name, s.Misses, s.Cases, 100*s.Limit)
}

// binomialTail returns the probability of at least k events in n trials that each have the probability p.
func binomialTail(n, k int, p float64) float64 {
	tail := 1.0
	logTerm := float64(n) * math.Log1p(-p) // The term itself underflows in a large sample.
	for i := range k {
		tail -= math.Exp(logTerm)
		logTerm += math.Log(float64(n-i) / float64(i+1) * p / (1 - p))
	}
	return tail
}
