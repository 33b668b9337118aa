package systems

import (
	"cmp"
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

// zkBuckets names the buckets of a directory: 00 to ff.
var zkBuckets = func() (names [256]string) {
	for i := range names {
		names[i] = fmt.Sprintf("%02x", i)
	}
	return names
}()

// zkBucket returns the bucket of a name. It depends on all characters, through the FNV-1a hash,
// because the names of a run may differ only in their client or only in their sequence number.
func zkBucket(name string) string {
	hash := uint32(2166136261)
	for i := range len(name) {
		hash = (hash ^ uint32(name[i])) * 16777619
	}
	return zkBuckets[byte(hash^hash>>8^hash>>16^hash>>24)]
}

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

// zkOwnMark is the data of the znodes that Prepare creates for a prefix. Concurrent runs share its
// ancestors, and the mark lets the last run delete them, whichever run created them.
const zkOwnMark = "created by consbench"

// Prepare implements [smr.Preparer]. It creates the znode of the prefix, any missing ancestors, and
// the buckets. If another run deletes an empty ancestor meanwhile, the next attempt creates it again.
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
		if err := s.create(ctx, at, []byte(zkOwnMark)); err != nil && !errors.Is(err, zk.ErrNodeExists) {
			return fmt.Errorf("could not create the znode %s: %w", at, err)
		}
	}
	return s.createBuckets(ctx, top)
}

// createBuckets creates all buckets of a directory, so that no measured write has to. If a quota
// might not have room for them, it leaves each to the first write that needs it.
func (s *zkSession) createBuckets(ctx context.Context, top string) error {
	quota, err := s.quota(ctx, top, 1)
	if err != nil && !errors.Is(err, smr.ErrRefused) {
		return err
	}
	if quota.Quota > 0 && quota.Quota < quota.Used+100*uint64(len(zkBuckets)) {
		return nil
	}
	var requests []any
	for _, bucket := range zkBuckets {
		requests = append(requests, &zk.CreateRequest{Path: path.Join(top, bucket), Acl: zkOpenACL})
	}
	_, err = zkSend(ctx, s, func(c *zk.Conn) ([]zk.MultiResponse, error) { return c.Multi(requests...) })
	if errors.Is(err, zk.ErrNodeExists) {
		return nil
	}
	return err
}

// Limits on the concurrent requests when all keys are read or deleted.
const (
	zkParallel      = 64
	zkParallelLists = 32      // each response may be as large as jute.maxbuffer
	zkParallelBytes = 4 << 20 // of the values that are being read
)

// walk calls visit for each key with a prefix, with retries and at most parallel calls at a time. It
// returns the buckets that belong to the prefix. Its error wraps [smr.ErrGone] if the znode of the
// prefix is missing.
func (e *ensemble) walk(ctx context.Context, prefix string, parallel int, visit func(ctx context.Context, s *zkSession, at, key string) error) ([]string, error) {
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
	group.SetLimit(parallel)
	buckets = slices.DeleteFunc(buckets, func(name string) bool { return !slices.Contains(zkBuckets[:], name) })
	for some := range slices.Chunk(buckets, zkParallelLists) {
		lists := make([][]string, len(some))
		var listing errgroup.Group
		for i, bucket := range some {
			listing.Go(func() (err error) {
				lists[i], _, err = children(ctx, path.Join(top, bucket))
				return err
			})
		}
		if err := listing.Wait(); err != nil {
			return nil, cmp.Or(group.Wait(), err)
		}
		for i, bucket := range some {
			dir := path.Join(top, bucket)
			names := slices.DeleteFunc(lists[i], func(name string) bool { return !strings.HasPrefix(name, start) || zkBucket(name) != bucket })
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
	}
	return own, group.Wait()
}

// Scan implements [smr.Scanner].
func (e *ensemble) Scan(ctx context.Context, prefix string, visit func(smr.Item)) error {
	return e.items(ctx, prefix, true, visit)
}

// List implements [smr.Service]. A missing prefix has no keys, which is the state after Remove.
func (e *ensemble) List(ctx context.Context, prefix string, visit func(smr.Item)) error {
	if err := e.items(ctx, prefix, false, visit); !errors.Is(err, smr.ErrGone) {
		return err
	}
	return nil
}

func (e *ensemble) items(ctx context.Context, prefix string, values bool, visit func(smr.Item)) error {
	parallel := zkParallel
	if values {
		parallel = min(parallel, 1+zkParallelBytes/max(e.valueSize, 1))
	}
	var mu sync.Mutex
	_, err := e.walk(ctx, prefix, parallel, func(ctx context.Context, s *zkSession, at, key string) (err error) {
		var value []byte
		var stat *zk.Stat
		if values {
			value, stat, err = s.get(ctx, at)
		} else {
			stat, err = s.stat(ctx, at)
		}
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
	buckets, err := e.walk(ctx, prefix, zkParallel, func(ctx context.Context, s *zkSession, at, _ string) error { return s.delete(ctx, at) })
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
	if start == "" {
		if err := deleteIfEmpty(top); err != nil {
			return err
		}
	}
	for _, at := range slices.Backward(zkLineage(top)) {
		var data []byte
		err := e.client.retry(ctx, func(ctx context.Context, s *zkSession) (err error) {
			if data, _, err = s.get(ctx, at); errors.Is(err, zk.ErrNoNode) {
				return nil
			}
			return err
		})
		if string(data) == zkOwnMark {
			err = deleteIfEmpty(at)
		}
		if err != nil && !errors.Is(err, smr.ErrRefused) { // an ACL may protect an ancestor
			return err
		}
	}
	return nil
}
