//go:build !js

package cmd

import (
	"fmt"
	"sync"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/machine"
)

// defaultLoops finds the value of --loops with which another machine repeats the runs of a command. Of the
// settings that shape the cluster or the load, only that one takes its default from the machine.
type defaultLoops struct {
	mu       sync.Mutex
	loops    int  // the most that a run took from the machine; 0 if none did
	conflict bool // the flag would change another run, or make it invalid
}

// add records a run of cfg. It is safe for concurrent use.
func (d *defaultLoops) add(cfg *config.Config) {
	if cfg.Groups <= 1 || cfg.Loops > 0 {
		return
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if allowsSeveral := cfg.Grouping(2).Loops > 1; allowsSeveral {
		d.loops = max(d.loops, cfg.Grouping(machine.AtStartup()).Loops)
	} else {
		d.conflict = true
	}
}

// appendFlag appends --loops to a command if its runs need that flag and all of them accept it.
func (d *defaultLoops) appendFlag(command []string) []string {
	if d.loops == 0 || d.conflict {
		return command
	}
	return append(command, fmt.Sprint("--loops ", d.loops))
}

// notes says how to repeat runs for which no single value of --loops is right.
func (d *defaultLoops) notes() []string {
	if d.loops == 0 || !d.conflict {
		return nil
	}
	return []string{fmt.Sprintf(
		"Some runs used one worker loop per CPU. To repeat them on another machine, set GOMAXPROCS=%d.", d.loops)}
}
