package revision

import (
	"reflect"
	"runtime"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/smr"
)

// Affects reports whether the runs of a protocol may use a changed package. That is false only if every
// changed package belongs to others of the known protocols, and neither this one nor the harness imports it.
func (c *Changes) Affects(p *smr.Protocol, known []smr.Protocol) bool {
	harness := reflect.TypeFor[bench.Options]().PkgPath()
	own := c.packageOf(p)
	if own == "" || c.uses(harness, own) { // A shared wrapper can hide any core.
		return true
	}
	return slices.ContainsFunc(c.changedPackages, func(changed string) bool {
		inProtocol := slices.ContainsFunc(known, func(other smr.Protocol) bool {
			return c.uses(c.packageOf(&other), changed)
		})
		return !inProtocol || c.uses(harness, changed) || c.uses(own, changed)
	})
}

// uses reports whether pkg is other, or imports it directly or indirectly.
func (c *Changes) uses(pkg, other string) bool {
	return pkg == other || slices.Contains(c.packages[pkg].deps, other)
}

// packageOf returns the package of the function that creates the cores of p, or "" if it is unknown.
func (c *Changes) packageOf(p *smr.Protocol) string {
	function := runtime.FuncForPC(reflect.ValueOf(p.New).Pointer()).Name()
	for pkg := range c.packages {
		if name, found := strings.CutPrefix(function, pkg+"."); found && !strings.Contains(name, "/") {
			return pkg
		}
	}
	return ""
}
