package program

import (
	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/nodelog"
	"github.com/consbench/consbench/bench/cluster/program/internal/extension"
	"github.com/consbench/consbench/bench/cluster/program/internal/host"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// Replicas implements [cluster.System].
func (c *common) Replicas() (all []cluster.ReplicaStatus) {
	c.Do(func() { all = c.kind.Statuses() })
	return all
}

// Ready implements [cluster.Preparing]. The load starts when a write has succeeded.
func (c *common) Ready() (ready bool) {
	c.Do(func() { ready = !c.Probing() })
	return ready && c.Settled()
}

// GuessesLeader implements [cluster.Guesser].
func (c *common) GuessesLeader() (guesses bool) {
	c.Do(func() { guesses = !c.kind.KnowsLeader() })
	return guesses
}

// LosesLogs implements [cluster.Volatile].
func (c *common) LosesLogs() (loses bool) {
	c.Do(func() { loses = !c.Uses(extension.DataDir) })
	return loses
}

// Settled implements [cluster.System]. The logs are not visible, so it only waits for the nodes that may be hanging.
func (c *common) Settled() (settled bool) {
	c.Do(func() { settled = c.kind.Quiet() })
	return settled
}

// Freeze implements [cluster.System].
func (c *common) Freeze() bool { return c.Settled() }

// Stats implements [cluster.System]. Its Usage is that of consbench, without the nodes.
func (c *common) Stats() cluster.Stats {
	s := cluster.Stats{Usage: measure.ReadUsage()}
	c.Do(func() { s.Totals = c.Totals })
	return s
}

// SaveLogs implements [nodelog.Source]. It ends the nodes first. A cluster with a [process.Pool] saves nothing, because its
// processes serve many nodes.
func (c *common) SaveLogs(origin smr.Time, save nodelog.SaveFunc) (paths []string, _ error) {
	c.kind.End()
	return nodelog.SaveAll(lists.Map(c.Runners, func(r *host.Runner) *nodelog.Log { return r.Log }), origin, save)
}

// ReleaseData implements [cluster.DataHolder].
func (c *common) ReleaseData() []string {
	if c.KeptDir() != "" {
		return nil
	}
	c.kind.End()
	return lists.Map(c.Runners, func(r *host.Runner) string { return r.Dir })
}

// Close implements [cluster.System].
func (c *common) Close() error {
	c.kind.End()
	return c.CleanUp()
}
