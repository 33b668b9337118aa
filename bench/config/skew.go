package config

import (
	"fmt"
	"strconv"

	"github.com/consbench/consbench/bench/workload"
)

var skewSetting = Setting{
	Name: "zipf-skew", Group: GroupReads, Key: "workload.zipf-skew",
	Help: "choose keys from an exact Zipfian distribution with this exponent (theta): the key of rank r gets a share " +
		"of the requests that is proportional to 1/r^theta, so 0 is uniform",
	Kind: "exponent", Example: "1.2", DefaultHelp: "none; zipfian and latest then use the generators of YCSB",
	Field:  func(c *Config) any { return optionalDecimal{&c.ZipfSkew} },
	Needs:  needsNothing,
	Except: except(idleTrials),
}

// optionalDecimal is a number with a fractional part, for which 0 differs from not being set.
type optionalDecimal struct{ p **float64 }

func (v optionalDecimal) Set(s string) error {
	number, err := workload.ParseDecimal(s)
	if err == nil {
		*v.p = &number // Copies of the configuration share the previous value.
	}
	return err
}

func (v optionalDecimal) String() string {
	if *v.p == nil {
		return ""
	}
	return strconv.FormatFloat(**v.p, 'f', -1, 64)
}

func (optionalDecimal) Type() string { return "decimal" }

// validateSkew checks --zipf-skew against the other settings that choose keys.
func (c *Config) validateSkew(v *validation) {
	if c.ZipfSkew == nil {
		return
	}
	skew, flag := *c.ZipfSkew, skewSetting.Name
	v.refuseRange(!(skew >= 0 && skew <= workload.MaxSkew), flag, "%v is out of range: use 0 to %d", skew, workload.MaxSkew)
	other := ""
	switch {
	case c.Conflicts != nil:
		other = "conflicts"
	case c.AllowLostWrites:
		other = lostWritesSetting.Name
	case c.KeyDistribution == workload.Uniform:
		other = fmt.Sprint("key-distribution ", workload.Uniform)
	}
	v.refuse(other != "", flag, "cannot be combined with --%s, because both choose the keys; remove one of them", other)
}
