//go:build !js

package cmd

import (
	"fmt"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
)

// allowValue collects the limits and the guarantees of --allow.
type allowValue struct {
	*thresholdsValue
	guarantees *[]string
}

func (v *allowValue) Set(s string) error {
	names := result.GuaranteeNames()
	switch name := strings.TrimSpace(s); {
	case slices.Contains(names, name):
		*v.guarantees = append(*v.guarantees, name)
		return nil
	case !strings.ContainsAny(name, "<>="):
		return fmt.Errorf("%q is neither a threshold, such as 'p50<=+50%%', nor one of the guarantees %s", s, strings.Join(names, ", "))
	}
	return v.thresholdsValue.Set(s)
}

func (v *allowValue) Texts() []string { return slices.Concat(*v.guarantees, v.thresholdsValue.Texts()) }

// checkAllowApplies refuses the values of --allow that would have no effect.
func (k *gating) checkAllowApplies() (errs flagErrors) {
	errs.addIf(len(k.allowWeaker) > 0 && !k.comparesFiles(k.args), "allow", "a guarantee applies only to two saved results; remove it")
	for _, t := range k.options.Allow {
		hasThreshold := slices.ContainsFunc(k.options.Thresholds, func(own stat.Threshold) bool { return own.Metric == t.Metric })
		errs.addIf(hasThreshold && !k.options.KeepDefaults, "allow",
			"--threshold already replaces the default threshold of %s; remove one of them", t.Metric.Name)
	}
	return errs
}
