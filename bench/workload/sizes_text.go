package workload

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/consbench/consbench/bench/support/lists"
)

const sizesExample = "200B=95%,50KiB=5%"

// ParseSizes parses a size such as 256B, a range such as 100B-4KiB, or a list of those with weights, such as
// 200B=95%,50KiB=5%. The weights are percentages that add up to 100, or numbers that are relative to their sum.
func ParseSizes(text string) (Sizes, error) {
	if !strings.ContainsAny(text, ",=") {
		class, err := parseSizeRange(text)
		if err != nil {
			return nil, err
		}
		class.Weight = TotalWeight
		return Sizes{class}, nil
	}
	if n := strings.Count(text, ",") + 1; n > MaxSizeClasses {
		return nil, fmt.Errorf("%d sizes exceed the limit of %d; combine some into a range, such as 100B-4KiB=20%%", n, MaxSizeClasses)
	}
	var sizes Sizes
	var weights []string
	for part := range strings.SplitSeq(text, ",") {
		size, weight, weighted := strings.Cut(part, "=")
		if !weighted {
			return nil, fmt.Errorf("%.40q has no weight; give each size in a list its share, as in %s", part, sizesExample)
		}
		class, err := parseSizeRange(size)
		if err != nil {
			return nil, err
		}
		sizes = append(sizes, class)
		weights = append(weights, weight)
	}
	if err := sizes.setWeights(weights); err != nil {
		return nil, err
	}
	sizes = slices.DeleteFunc(sizes, func(c SizeClass) bool { return c.Weight == 0 })
	slices.SortFunc(sizes, func(a, b SizeClass) int { return cmp.Or(cmp.Compare(a.Min, b.Min), cmp.Compare(a.Max, b.Max)) })
	for i, next := range sizes[1:] {
		switch previous := sizes[i]; {
		case previous.Min == next.Min && previous.Max == next.Max:
			return nil, fmt.Errorf("%s is given twice", next.Name())
		case previous.Max > next.Min:
			return nil, fmt.Errorf("%s overlaps %s; ranges may share only their ends", previous.Name(), next.Name())
		}
	}
	return sizes, nil
}

// parseSizeRange parses a size or a range of sizes.
func parseSizeRange(text string) (SizeClass, error) {
	text = strings.TrimSpace(ShortDashes(text))
	if from, to, dotted := strings.Cut(text, ".."); dotted && len(text) <= maxLen {
		return SizeClass{}, fmt.Errorf("%s: write a range of sizes with a hyphen, as in %s-%s", text, from, to)
	}
	first, second, isRange := strings.Cut(text, "-")
	if !isRange || first == "" {
		first, second = text, text
	}
	lo, err := ParseSize(strings.TrimSpace(first))
	if err != nil {
		return SizeClass{}, err
	}
	hi, err := ParseSize(strings.TrimSpace(second))
	if err != nil {
		return SizeClass{}, err
	}
	if hi < lo {
		return SizeClass{}, fmt.Errorf("%s: the lower end of a range comes first, as in %v-%v", text, hi, lo)
	}
	return SizeClass{Min: int(lo), Max: int(hi)}, nil
}

// parseWeight parses a number that may end in a percent sign.
func parseWeight(text string) (weight float64, isPercent bool, err error) {
	number, unit, err := split(strings.TrimSpace(text), "a weight", "5%")
	if err != nil {
		return 0, false, err
	}
	if unit != "" && unit != "%" {
		return 0, false, fmt.Errorf("%q is not a weight; use a form such as %s", text, sizesExample)
	}
	weight, _ = number.Float64()
	return weight, unit == "%", nil
}

// percentTolerance is how far a sum of percentages may be from 100. It allows for floating-point error.
const percentTolerance = 1e-9

// setWeights parses the weight of each class, and scales them to a sum of TotalWeight.
func (s Sizes) setWeights(texts []string) error {
	weights := make([]float64, len(s))
	percentages := 0
	for i, text := range texts {
		weight, isPercent, err := parseWeight(text)
		if err != nil {
			return err
		}
		weights[i] = weight
		if isPercent {
			percentages++
		}
	}
	total := lists.Sum(weights)
	switch {
	case percentages > 0 && percentages < len(s):
		return fmt.Errorf("only some weights are percentages; write all of them alike, as in %s", sizesExample)
	case percentages > 0 && math.Abs(total-100) > percentTolerance:
		return fmt.Errorf("the weights add up to %.12g%%; make that 100%%, or leave out the percent signs for relative weights", total)
	case total == 0:
		return fmt.Errorf("all weights are 0; use a form such as %s", sizesExample)
	}
	left := TotalWeight
	for i, weight := range weights {
		s[i].Weight = int(math.Round(weight / total * TotalWeight))
		if s[i].Weight == 0 && weight > 0 {
			return fmt.Errorf("the weight of %s is too small; use at least 0.0001%% of the total", s[i].Name())
		}
		left -= s[i].Weight
	}
	s[slices.Index(weights, slices.Max(weights))].Weight += left
	return nil
}

// Name returns the size or the range of the class, without its weight.
func (c SizeClass) Name() string {
	if c.Min == c.Max {
		return Size(c.Min).String()
	}
	return Size(c.Min).String() + "-" + Size(c.Max).String()
}

// String returns the canonical text of s, which [ParseSizes] parses to the same value.
func (s Sizes) String() string {
	if len(s) == 1 {
		return s[0].Name()
	}
	parts := lists.Map(s, func(c SizeClass) string {
		return c.Name() + "=" + strconv.FormatFloat(float64(c.Weight)/(TotalWeight/100), 'f', -1, 64) + "%"
	})
	return strings.Join(parts, ",")
}

// SplitSizes splits a comma-separated list of values for [ParseSizes]. Consecutive weighted sizes form one value,
// which ends when their percentages reach 100.
func SplitSizes(list string) (values []string) {
	unfinished := false
	percent := 0.0
	for part := range strings.SplitSeq(list, ",") {
		_, text, weighted := strings.Cut(part, "=")
		if unfinished && weighted {
			values[len(values)-1] += "," + part
		} else {
			values = append(values, part)
			percent = 0
		}
		if weight, isPercent, _ := parseWeight(text); isPercent { // ParseSizes reports the errors.
			percent += weight
		}
		unfinished = weighted && percent < 100-percentTolerance
	}
	return values
}
