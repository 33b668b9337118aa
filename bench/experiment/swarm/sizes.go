package swarm

import (
	"errors"
	"fmt"

	"github.com/consbench/consbench/bench/workload"
)

// mixedSizes makes some commands smaller than the size that the case has drawn, so its limits still hold.
func (d *drawer) mixedSizes() {
	c := d.c
	if c.Size == 0 || !oneIn(d, 4) {
		return
	}
	small := pick(d, 0, d.IntN(c.Size), c.Size/16)
	form := pick(d, "%dB-%dB", "%dB=90%%,%dB=10%%", "%dB=50%%,%dB=50%%")
	c.Sizes = fmt.Sprintf(form, small, c.Size)
}

// sizeMix returns the distribution of the payload sizes of a valid case, or nil if it has a single size.
func (c *Case) sizeMix() workload.Sizes {
	if c.Sizes == "" {
		return nil
	}
	sizes, _ := workload.ParseSizes(c.Sizes)
	return sizes
}

// validateSizes returns an error if Case.Sizes is invalid.
func (c *Case) validateSizes() error {
	if c.Sizes == "" {
		return nil
	}
	sizes, err := workload.ParseSizes(c.Sizes)
	if err != nil {
		return fmt.Errorf("case: sizes: %w", err)
	}
	if sizes.Largest() != c.Size {
		return errors.New("case: size must be the largest of sizes")
	}
	return nil
}
