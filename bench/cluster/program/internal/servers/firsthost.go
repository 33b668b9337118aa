package servers

import (
	"github.com/consbench/consbench/bench/internal/described"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// driverMissesPrimary returns a warning if the application's driver could not write to the cluster in its end state.
func driverMissesPrimary(end *result.EndState, choice described.HostChoice) string {
	if !choice.TakesFirst || end == nil || len(end.Leaders()) == 0 {
		return ""
	}
	isTaken := func(n result.NodeState) bool {
		return choice.NeedsFirst || n.State != result.NodeDown && n.State != result.NodeSilent
	}
	first := lists.Find(end.Nodes, isTaken)
	if first.State == result.NodeLeads {
		return ""
	}
	fix := "give the application and consbench one address that follows the primary, such as a proxy"
	if choice.PrimaryOption != "" {
		fix = "add " + choice.PrimaryOption + " to the string"
	}
	if choice.NeedsFirst {
		return "an application with this connection string may be unable to write at the end, because its driver does not " +
			"look for the primary, and the first host, " + first.Name() + ", does not lead; " + fix
	}
	return "an application with this connection string could not write at the end, because its driver takes " +
		"the first host that answers, and " + first.Name() + " is a standby; " + fix
}
