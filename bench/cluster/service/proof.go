package service

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
)

// writes records the revision at which each write was acknowledged.
type writes struct {
	mu     sync.Mutex
	of     [][]uint64 // by session and sequence number; 0 if not acknowledged
	count  uint64
	reads  uint64
	stale  uint64
	sample string // the key of one stale read
}

// readBack is the bit that marks a revision whose key was read back.
const readBack = 1 << 63

// acknowledge records the response to a write. A retried write may get several.
func (w *writes) acknowledge(session uint32, seq, revision uint64) {
	w.mu.Lock()
	defer w.mu.Unlock()
	s := &w.of[session]
	for uint64(len(*s)) <= seq {
		*s = append(*s, 0)
	}
	if (*s)[seq] == 0 {
		w.count++
	}
	(*s)[seq] = revision
}

// revision returns the revision of an acknowledged write, or 0.
func (w *writes) revision(session uint32, seq uint64) uint64 {
	w.mu.Lock()
	defer w.mu.Unlock()
	if s := w.of[session]; seq < uint64(len(s)) {
		return s[seq]
	}
	return 0
}

// found records a read of a key whose write was already acknowledged.
func (w *writes) found(key string, isCurrent bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.reads++
	if !isCurrent {
		w.stale, w.sample = w.stale+1, key
	}
}

func (w *writes) acknowledged() uint64 {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.count
}

// Timeouts for the work after a run, in case the cluster no longer responds.
const (
	listLimit  = 30 * time.Second // between two keys; allows three rounds of a NATS election
	auditLimit = 10 * time.Second
)

// lister is [smr.Service.List] or [smr.Scanner.Scan].
type lister func(ctx context.Context, prefix string, visit func(smr.Item)) error

// list calls visit for all keys of the run.
func (c *Cluster) list(through lister, visit func(smr.Item)) error {
	ctx, cancel := context.WithCancel(c.checks())
	defer cancel()
	limit := time.AfterFunc(listLimit, cancel)
	defer limit.Stop()
	err := through(ctx, c.opts.Prefix, func(item smr.Item) {
		limit.Reset(listLimit)
		visit(item)
	})
	if err != nil && c.checks().Err() != nil {
		return errors.New("the interruption left no time for that")
	}
	if errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded) {
		return fmt.Errorf("the servers sent no key for %v", listLimit)
	}
	return err
}

