// Package leaderless has what basic Paxos, Mencius and EPaxos share: the validation of a configuration,
// the failure detector and the pacer. DESIGN.md explains their rules.
package leaderless

import (
	"fmt"
	"time"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/paxos/internal/roles"
)

// Validate returns an error if cfg is invalid for the named protocol, which cannot change its membership.
func Validate(name string, cfg *smr.Config) error {
	if err := cfg.Validate(); err != nil {
		return err
	}
	if cfg.Reconfigures {
		return fmt.Errorf("%s: the membership cannot change; use multipaxos, or unset Config.Reconfigures", name)
	}
	for _, id := range cfg.Peers {
		if id == smr.None || id > roles.MaxNode {
			return fmt.Errorf("%s: replica ID %d is out of range; use 1 to %d", name, id, roles.MaxNode)
		}
	}
	return nil
}

// Others returns the positions in cfg.Peers of all replicas except cfg.ID, in ascending order.
func Others(cfg *smr.Config) (positions []int) {
	for i, id := range cfg.Peers {
		if id != cfg.ID {
			positions = append(positions, i)
		}
	}
	return positions
}

// transmitTime returns how long the configured bandwidth takes for size bytes, or 0 if there is none.
func transmitTime(cfg *smr.Config, size int) smr.Time {
	if cfg.Bandwidth <= 0 {
		return 0
	}
	return smr.Time(int64(size) * int64(time.Second) / cfg.Bandwidth)
}
