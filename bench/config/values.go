package config

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/cost"
	"github.com/consbench/consbench/bench/topology"
	"github.com/consbench/consbench/bench/workload"
)

// valueOf returns p if it is a [Value], or else wraps a pointer to a basic type as one.
func valueOf(p any) Value {
	switch p := p.(type) {
	case Value:
		return p
	case *int:
		return plain[int]{
			p: p, kind: "number", refusal: "is not a whole number",
			parse: workload.ParseCount, format: strconv.Itoa,
		}
	case *uint64:
		return plain[uint64]{
			p: p, kind: "number", refusal: "is not a whole number from 0 to 18446744073709551615",
			parse:  func(s string) (uint64, error) { return strconv.ParseUint(s, 10, 64) },
			format: func(n uint64) string { return strconv.FormatUint(n, 10) },
		}
	case *bool:
		return plain[bool]{
			p: p, kind: "bool", refusal: "is not true or false",
			parse: strconv.ParseBool, format: strconv.FormatBool,
		}
	case *string:
		return (*word)(p)
	case *[]string:
		return (*list)(p)
	case *time.Duration:
		return (*workload.Duration)(p)
	}
	panic(fmt.Sprintf("config: a setting cannot be a %T", p))
}

// plain is a [Value] of a type that package strconv can parse.
type plain[T any] struct {
	p       *T
	kind    string
	refusal string // follows the invalid text in an error message
	parse   func(string) (T, error)
	format  func(T) string
}

func (v plain[T]) Set(s string) error {
	value, err := v.parse(s)
	if err != nil {
		return v.Refuse(s)
	}
	*v.p = value
	return nil
}

// Refuse returns the error that Set gives for invalid text. Parsers of stricter formats also use
// it.
func (v plain[T]) Refuse(s string) error { return fmt.Errorf("%q %s", s, v.refusal) }
func (v plain[T]) String() string        { return v.format(*v.p) }
func (v plain[T]) Type() string          { return v.kind }

// positive is a number from 1 to most. It stores the default as 0, so that stored configurations omit it.
// A default of 0 stands for one that is not a fixed number. [Config.Validate] checks the range.
type positive struct {
	p           *int
	usual, most int
}

func (v positive) Set(s string) error {
	var n int
	switch err := valueOf(&n).Set(s); {
	case err != nil:
		return err
	case n == 0:
		return fmt.Errorf("0 is out of range: use 1 to %d", v.most)
	case n == v.usual:
		n = 0
	}
	*v.p = n
	return nil
}
func (v positive) String() string { return strconv.Itoa(cmp.Or(*v.p, v.usual)) }
func (positive) Type() string     { return "number" }

type word string

func (v *word) Set(s string) error { *v = word(s); return nil }
func (v *word) String() string     { return string(*v) }
func (*word) Type() string         { return "text" }

// list is a comma-separated list. Set replaces the whole list.
type list []string

func (v *list) Set(s string) error { return v.set(s, false) }

func (v *list) set(s string, mayRepeat bool) error {
	var all []string
	for word := range strings.SplitSeq(s, ",") {
		word = strings.TrimSpace(word)
		switch {
		case word == "":
			return fmt.Errorf("%q contains an empty name", s)
		case !mayRepeat && slices.Contains(all, word):
			return fmt.Errorf("%q is given twice", word)
		}
		all = append(all, word)
	}
	*v = all
	return nil
}
func (v *list) String() string { return strings.Join(*v, ",") }
func (*list) Type() string     { return "list" }

// regionsValue is a list whose repetitions [Config.ValidateRegions] reports, because the remedy depends on all names.
type regionsValue struct{ *list }

func (v regionsValue) Set(s string) error { return v.set(s, true) }

// choice is one word from a fixed list.
type choice struct {
	p     *string
	words []string
}

func (v choice) Set(s string) error {
	if !slices.Contains(v.words, s) {
		return fmt.Errorf("%q is not one of %s", s, strings.Join(v.words, ", "))
	}
	*v.p = s
	return nil
}

func (v choice) String() string { return *v.p }
func (choice) Type() string     { return "word" }

// topologyValue is the value of --topology.
type topologyValue struct{ c *Config }

func (v topologyValue) Set(s string) error {
	m, err := topology.Load(s)
	if err != nil {
		return err
	}
	v.c.Topology, v.c.Matrix = s, m
	if topology.Builtin(s) != nil {
		v.c.Matrix = nil
	}
	return nil
}

func (v topologyValue) restore(saved *Config) error {
	if saved.Matrix != nil {
		if err := saved.Matrix.Validate(); err != nil { // Defaults are derived from it before the run is validated.
			return err
		}
	}
	v.c.Topology, v.c.Matrix = saved.Topology, saved.Matrix
	return nil
}
func (v topologyValue) String() string { return v.c.Topology }
func (topologyValue) Type() string     { return "name" }

// costValue is the value of --cost.
type costValue struct{ c *Config }

func (v costValue) Set(s string) error {
	v.c.Cost, v.c.CostModel = "", nil
	if s == "none" {
		return nil
	}
	m, err := LoadCost(s)
	if err != nil {
		return err
	}
	v.c.Cost = s
	if cost.Builtin(s) == nil {
		v.c.CostModel = m
	}
	return nil
}

func (v costValue) restore(saved *Config) error {
	v.c.Cost, v.c.CostModel = saved.Cost, saved.CostModel
	return nil
}

func (v costValue) String() string {
	if v.c.CostModel != nil && cost.Builtin(v.c.Cost) != nil {
		return "./" + v.c.Cost // a saved run read this file before a built-in model had its name
	}
	return cmp.Or(v.c.Cost, "none")
}
func (costValue) Type() string { return "name" }

// phasesValue holds phases in canonical form. Set appends to them.
type phasesValue []string

func (v *phasesValue) Set(s string) error {
	phases, err := workload.ParsePhases(s)
	if err != nil {
		return err
	}
	for _, p := range phases {
		*v = append(slices.Clip(*v), p.String())
	}
	return nil
}
func (v *phasesValue) String() string { return strings.Join(*v, "; ") }
func (*phasesValue) Type() string     { return "phase" }

// proposalsValue holds proposals in canonical form. Set appends to them.
type proposalsValue []string

func (v *proposalsValue) Set(s string) error {
	proposals, err := workload.ParseProposals(s)
	for _, p := range proposals {
		*v = append(slices.Clip(*v), p.String())
	}
	return err
}
func (v *proposalsValue) String() string  { return strings.Join(*v, "; ") }
func (*proposalsValue) Type() string      { return "proposal" }
func (v *proposalsValue) Texts() []string { return *v }

// Several is a [Value] whose flag can be repeated.
type Several interface{ Texts() []string } // one text per occurrence

// Repeated collects the values of a repeatable flag.
type Repeated []string

func (v *Repeated) Set(s string) error { *v = append(*v, strings.TrimSpace(s)); return nil }
func (v *Repeated) String() string     { return strings.Join(*v, " ") }
func (*Repeated) Type() string         { return "text" }
func (v *Repeated) Texts() []string    { return *v }
