package servers

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/program/internal/options"
	shell "github.com/consbench/consbench/bench/cluster/service/servers"
	"github.com/consbench/consbench/bench/internal/described"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/async"
	"github.com/consbench/consbench/bench/support/lists"
)

// strikes are the faults of the schedule in a running cluster. The user's commands inject and undo them. Only the
// goroutine of the run uses this state.
type strikes struct {
	hooks  *shell.Hooks
	active map[strikeKey]*strike
	struck []smr.NodeID // the nodes that have had a fault

	effects    cluster.FaultEffects
	unverified []string
	health     result.Health
}

type strikeKey struct {
	kind cluster.FaultKind
	node smr.NodeID
}

// strike is a fault that is in force. A command can succeed without doing anything, or act on another server, so a
// goroutine looks for its effect.
type strike struct {
	users    int      // the faults of the schedule that share it
	began    smr.Time // when the command returned
	stop     context.CancelFunc
	watching sync.WaitGroup

	// These are valid when the goroutine has ended.
	hadEffect  bool
	answeredAt smr.Time // when the latest request was sent that showed no effect
}

// strikeNouns names the kinds of fault.
var strikeNouns = map[cluster.FaultKind]string{
	cluster.ReplicaCrash: "crash", cluster.ReplicaPause: "pause", cluster.LinkFailure: "isolation",
}

func newStrikes(o *options.Running) strikes {
	addresses := lists.Map(o.Endpoints, described.Endpoint.Address)
	return strikes{hooks: shell.NewHooks(o.Hooks, addresses), active: map[strikeKey]*strike{}}
}

// Supports implements [cluster.System].
func (c *Running) Supports(kind cluster.FaultKind) bool { return strikeNouns[kind] != "" }

// DisconnectsNodes implements [cluster.Disconnector].
func (c *Running) DisconnectsNodes() bool { return true }

// Inject implements [cluster.System]. A [cluster.LinkFailure] disconnects f.Node completely. It runs outside
// the event loop.
func (c *Running) Inject(f cluster.Fault) error {
	key := strikeKey{f.Kind, f.Node}
	if s := c.active[key]; s != nil {
		s.users++
		return nil
	}
	if !c.hooks.Supports(f.Kind) {
		return cluster.ErrUnsupported
	}
	if f.Kind == cluster.ReplicaPause && c.active[strikeKey{cluster.ReplicaCrash, f.Node}] != nil {
		return nil // The injector repeats the pause after the restart.
	}
	if f.Kind == cluster.ReplicaCrash { // Container engines do not kill a paused container.
		if err := c.restore(strikeKey{cluster.ReplicaPause, f.Node}); err != nil {
			return err
		}
	}
	c.HadFault.Store(true)
	s := c.watchEffect(key)
	if err := c.hooks.Strike(f.Kind, f.Node, c.Endpoints[f.Node-1].Name); err != nil {
		s.stop()
		return err
	}
	s.began, c.active[key] = c.Now(), s
	c.struck = append(c.struck, f.Node)
	c.markStruck(key, true)
	return nil
}

// Heal ends a fault that [Running.Inject] has injected.
func (c *Running) Heal(f cluster.Fault) error {
	key := strikeKey{f.Kind, f.Node}
	if s := c.active[key]; s != nil && s.users > 1 {
		s.users--
		return nil
	}
	return c.restore(key)
}

// restore runs the command that undoes a fault, if that is in force.
func (c *Running) restore(key strikeKey) error {
	s := c.active[key]
	if s == nil {
		return nil
	}
	delete(c.active, key)
	c.judgeEffect(key, s)
	err := c.hooks.Restore(key.kind, key.node)
	if err != nil {
		text := fmt.Sprintf("its %s could not be ended: %v", strikeNouns[key.kind], err)
		c.noteUnhealed(key.node, text)
		c.notify(c.endpointName(key.node) + ": " + text)
	}
	if c.lifetime.Err() == nil { // Otherwise the event loop has ended.
		c.markStruck(key, false)
	}
	return err
}

// restoreAll ends the faults that the run has left in force.
func (c *Running) restoreAll() {
	for _, key := range slices.Collect(maps.Keys(c.active)) {
		_ = c.restore(key) // It has told the user.
	}
}

func (c *Running) noteUnhealed(id smr.NodeID, problem string) {
	name := c.endpointName(id)
	c.effects.Unhealed = append(c.effects.Unhealed, name+": "+problem)
	c.health = append(c.health, result.MemberHealth{Name: name, Problem: problem})
}

