//go:build mutants

package mutant

import (
	"strings"

	"github.com/consbench/consbench/bench/smr/probe"
)

// Info describes a mutant.
type Info struct {
	Name      string
	Layer     string     // the name of a protocol, or read, log or session
	Protocols []string   // protocols that it affects
	Once      bool       // one-shot: it acts once, to test the verdict of a single run
	Does      string     // one-line description of the bug
	Source    string     // publication that reports the mistake or warns about it
	Needs     []probe.ID // probes that a run must reach for the bug to cause harm

	needsKeys bool
}

// infos is indexed by ID. Its first element belongs to None.
var infos = make([]Info, 1)

// declare registers a mutant and returns its ID.
func (g group) declare(name, does, source string, needs ...string) ID {
	id := ID(len(infos))
	if id == None {
		panic("mutant: there are too many mutants for the type ID")
	}
	infos = append(infos, Info{
		Name: name, Layer: g.layer, Protocols: strings.Fields(g.protocols), Once: g.once,
		Does: does, Source: source, Needs: probesNamed(needs), needsKeys: g.needsKeys,
	})
	return id
}

// probesNamed looks up probes by their full names.
func probesNamed(names []string) (ids []probe.ID) {
next:
	for _, name := range names {
		for id := range probe.ID(probe.Count) {
			if id.String() == name {
				ids = append(ids, id)
				continue next
			}
		}
		panic("mutant: mutants.go names the unknown probe " + name)
	}
	return ids
}

// NeedsKeys reports whether the mutant is visible only in the values that clients read.
// Such a mutant leaves all replicas equal, so only the linearizability check detects it.
func (id ID) NeedsKeys() bool { return infos[id].needsKeys }

// Info describes a mutant.
func (id ID) Info() Info { return infos[id] }

func (id ID) String() string { return id.Info().Name }

// All lists the mutants.
func All() (ids []ID) {
	for i := 1; i < len(infos); i++ {
		ids = append(ids, ID(i))
	}
	return ids
}

// Named finds a mutant by its name.
func Named(name string) (ID, bool) {
	for _, id := range All() {
		if id.String() == name {
			return id, true
		}
	}
	return None, false
}
