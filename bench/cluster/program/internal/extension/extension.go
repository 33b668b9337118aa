// Package extension names the optional parts of the node protocol.
package extension

// Extension is an optional part of the node protocol.
type Extension string

// The extensions; see docs/your-system/node-protocol.md.
const (
	DataDir     Extension = "data_dir"
	Status      Extension = "status"
	Timers      Extension = "timers"
	Transport   Extension = "transport"
	Proxy       Extension = "proxy"
	Simulation  Extension = "simulation"
	Reuse       Extension = "reuse"
	SizedValues Extension = "sized_values"
	Progress    Extension = "progress"
)

// All lists the extensions.
var All = []Extension{DataDir, Status, Timers, Transport, Proxy, Simulation, Reuse, SizedValues, Progress}