// prove reads back all keys through s and compares them with the acknowledged writes. All writers
// must have stopped.
func (c *Cluster) prove(s smr.Service) *proof {
	w, f := &c.written, &c.safety.finals
	p := &proof{Acknowledged: w.count, Reads: w.reads, Stale: w.stale, Unordered: c.kv != nil && c.kv.unordered}
	if w.count+f.count == 0 {
		return p // there is nothing to verify
	}
	through := s.List
	if scanner, ok := s.(smr.Scanner); ok {
		through, p.Values = scanner.Scan, true
	}
	problem := func(format string, args ...any) {
		if len(p.Problems) < cluster.MaxProblems {
			p.Problems = append(p.Problems, fmt.Sprintf(format, args...))
		}
	}
	if level := c.readLevel(); p.Stale > 0 && level.Linearizable {
		problem("%d %s reads did not return a write that was already acknowledged; one of them read %s", p.Stale, level.Name, w.sample)
	}
	if f.vanished > 0 {
		problem("%d writes found their key missing, although an earlier write to it was acknowledged; one of them wrote %s", f.vanished, f.sample)
	}
	listed, overdue := 0, c.overdue()
	p.Err = c.list(through, func(item smr.Item) {
		if item.Key != c.opts.Prefix+finalKey {
			listed++
		}
		if k := f.keys[item.Key]; k != nil {
			if !k.listed {
				p.Shared++
			}
			if !k.listed || item.Revision >= k.stored.revision {
				k.listed, k.stored.revision, k.stored.id, k.stored.intact = true, item.Revision, writerOf(item.Value), c.intact(item)
			}
			return
		}
		name, _ := strings.CutPrefix(item.Key, c.opts.Prefix)
		id, err := strconv.ParseUint(name, 16, 64)
		if err != nil {
			return // the key of the preflight or of the final proof
		}
		k := command.Named(id)
		var revision *uint64
		if int(k.Session) < len(w.of) && k.Seq < uint64(len(w.of[k.Session])) {
			revision = &w.of[k.Session][k.Seq]
		}
		switch {
		case overdue[id] && (item.Writes > 1 || revision != nil && *revision&readBack != 0):
			p.Repeated++
		case item.Writes != 1:
			problem("%s was written %d times", item.Key, item.Writes)
		case p.Values && !bytes.Equal(item.Value, c.opts.Client.Payloads.At(id, c.valueSize(k.Session, k.Seq))):
			problem("%s holds another value than the one that was written", item.Key)
		case revision == nil || *revision == 0:
			p.Unheard++
		case *revision&readBack != 0:
			problem("%s is stored twice, at revisions %d and %d", item.Key, *revision&^readBack, item.Revision)
		case *revision != item.Revision:
			problem("%s was acknowledged at revision %d but is stored at revision %d", item.Key, *revision, item.Revision)
		}
		if revision != nil && *revision != 0 {
			*revision |= readBack
		}
	})
	switch {
	case errors.Is(p.Err, smr.ErrGone):
		problem("all %d acknowledged writes are lost: %v", w.count+f.count, p.Err)
		p.Err = nil
		return p
	case p.Err != nil:
		return p
	case listed == 0:
		problem("all %d acknowledged writes are lost: the cluster has no key with the prefix %s", w.count+f.count, c.opts.Prefix)
		return p
	}
	for _, key := range slices.Sorted(maps.Keys(f.keys)) {
		switch k := f.keys[key]; {
		case !k.listed:
		case p.Values && !k.stored.intact:
			problem("%s holds a value that no client wrote", key)
		case p.Values && !k.allows(k.stored.id):
			problem("%s holds a value that was overwritten or never stored, so its last acknowledged write is lost", key)
		case k.stored.revision < k.revision:
			problem("%s was acknowledged at revision %d but is stored at revision %d", key, k.revision, k.stored.revision)
		}
	}
	lost := 0
	for session, all := range w.of {
		for seq, revision := range all {
			if revision == 0 || revision&readBack != 0 {
				continue
			}
			lost++
			key := c.key(command.ID(uint32(session), uint64(seq)))
			p.noteLost(fmt.Sprintf("%s, acknowledged at revision %d", key, revision))
		}
	}
	if lost > 0 {
		problem("%d acknowledged writes are lost; the first is %s", lost, p.Lost[0])
	}
	if missing := f.missing(); len(missing) > 0 {
		problem("%d keys with acknowledged writes are lost; the first is %s", len(missing), missing[0])
		for _, key := range missing {
			p.noteLost(key)
		}
	}
	return p
}

// intact reports whether a shared key holds exactly what the writer that its value names has written.
func (c *Cluster) intact(item smr.Item) bool {
	if id := writerOf(item.Value); id != 0 {
		return bytes.Equal(item.Value, c.value(id, c.opts.Clients.SizeOf(id)))
	}
	key, err := strconv.ParseUint(strings.TrimPrefix(item.Key, c.opts.Prefix+"key"), 16, 32)
	return c.kv != nil && err == nil && bytes.Equal(item.Value, c.initial(uint32(key)))
}

// audit compares the servers' digests, if the cluster provides them.
func (c *Cluster) audit(s smr.Service, p *proof) {
	auditor, ok := s.(smr.Auditor)
	if !ok {
		p.Unseen = "this system does not allow the servers' data to be compared"
		return
	}
	ctx, cancel := context.WithTimeout(c.checks(), auditLimit)
	defer cancel()
	var err error
	if p.Digests, p.Revision, err = auditor.Digests(ctx); err == nil {
		p.Digests, p.Compared, err = c.perMember(p.Digests)
	}
	if err != nil {
		p.Digests, p.Unseen = nil, fmt.Sprintf("the servers could not be compared: %v", err)
	}
}
