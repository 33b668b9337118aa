package service

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/async"
)

// finalKey follows the prefix in the key of the final write.
const finalKey = "final"

// finalReaders returns the number of concurrent final reads at one member. Reads that wait for distant servers
// need more concurrency to finish in the same time.
func (c *Cluster) finalReaders() int { return min(8+int(c.opts.Trip.Milliseconds()), 256) }

// finalProof is the state of the final proof, which runs in the background on new connections.
type finalProof struct {
	mu        sync.Mutex
	result    cluster.Proof
	succeeded int
	done      bool
}

// update calls f while it holds the lock.
func (p *finalProof) update(f func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	f()
}

// Prove implements [cluster.Prover]. Only a run with faults or operations reads at each member. Every run also
// lists all keys through one client when it stops.
func (c *Cluster) Prove() (succeeded int, done bool) {
	if c.final == nil {
		c.final = new(finalProof)
		c.running.Go(c.runFinalProof)
	}
	c.final.update(func() { succeeded, done = c.final.succeeded, c.final.done })
	return succeeded, done
}

func (c *Cluster) runFinalProof() {
	p := c.final
	defer p.update(func() { p.done = true })
	if !c.safety.passed || c.safety.quota.withheld.Load() > 0 {
		p.result.Skipped = "the cluster is too close to its limits for another write"
		return
	}
	p.result.Written = c.persist(c.writeFinal)
	if !p.result.Written || !c.opts.Faults || !c.perEndpoint() {
		return
	}
	p.result.LastError = ""
	keys, all := c.finalKeys()
	async.Each(c.endpoints, func(i int, e *endpoint) {
		id := c.members.behind(i)
		if id == smr.None || c.opts.Roster.silent[i] { // It is a load balancer, or was down before the run.
			return
		}
		served := c.readFinal(e, id, keys)
		p.update(func() {
			p.result.Keys, p.result.AllKeys = len(keys), all
			if served {
				p.result.Served = append(p.result.Served, id)
			} else {
				p.result.Failed = append(p.result.Failed, id)
			}
		})
	})
	slices.Sort(p.result.Served)
	slices.Sort(p.result.Failed)
}

// persist repeats a step of the proof until it succeeds, the cluster refuses it or the run stops.
func (c *Cluster) persist(step func() error) (succeeded bool) {
	p := c.final
	for {
		err := step()
		if err == nil {
			p.update(func() { p.succeeded++ })
			return true
		}
		if c.ctx.Err() == nil {
			p.update(func() { p.result.LastError = `"` + err.Error() + `"` })
		}
		if errors.Is(err, smr.ErrRefused) || errors.Is(err, smr.ErrGone) || !async.Sleep(c.ctx, healthPause) {
			return false
		}
	}
}

// writeFinal makes one attempt at the final write.
func (c *Cluster) writeFinal() error {
	s, release, err := c.freshClient()
	if err != nil {
		return err
	}
	defer release()
	ctx, cancel := context.WithTimeout(c.ctx, electionLimit)
	defer cancel()
	_, err = s.Create(ctx, c.opts.Prefix+finalKey, []byte{0})
	return err
}

// readFinal reads the keys at one endpoint, and reports whether it returned them all.
func (c *Cluster) readFinal(e *endpoint, id smr.NodeID, keys []storedKey) (served bool) {
	to := connection{sent: new(tally)}
	connect := func() (err error) {
		to.Service, err = c.opts.Connect(e.address)
		return err
	}
	if !c.persist(connect) {
		return false
	}
	defer to.Close()
	parts := slices.Collect(slices.Chunk(keys, len(keys)/c.finalReaders()+1))
	failed := make([]bool, len(parts))
	async.Each(parts, func(i int, part []storedKey) {
		for _, key := range part {
			if !c.persist(func() error { return c.auditKey(to, id, key) }) {
				failed[i] = true
				return
			}
		}
	})
	return !slices.Contains(failed, true)
}

// finalKeys returns the markers and a sample of the other keys with an acknowledged write, and the number of all.
func (c *Cluster) finalKeys() (keys []storedKey, all int) {
	var markers []storedKey
	w := &c.written
	w.mu.Lock()
	stride := max(int(w.count)/cluster.MaxFinalKeys, 1) // There may be too many to name them all.
	for session, revisions := range w.of {
		for seq, revision := range revisions {
			if revision == 0 {
				continue
			}
			id := command.ID(uint32(session), uint64(seq))
			if uint32(session) == c.markerSession() {
				markers = append(markers, storedKey{c.key(id), revision})
			} else if all%stride == 0 {
				keys = append(keys, storedKey{c.key(id), revision})
			}
			all++
		}
	}
	w.mu.Unlock()

	f := &c.safety.finals
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, name := range slices.Sorted(maps.Keys(f.keys)) {
		if k := f.keys[name]; k.since != 0 {
			keys = append(keys, storedKey{name, max(k.revision, 1)})
			all++
		}
	}
	return append(cluster.FinalSample(keys), cluster.FinalSample(markers)...), all
}

// reportAudits adds the results of the final proof and the aimed reads to o. They must have stopped.
func (c *Cluster) reportAudits(o *cluster.Outcome) {
	if c.final != nil {
		o.Proof = &c.final.result
	}
	if stale := c.audits.stale.Load(); stale != nil {
		const name = "reads at each server"
		o.Checks = append(o.Checks, result.Check{Name: name, Detail: stale.text})
		o.ViolatedAt = map[string]smr.Time{name: stale.at}
	}
}
