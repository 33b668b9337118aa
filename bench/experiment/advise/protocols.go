package advise

import (
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/capability"
	"github.com/consbench/consbench/bench/smr"
)

// Protocols are the protocols that the advice considers.
type Protocols struct {
	Main         smr.Protocol   // gets the advice on placement, timers, failures and load
	Rival        *smr.Protocol  // a second protocol with a leader, to run in the same placement; may be nil
	Alternatives []smr.Protocol // protocols without a leader, whose clients use the nearest replica
}

// Choose assigns roles to protocols, which are in order of preference. The main protocol is the first
// with a leader, or else the first without one. Choose also says why it left out any others. If it can
// use none of them, the main protocol has no name.
func Choose(protocols []smr.Protocol) (chosen Protocols, leftOut []string) {
	for _, p := range protocols {
		switch {
		case !capability.CanSimulate(&p):
			leftOut = append(leftOut, fmt.Sprintf("%s cannot be simulated, which advise requires", p.Name))
		case p.Routing() == smr.ToNearest:
			chosen.Alternatives = append(chosen.Alternatives, p)
		case p.Routing() == smr.ToAny:
			leftOut = append(leftOut, fmt.Sprintf("%s has no leader to place, and its clients do not use the nearest replica", p.Name))
		case chosen.Main.Name == "":
			chosen.Main = p
		case chosen.Rival == nil:
			chosen.Rival = &p
		default:
			leftOut = append(leftOut, fmt.Sprintf("%s would be a third protocol with a leader", p.Name))
		}
	}
	if chosen.Main.Name == "" && len(chosen.Alternatives) > 0 {
		chosen.Main = chosen.Alternatives[0]
		chosen.Alternatives = slices.Delete(chosen.Alternatives, 0, 1)
	}
	return chosen, leftOut
}
