package smr

// Wrapper is the base of every Core that wraps another one, for example to observe its calls or
// to change its clock. Embed Wrapper instead of Core, and override the methods that you
// want to intercept. A wrapper that overrides Step or StepParts must override both, because
// a message can arrive through either.
//
// Embedding Core itself would hide the optional interfaces of the wrapped core. With
// Wrapper, those interfaces stay available in one of two ways:
//
//   - The function [As] finds interfaces that only read the core's state, such as
//     [Inspector].
//   - Wrapper itself implements interfaces that pass input to the core, such as [Gatherer].
//     The input therefore passes through every wrapper.
type Wrapper struct {
	Core // the wrapped core
}

// Unwrap returns the wrapped core.
func (w Wrapper) Unwrap() Core { return w.Core }

// StepParts implements [Gatherer], whether or not the wrapped core does.
func (w Wrapper) StepParts(now Time, from NodeID, head, body []byte) error {
	return Step(w.Core, now, from, head, body)
}

// Contact passes the input of a [Sleeper] to the wrapped core. It does not make the wrapper a Sleeper.
func (w Wrapper) Contact(now Time, peer NodeID, ago Time) { Contact(w.Core, now, peer, ago) }

// The function As converts c to the optional interface T. If c does not implement T but
// wraps another core (see [Wrapper]), the search continues with that core. Use this
// function instead of a type assertion, which sees only the outermost wrapper.
func As[T any](c Core) (T, bool) {
	for {
		t, ok := c.(T)
		w, wraps := c.(interface{ Unwrap() Core })
		if ok || !wraps {
			return t, ok
		}
		c = w.Unwrap()
	}
}
