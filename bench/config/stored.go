package config

import (
	"encoding/json"
	"errors"
)

// ValidateStored returns an error if a configuration in a file is damaged, so that even reading it is unsafe: a number is
// outside its range, or an embedded topology or cost model is invalid.
//
// It omits the rules of [Config.Validate] about protocols and combinations of settings. Those change between releases and
// programs, need not hold for the base of a sweep, and apply when the configuration runs again. A setting without a value
// is valid, because older files lack some.
func ValidateStored(raw json.RawMessage) error {
	c, _ := Read(raw) // The readers of a file report a wrong type themselves, and some go on with the other fields.
	checks := []func(*validation){
		c.validateCluster, c.validateEmbedded, // The other checks rely on these.
		c.validateGroups, c.validateWorkload, c.validateConflicts, c.validateWindow, c.validateLinks, c.validateTimers,
		c.validateAlpha, c.validateRepeat, c.validateCost, c.validateSyncs, c.validateServer,
		c.validateThinkTime, func(v *validation) { c.validateKeyValue(v, nil) },
	}
	for _, check := range checks {
		var v validation
		check(&v)
		for _, err := range v {
			if e, ok := errors.AsType[*FieldError](err); ok && e.outOfRange && c.hasValue(e.Flag) {
				return e
			}
		}
	}
	return nil
}

// hasValue reports whether the named setting differs from that of an empty configuration.
func (c *Config) hasValue(name string) bool {
	s := RunSettings.Find(name)
	return s.Value(c).String() != s.Value(new(Config)).String()
}

// validateEmbedded checks the contents of the files that a configuration holds.
func (c *Config) validateEmbedded(v *validation) {
	refuse := func(flag string, err error) { v.refuseRange(err != nil, flag, "%v", err) }
	if c.Matrix != nil {
		refuse("topology", c.Matrix.Validate())
	}
	if c.CostModel != nil {
		refuse("cost", c.CostModel.Validate())
	}
}
