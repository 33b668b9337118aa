// Package wraptest checks that a wrapper of [smr.Core] preserves the optional interfaces of the
// core. Its own tests fail if the module has an optional interface that is missing from this file,
// or a wrapper that no test passes to [Check].
package wraptest

import (
	"reflect"
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/smr"
)

// optional lists every optional interface of a core. [Spy] must implement all of them.
var optional = []capability{
	of[smr.Gatherer](), of[smr.Inspector](), of[smr.Leaseholder](), of[smr.Pacer](), of[smr.Pipeliner](),
	of[smr.ProgressReporter](), of[smr.Promiser](),
	of[smr.Reader](), of[smr.ReadIndexer](), of[smr.Reconfigurer](), of[smr.Sleeper](), of[smr.Transferer](), of[smr.Voter](),
}

// capability is an optional interface and the call of [smr.As] that finds it.
type capability struct {
	reflect.Type
	find func(smr.Core) (any, bool)
}

func of[T any]() capability {
	return capability{reflect.TypeFor[T](), func(c smr.Core) (any, bool) { return smr.As[T](c) }}
}

// Check tests the wrapper type W. wrap must return a W around the given core. Every optional
// interface of the core must be available through the wrapper, and no other.
func Check[W smr.Core](t *testing.T, wrap func(smr.Core) smr.Core) {
	t.Helper()
	for _, c := range optional {
		spy := new(Spy)
		wrapped := wrap(spy)
		if _, ok := wrapped.(W); !ok {
			t.Fatalf("the wrapper is a %T, want a %v", wrapped, reflect.TypeFor[W]())
		}
		found, ok := c.find(wrapped)
		if !ok {
			t.Errorf("%T hides %v", wrapped, c.Type)
			continue
		}
		for m := range c.Methods() {
			if _, forwards := reflect.TypeOf(wrapped).MethodByName(m.Name); !forwards && TakesTime(m.Type) {
				t.Errorf("%v.%s is an input, but bypasses %T; forward it in smr.Wrapper", c.Type, m.Name, wrapped)
			}
			spy.Calls = nil
			got := Invoke(found, m.Name, 1)
			if !slices.ContainsFunc(spy.Calls, func(call Call) bool { return call.Method == m.Name }) {
				t.Errorf("%v.%s does not reach the core through %T", c.Type, m.Name, wrapped)
			}
			if want := Invoke(spy, m.Name, 1); !reflect.DeepEqual(got, want) {
				t.Errorf("%v.%s returns %v through %T, want %v", c.Type, m.Name, got, wrapped, want)
			}
		}
		// Every wrapper is a Gatherer, because it can fall back to Step.
		if _, ok := c.find(wrap(plain{spy})); ok && c.Type != reflect.TypeFor[smr.Gatherer]() {
			t.Errorf("%T offers %v, although its core does not", wrapped, c.Type)
		}
	}
	spy := new(Spy)
	if err := smr.Step(wrap(plain{spy}), 1, 2, []byte("head"), []byte("body")); err != nil || string(spy.message) != "headbody" {
		t.Errorf("a core that is not a Gatherer received %q, %v; want the whole message", spy.message, err)
	}
}

// Protocol returns a protocol whose only core is c.
func Protocol(c smr.Core) smr.Protocol {
	return smr.Protocol{New: func(smr.Config) (smr.Core, error) { return c, nil }}
}

// New returns the core that create makes for replica 1.
func New(t *testing.T, create func(smr.Config) (smr.Core, error)) smr.Core {
	t.Helper()
	c, err := create(smr.Config{ID: 1})
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// plain hides all optional interfaces of a core.
type plain struct{ smr.Core }

// TakesTime reports whether a method has a parameter of type [smr.Time], as every input has.
func TakesTime(method reflect.Type) bool {
	return slices.Contains(slices.Collect(method.Ins()), reflect.TypeFor[smr.Time]())
}

// Invoke calls the named method of v at the time now, with arbitrary other arguments, and returns
// its results.
func Invoke(v any, name string, now smr.Time) (results []any) {
	method := reflect.ValueOf(v).MethodByName(name)
	var args []reflect.Value
	for in := range method.Type().Ins() {
		switch {
		case in == reflect.TypeFor[smr.Time]():
			args = append(args, reflect.ValueOf(now))
		case in.Kind() == reflect.Pointer:
			args = append(args, reflect.New(in.Elem()))
		case in.Kind() == reflect.Slice:
			args = append(args, reflect.MakeSlice(in, 1, 1))
		default:
			args = append(args, reflect.Zero(in))
		}
	}
	for _, r := range method.Call(args) {
		results = append(results, r.Interface())
	}
	return results
}