// endpointName returns what messages call a running server, such as "n2 (pg-1)".
func (c *Running) endpointName(id smr.NodeID) string {
	return fmt.Sprintf("%v (%s)", id, c.Endpoints[id-1].Name)
}

// markStruck tells the gateway and the watch of the end state that a fault has begun or ended.
func (c *Running) markStruck(key strikeKey, isActive bool) {
	change := -1
	if isActive {
		change = 1
	}
	c.Do(func() {
		n := c.nodes[key.node-1]
		c.RequestMarker()
		n.Suspect()
		if !isActive {
			n.ExpectReturn()
		}
		switch {
		case key.kind != cluster.LinkFailure && isActive:
			n.BeginFault(key.kind)
		case key.kind != cluster.LinkFailure:
			n.EndFault(key.kind)
		default:
			for _, other := range lists.Filter(c.nodes, func(other *node) bool { return other != n }) {
				cut := cluster.Fault{Kind: key.kind, Node: n.ID, To: other.ID, Link: cluster.LinkFault{Cut: true}}
				c.LinkFaultChanged(cut, change)
				c.ending.FaultChanged(cut, change)
			}
			return
		}
		c.ending.FaultChanged(cluster.Fault{Kind: key.kind, Node: n.ID}, change)
	})
}

const (
	// silenceLimit is how long a server must leave a request unanswered to count as silent.
	silenceLimit = time.Second
	effectPause  = 50 * time.Millisecond
)

// watchEffect asks a server until it shows the effect of a fault that is about to begin.
func (c *Running) watchEffect(key strikeKey) *strike {
	server, s := c.nodes[key.node-1].server, &strike{users: 1}
	var ctx context.Context
	ctx, s.stop = context.WithCancel(c.lifetime)
	s.watching.Go(func() {
		for {
			askedAt := c.Now()
			limited, cancel := context.WithTimeout(ctx, silenceLimit)
			isAffected := !server.Responds(limited) || key.kind == cluster.LinkFailure && c.seemsIsolated(limited, server)
			cancel()
			if ctx.Err() != nil {
				return
			}
			if s.hadEffect = isAffected; isAffected {
				return
			}
			s.answeredAt = askedAt
			async.Sleep(ctx, effectPause)
		}
	})
	return s
}

// seemsIsolated reports whether a server that still responds has left the cluster, or competes with another leader.
func (c *Running) seemsIsolated(ctx context.Context, server *described.Server) bool {
	seen := server.Look(ctx, c.expectedVoters())
	otherLeads := func(other *node) bool {
		status, _ := other.server.Status(ctx)
		return status.Leads && other.server != server
	}
	return seen.Outside != "" || seen.Leads && slices.ContainsFunc(c.nodes, otherLeads)
}

// judgeEffect records it if a fault that is about to end has shown no effect. A command may return before it has taken
// effect, so only an answer near the end of the fault proves that. An isolated server may answer in any case.
func (c *Running) judgeEffect(key strikeKey, s *strike) {
	s.stop()
	s.watching.Wait()
	name, now := c.endpointName(key.node), c.Now()
	answeredLate := s.answeredAt > max(s.began+(now-s.began)/2, now-smr.Time(silenceLimit/2))
	switch {
	case s.hadEffect:
	case answeredLate && key.kind != cluster.LinkFailure:
		why := fmt.Sprintf("%s kept working after the command of %s", name, c.options.Hooks[key.kind].BeginName)
		c.effects.Ineffective = append(c.effects.Ineffective, cluster.Ineffective{Kind: key.kind, Node: key.node, At: s.began, Why: why})
	default:
		c.unverified = append(c.unverified, fmt.Sprintf("the %s of %s could not be verified, because it was too short, "+
			"or because neither status nor joined showed an effect", strikeNouns[key.kind], name))
	}
}

// reportStrikes adds to o what is known about the effect and the end of the faults. o must have its end state.
func (c *Running) reportStrikes(o *cluster.Outcome) {
	if o.EndState != nil && !o.EndState.Early {
		for _, n := range o.EndState.Nodes {
			if id := smr.NodeID(n.Node); n.State == result.NodeSilent && slices.Contains(c.struck, id) {
				c.noteUnhealed(id, "it has not responded since its fault ended")
			}
		}
	}
	o.Faults = &c.effects
	o.Warn(result.WarnExternalCluster, lists.Unique(c.unverified)...)
}
