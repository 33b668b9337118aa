package config

import (
	"cmp"

	"github.com/consbench/consbench/bench/workload"
)

// sizeValue is the value of --size.
type sizeValue struct{ c *Config }

func (v sizeValue) Set(s string) error {
	sizes, err := workload.ParseSizes(s)
	if err != nil {
		return err
	}
	v.c.Size, v.c.Sizes = sizes.Largest(), ""
	if sizes.Smallest() < sizes.Largest() {
		v.c.Sizes = sizes.String()
	}
	return nil
}
func (v sizeValue) String() string { return v.c.SizeText() }
func (sizeValue) Type() string     { return "size" }

// SizeText returns the value of --size in canonical form.
func (c *Config) SizeText() string { return cmp.Or(c.Sizes, workload.Size(c.Size).String()) }

// SizeMix returns the distribution of the payload sizes, or nil if all commands have the same size.
func (c *Config) SizeMix() workload.Sizes {
	if c.Sizes == "" {
		return nil
	}
	sizes, _ := workload.ParseSizes(c.Sizes) // Validate reports the error.
	return sizes
}

// SmallestSize returns the smallest payload size in bytes.
func (c *Config) SmallestSize() int {
	if sizes := c.SizeMix(); sizes != nil {
		return sizes.Smallest()
	}
	return c.Size
}

// MeanSize returns the mean payload size in bytes.
func (c *Config) MeanSize() float64 { return c.SizeMix().MeanOr(c.Size) }

// validateSize checks the limits of the sizes, and that the two fields agree.
func (c *Config) validateSize(v *validation) {
	v.refuseRange(c.Size < 0 || c.Size > maxPayload, "size", "%v is out of range: use 0B to 1MiB", workload.Size(c.Size))
	if c.Sizes == "" {
		return
	}
	sizes, err := workload.ParseSizes(c.Sizes)
	v.refuse(err != nil, "size", "%v", err)
	v.refuse(err == nil && sizes.Largest() != c.Size, "size",
		"the configuration's size is %v, but must be the largest of its sizes %s", workload.Size(c.Size), c.Sizes)
}
