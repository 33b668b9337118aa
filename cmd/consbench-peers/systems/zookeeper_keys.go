package systems

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/go-zookeeper/zk"
	"golang.org/x/sync/errgroup"

	"github.com/consbench/consbench/bench/smr"
)

// znode returns the path of a key. A server lists the children of a znode in one response, whose
// size is limited, so the keys of a directory are spread over buckets.
func znode(key string) string {
	dir, name := zkSplit(key)
	return path.Join(dir, zkBucket(name), name)
}

// zkBucket returns the bucket of a name, which is its last two characters.
func zkBucket(name string) string { return name[max(0, len(name)-2):] }

// zkSplit splits a key or a prefix at its last slash, into an absolute path and a name. It escapes
// what ZooKeeper does not allow in a path.
func zkSplit(key string) (dir, name string) {
	if strings.ContainsFunc(key, zkForbidden) {
		var b strings.Builder
		for _, r := range key {
			if zkForbidden(r) {
				fmt.Fprintf(&b, "%%%02X", r)
			} else {
				b.WriteRune(r)
			}
		}
		key = b.String()
	}
	dir, name = path.Split(key)
	dir = "/" + dir
	for _, dots := range [...][2]string{{"/./", "/%2E/"}, {"/../", "/%2E%2E/"}} {
		for strings.Contains(dir, dots[0]) {
			dir = strings.ReplaceAll(dir, dots[0], dots[1])
		}
	}
	return path.Clean(dir), name
}

func zkForbidden(r rune) bool {
	return r < 0x20 || 0x7f <= r && r <= 0x9f || 0xd800 <= r && r <= 0xf8ff || r >= 0xfff0
}

// zkLineage returns a path and its ancestors other than the root, parents first.
func zkLineage(at string) []string {
	if at == "/" {
		return nil
	}
	return append(zkLineage(path.Dir(at)), at)
}

// Prepare implements [smr.Preparer]. It creates the znode of the prefix and any missing ancestors.
func (e *ensemble) Prepare(ctx context.Context, prefix string, _ uint64) error {
	top, _ := zkSplit(prefix)
	if strings.HasPrefix(top+"/", "/zookeeper/") {
		return fmt.Errorf("%w: ZooKeeper reserves /zookeeper for itself; choose another key prefix", smr.ErrRefused)
	}
	e.mu.Lock()
	e.top = top
	e.mu.Unlock()
	s, err := e.client.session(ctx)
	if err != nil {
		return err
	}
	for _, at := range zkLineage(top) {
		// Creating a znode needs a permission on its parent, even if it already exists.
		if _, err := s.stat(ctx, at); err == nil || errors.Is(err, zk.ErrNoAuth) {
			continue
		} else if !errors.Is(err, zk.ErrNoNode) {
			return err
		}
		if err := s.create(ctx, at); errors.Is(err, zk.ErrNodeExists) {
			continue
		} else if err != nil {
			return fmt.Errorf("could not create the znode %s: %w", at, err)
		}
		e.mu.Lock()
		e.created = append(e.created, at)
		e.mu.Unlock()
	}
	return nil
}

// zkParallel is the number of concurrent requests when all keys are read or deleted.
const zkParallel = 64

// walk calls visit concurrently for each key with a prefix, with retries. It returns the buckets
// that belong to the prefix. Its error wraps [smr.ErrGone] if the znode of the prefix is missing.
func (e *ensemble) walk(ctx context.Context, prefix string, visit func(ctx context.Context, s *zkSession, at, key string) error) ([]string, error) {
	top, start := zkSplit(prefix)
	children := func(ctx context.Context, at string) (names []string, exists bool, err error) {
		err = e.client.retry(ctx, func(ctx context.Context, s *zkSession) (err error) {
			if at == top { // the server may lag behind the leader
				if err := s.sync(ctx); err != nil {
					return err
				}
			}
			names, err = s.children(ctx, at)
			if exists = !errors.Is(err, zk.ErrNoNode); !exists {
				return nil
			}
			return err
		})
		return names, exists, err
	}
	buckets, exists, err := children(ctx, top)
	if err != nil {
		return nil, err
	} else if !exists {
		return nil, fmt.Errorf("%w: the znode %s is missing", smr.ErrGone, top)
	}
	var own []string
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(zkParallel)
	for _, bucket := range buckets {
		if bucket != zkBucket(bucket) {
			continue
		}
		dir := path.Join(top, bucket)
		names, _, err := children(ctx, dir)
		if err != nil {
			return nil, errors.Join(group.Wait(), err)
		}
		names = slices.DeleteFunc(names, func(name string) bool { return !strings.HasPrefix(name, start) || zkBucket(name) != bucket })
		if len(names) > 0 || start == "" {
			own = append(own, dir)
		}
		for _, name := range names {
			group.Go(func() error {
				return e.client.retry(ctx, func(ctx context.Context, s *zkSession) error {
					return visit(ctx, s, dir+"/"+name, prefix+name[len(start):])
				})
			})
		}
	}
	return own, group.Wait()
}

// Scan implements [smr.Scanner].
func (e *ensemble) Scan(ctx context.Context, prefix string, visit func(smr.Item)) error {
	var mu sync.Mutex
	_, err := e.walk(ctx, prefix, func(ctx context.Context, s *zkSession, at, key string) error {
		value, stat, err := s.get(ctx, at)
		if errors.Is(err, zk.ErrNoNode) { // it was deleted after it was listed
			return nil
		} else if err != nil {
			return err
		}
		mu.Lock()
		defer mu.Unlock()
		visit(znodeItem(key, value, stat))
		return nil
	})
	return err
}

// List implements [smr.Service]. A missing prefix has no keys, which is the state after Remove.
func (e *ensemble) List(ctx context.Context, prefix string, visit func(smr.Item)) error {
	err := e.Scan(ctx, prefix, func(item smr.Item) {
		item.Value = nil
		visit(item)
	})
	if errors.Is(err, smr.ErrGone) {
		return nil
	}
	return err
}

// Remove implements [smr.Service]. It also deletes the znodes that Prepare created, unless somebody
// else has put znodes into them.
func (e *ensemble) Remove(ctx context.Context, prefix string) error {
	deleteIfEmpty := func(at string) error {
		return e.client.retry(ctx, func(ctx context.Context, s *zkSession) error {
			if err := s.delete(ctx, at); !errors.Is(err, zk.ErrNotEmpty) {
				return err
			}
			return nil
		})
	}
	buckets, err := e.walk(ctx, prefix, func(ctx context.Context, s *zkSession, at, _ string) error { return s.delete(ctx, at) })
	if err != nil && !errors.Is(err, smr.ErrGone) {
		return err
	}
	var group errgroup.Group
	group.SetLimit(zkParallel)
	for _, bucket := range buckets {
		group.Go(func() error { return deleteIfEmpty(bucket) })
	}
	if err := group.Wait(); err != nil {
		return err
	}
	top, start := zkSplit(prefix)
	for _, at := range slices.Backward(zkLineage(top)) {
		e.mu.Lock()
		own := slices.Contains(e.created, at) || at == top && start == ""
		e.mu.Unlock()
		if !own {
			break
		}
		if err := deleteIfEmpty(at); err != nil {
			return err
		}
	}
	return nil
}
