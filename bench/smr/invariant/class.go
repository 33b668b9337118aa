package invariant

// Class says what the violation of an invariant shows about a protocol.
type Class string

// The classes.
const (
	// ClassSafety is for the guarantees of a replicated log, and the quorum and durability rules that they rest on.
	ClassSafety Class = "safety"
	// ClassLiveness is for progress.
	ClassLiveness Class = "liveness"
	// ClassContract is for the rules that the replica and the checks rely on. A safe protocol can break them.
	ClassContract Class = "contract"
	// ClassBuiltIn is for the stricter rules that apply only to the built-in cores.
	ClassBuiltIn Class = "built-in"
)

// Class returns the class of the invariant.
func (i Invariant) Class() Class {
	switch i {
	case Progress, Recovery:
		return ClassLiveness
	case Contract, ResolvedReads, Leases: // A rival may safely wait until a lease ends. A stale read violates FreshReads.
		return ClassContract
	case Convention, Beliefs:
		return ClassBuiltIn
	}
	return ClassSafety
}

// Explanation tells the reader of a report what a violation of this class means.
func (c Class) Explanation() string {
	const unproven = " That alone does not show a safety violation."
	switch c {
	case ClassLiveness:
		return "The cluster did not make progress in time." + unproven
	case ClassContract:
		return "A rule of consbench's contract for protocols was broken." + unproven
	case ClassBuiltIn:
		return "A rule that applies only to the built-in protocol implementations was broken." + unproven
	}
	return "A safety rule was broken, so data can be lost or clients can get wrong results."
}

// unusual handles a step that is legal, but that no built-in core takes. In such a core it is the first
// sign of a bug, so it is a violation there.
func (n *node) unusual(format string, args ...any) {
	if n.builtIn {
		n.fail(Convention, n.id, format, args...)
	}
}
