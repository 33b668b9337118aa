//go:build !js

package cmd

import (
	"fmt"
	"strings"

	"github.com/consbench/consbench/bench/capability"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// meansAll reports whether a list of protocols is the keyword "all".
func (p program) meansAll(names []string) bool {
	return len(names) == 1 && strings.EqualFold(names[0], "all") && config.Find(p.protocols, names[0]) == nil
}

// ownProtocols returns the protocols that need neither a program nor servers. Libraries that cannot be simulated are
// included only for live runs.
func (p program) ownProtocols(live bool) []smr.Protocol {
	return lists.Filter(p.protocols, func(p smr.Protocol) bool {
		return p.Service == nil && p.Command == "" && (live || capability.CanSimulate(&p))
	})
}

// expandAll replaces the run setting --protocol all with the protocols that it stands for.
func (in *invocation) expandAll(k *command) {
	s := in.Settings.Find("protocol")
	if s == nil || s.Var != nil || !in.meansAll([]string{in.Text("protocol")}) {
		return
	}
	in.allProtocols = true
	if k.allByDefault && in.scenario == nil {
		in.Unset("protocol")
		return
	}
	in.SetText("protocol", strings.Join(in.ableProtocols(in.Input), ","))
}

// ableProtocols returns the protocols that accept the other settings, and warns of those that do not. If none does,
// the mistake is in those settings, and it returns all.
func (in *invocation) ableProtocols(settings *config.Input) []string {
	given, _ := settings.Resolve()
	live := settings.IsSet("network") && given.Network != config.NetworkSim
	all := config.ProtocolNames(in.ownProtocols(live))
	refusal := func(names ...string) string {
		_, err := settings.With("protocol", strings.Join(names, ",")).Config(in.protocols)
		return reasonOf(err)
	}
	first := lists.Find(all, func(name string) bool { return refusal(name) == "" })
	if first == nil {
		return all
	}
	return lists.Filter(all, func(name string) bool {
		reason := refusal(lists.Unique([]string{*first, name})...) // Together, each skips the options of the other.
		if reason != "" {
			in.warn(fmt.Sprintf("%s is left out: %s", name, reason))
		}
		return reason == ""
	})
}
