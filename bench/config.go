package bench

import "github.com/consbench/consbench/bench/config"

// Config is the configuration of a run, and FieldError reports an invalid setting in it. See
// package [config] for details.
type (
	Config     = config.Config
	FieldError = config.FieldError
)

// Values for the Network, Check and Storage fields of a [Config].
const (
	NetworkSim        = config.NetworkSim
	NetworkInproc     = config.NetworkInproc
	NetworkTCP        = config.NetworkTCP
	CheckLinearizable = config.CheckLinearizable
	StorageMemory     = config.StorageMemory
	StorageDisk       = config.StorageDisk
)

// Defaults returns the configuration of "consbench run" without flags. It has no link delay, so
// that the caller can choose any network. [Run] adds the command's default delay to a simulation.
func Defaults() Config { return config.Defaults() }
