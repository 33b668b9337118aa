package systems

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/consbench/consbench/bench/smr"
)

// This file names, creates, measures and deletes the stream of a run.

// A write that was sent to a paused server cannot be recalled, and reaches the stream whenever the
// server resumes. The stream therefore remembers message IDs for much longer than writes are
// retried. If a server limits the duplicate window, the limit must still cover the retries.
const (
	natsRetryWindow          = 90 * time.Second
	natsDuplicateWindow      = 24 * time.Hour
	natsLeastDuplicateWindow = 2 * time.Minute
)

// Limits of the stream. Sizes are in bytes per replica.
const (
	natsMostReplicas = 5        // the limit of JetStream
	natsLeastBytes   = 64 << 10 // a smaller stream is not worth creating
	natsPlannedBytes = 4 << 30  // the least that a run with a known size asks for
	natsMostBytes    = 1 << 40  // what a run of unknown size asks for
)

// A server keeps the subject and the ID of each message in memory, and does not reveal how much
// memory it has.
const (
	natsAssumedMemory    = 2 << 30
	natsMemoryPerMessage = 768
)

// A leader copies each entry into the outbound buffer of the route to each follower. In version 2.15,
// client.queueOutbound applies max_pending only to clients, so that buffer has no size limit.
// client.handleWriteTimeout closes the route once a whole write_deadline (DEFAULT_FLUSH_DEADLINE, 10 s)
// passes without progress, which may be the second one. A slow follower queues entries in raft.entry.
// The cache of entries (paeDropBytes, 256 MiB) and a catch-up (defaultMaxTotalCatchupOutBytes, 64 MiB)
// are bounded, and fit into the fifth of the assumed memory that a run leaves free.
const (
	natsDropAfter  = smr.Time(20 * time.Second)
	natsHeapGrowth = 2 // Go's heap grows to twice its live data
)

// memory describes the memory of the stream's leader.
func (c *natsClient) memory(s *natsStream, info *jetstream.StreamInfo) smr.Memory {
	minority := uint64(max(info.Config.Replicas-1, 0) / 2) // writes stop if more members are silent
	return smr.Memory{
		Limit: cmp.Or(c.config.StorageLimit, natsAssumedMemory), Basis: "the storage limit",
		Base: info.State.Msgs * natsMemoryPerMessage, PerStored: natsMemoryPerMessage,
		PerQueued: natsHeapGrowth * minority * c.storedSize(s), DropAfter: natsDropAfter,
	}
}

// natsStream holds the names that belong to a key prefix.
type natsStream struct {
	prefix string // of the keys; ends with a slash
	name   string
	root   string // the prefix of the subjects; ends with a dot
}

// newNATSStream derives the names for a prefix. The keys under "consbench/x/" have the subjects
// "consbench.x.*" in the stream "consbench-x". Characters that NATS reserves become underscores.
func newNATSStream(prefix string) *natsStream {
	tokens := strings.FieldsFunc(strings.Map(func(r rune) rune {
		if 'a' <= r && r <= 'z' || 'A' <= r && r <= 'Z' || '0' <= r && r <= '9' || strings.ContainsRune("-./", r) {
			return r
		}
		return '_'
	}, prefix), func(r rune) bool { return r == '/' || r == '.' })
	if len(tokens) == 0 {
		tokens = []string{"consbench"}
	}
	name := "consbench-" + strings.TrimPrefix(strings.Join(tokens, "-"), "consbench-")
	if len(name) > 100 { // the name is also that of a directory on the servers
		sum := sha256.Sum256([]byte(prefix))
		name = fmt.Sprintf("%s-%x", name[:80], sum[:8])
	}
	return &natsStream{prefix: prefix, name: name, root: strings.Join(tokens, ".") + "."}
}

// subject returns the subject of a key of the stream.
func (s *natsStream) subject(key string) string {
	return s.root + strings.ReplaceAll(url.QueryEscape(key[len(s.prefix):]), ".", "%2E")
}

// key is the inverse of subject.
func (s *natsStream) key(subject string) string {
	name := strings.TrimPrefix(subject, s.root)
	if decoded, err := url.QueryUnescape(name); err == nil {
		name = decoded
	}
	return s.prefix + name
}

// streamOf returns the stream of a key or a prefix, and makes it the one that Members, Survey and
// Space describe.
func (c *natsClient) streamOf(key string) *natsStream {
	prefix := key[:strings.LastIndexByte(key, '/')+1]
	s := c.stream.Load()
	if s == nil || s.prefix != prefix {
		s = newNATSStream(prefix)
		c.stream.Store(s)
	}
	return s
}

// wholeStream is like streamOf, but requires a prefix that covers all keys of the stream.
func (c *natsClient) wholeStream(prefix string) (*natsStream, error) {
	if !strings.HasSuffix(prefix, "/") {
		return nil, fmt.Errorf("%w: the key prefix %q must end with a slash", smr.ErrRefused, prefix)
	}
	return c.streamOf(prefix), nil
}

func (c *natsClient) info(ctx context.Context, s *natsStream) (*jetstream.StreamInfo, error) {
	var info jetstream.StreamInfo
	if err := c.api(ctx, "STREAM.INFO."+s.name, nil, &info); err != nil {
		return nil, err
	}
	return &info, nil
}

func natsStreamMissing(err error) bool {
	return natsError(err).ErrorCode == jetstream.JSErrCodeStreamNotFound
}

// Prepare implements [smr.Preparer]. It is the only method that creates the stream.
//
// An ordinary account cannot ask how many servers the cluster has, or how much storage they have
// left. Prepare finds out by asking for the most, and for less after each refusal.
func (c *natsClient) Prepare(ctx context.Context, prefix string, bytes uint64) error {
	s, err := c.wholeStream(prefix)
	if err != nil {
		return err
	}
	c.removed.Delete(prefix)
	// A cluster without a leader drops requests, so do not spend all of the caller's time on one.
	first, cancel := context.WithTimeout(ctx, natsSilence)
	info, err := c.info(first, s)
	cancel()
	if err == nil {
		c.noteReplicas(info)
		return checkNATSWindow(info.Config.Duplicates)
	} else if !natsStreamMissing(err) {
		return err
	}
	plan := natsPlan{leastReplicas: c.leastReplicas(ctx), wantedBytes: natsMostBytes}
	stored := bytes / uint64(max(1, c.config.ValueSize)) * c.storedSize(s)
	if bytes > 0 {
		plan.wantedBytes = int64(min(max(4*stored, natsPlannedBytes), natsMostBytes))
	}
	config := jetstream.StreamConfig{
		Name: s.name, Subjects: []string{s.root + "*"}, Description: "temporary data of a consbench run",
		Storage: jetstream.FileStorage, Replicas: natsMostReplicas, Duplicates: natsDuplicateWindow, AllowDirect: c.config.Consistency == natsDirect,
		MaxBytes: plan.wantedBytes, Discard: jetstream.DiscardNew, // a full stream must not drop acknowledged writes
	}
	info = new(jetstream.StreamInfo)
	for {
		if err = c.api(ctx, "STREAM.CREATE."+s.name, config, info); err == nil {
			break
		}
		if err = plan.reduce(&config, err); err != nil {
			return fmt.Errorf("cannot create the stream %s with %d replicas: %w", s.name, config.Replicas, err)
		}
	}
	c.noteReplicas(info)
	if config.MaxBytes < plan.wantedBytes && uint64(config.MaxBytes) > 4*stored {
		// The stream has reserved more than half of the free storage. Leave some for other users.
		config.MaxBytes /= 2
		if err := c.api(ctx, "STREAM.UPDATE."+s.name, config, nil); !errors.Is(err, smr.ErrRefused) {
			return err
		}
	}
	return nil
}

// natsPlan holds the bounds within which Prepare adapts the stream to the cluster.
type natsPlan struct {
	leastReplicas int
	wantedBytes   int64
}

// reduce changes config to ask for less of what the server has refused. It returns an error if
// that is not possible.
func (p natsPlan) reduce(config *jetstream.StreamConfig, refusal error) error {
	e := natsError(refusal)
	placement := e.ErrorCode == natsNoPeers || e.ErrorCode == natsNoResources
	_, limit, windowTooLong := strings.Cut(e.Description, "duplicates window can not be larger then server limit of ")
	switch {
	case windowTooLong:
		window, err := time.ParseDuration(limit)
		if err != nil || window >= config.Duplicates {
			return refusal
		}
		config.Duplicates = window
		return checkNATSWindow(window)
	case e.ErrorCode == natsNoStorage, e.ErrorCode == natsStreamTooLarge, placement && strings.Contains(e.Description, "insufficient storage"):
		if config.MaxBytes/2 >= natsLeastBytes {
			config.MaxBytes /= 2
			return nil
		}
		if config.Replicas <= p.leastReplicas {
			return refused(&e)
		}
		config.Replicas--
	case e.ErrorCode == natsNotClustered && config.Replicas > 1:
		config.Replicas = 1
	case e.ErrorCode == natsNoTier && config.Replicas > 1, placement && config.Replicas > max(2, p.leastReplicas):
		config.Replicas--
	default:
		return refusal
	}
	config.MaxBytes = p.wantedBytes // fewer replicas may leave room for more
	return nil
}

func checkNATSWindow(window time.Duration) error {
	if window < natsLeastDuplicateWindow {
		return fmt.Errorf("%w: the duplicate window is limited to %v, but safe retries need %v: raise duplicate_window in the servers' JetStream limits",
			smr.ErrRefused, window, natsLeastDuplicateWindow)
	}
	return nil
}

// storedSize is an upper estimate of the bytes that one write occupies in one replica.
func (c *natsClient) storedSize(s *natsStream) uint64 {
	const record, header, keyName = 34, 32, 32
	return uint64(record + header + 2*(len(s.root)+keyName) + c.config.ValueSize) // the subject is also the message ID
}

// Space implements [smr.Limited]. It returns the limit of the account, that of the stream or the
// assumed memory, whichever has room for the fewest writes. The stream's limit stands for the servers' limits, because
// the servers have reserved that much storage for it.
func (c *natsClient) Space(ctx context.Context) (smr.Space, error) {
	var account jetstream.AccountInfo
	s := c.stream.Load()
	if err := c.api(ctx, "INFO", nil, &account); err != nil && !errors.Is(err, smr.ErrRefused) { // the stream's limit still applies
		return smr.Space{}, err
	}
	if s != nil {
		info, err := c.info(ctx, s)
		if err == nil {
			stream := smr.Space{
				Used: info.State.Bytes, Quota: uint64(max(0, info.Config.MaxBytes)), PerWrite: c.storedSize(s),
				Setting: "max_file_store or the account's JetStream limits",
			}
			memory := smr.Space{
				Used: info.State.Msgs * natsMemoryPerMessage, Quota: cmp.Or(c.config.StorageLimit, natsAssumedMemory), PerWrite: natsMemoryPerMessage,
				Assumed: true, Basis: "for the index of the messages, which each server keeps in memory",
			}
			if c.config.StorageLimit > 0 { // the user's limit applies to the disk too
				memory.Used, memory.PerWrite = max(memory.Used, stream.Used), max(memory.PerWrite, stream.PerWrite)
			}
			space := tighterSpace(tighterSpace(stream, memory), c.accountSpace(account, info.Config.Replicas, stream.PerWrite))
			space.PerProbe = c.probeSize(s, info.Config.Replicas)
			space.Memory = c.memory(s, info)
			return space, nil
		} else if !natsStreamMissing(err) {
			return smr.Space{}, err
		}
	} else {
		s = newNATSStream("consbench/0123456789/")
	}
	replicas := c.leastReplicas(ctx)
	space := c.accountSpace(account, replicas, c.storedSize(s))
	space.PerProbe = c.probeSize(s, replicas)
	return space, nil
}

// probeSize is an upper estimate of how much a probe counts towards any of the limits.
func (c *natsClient) probeSize(s *natsStream, replicas int) uint64 {
	return max(natsMemoryPerMessage, (c.storedSize(s)-uint64(c.config.ValueSize)+smr.MaxProbeSize)*uint64(replicas))
}

// accountSpace returns the storage use of an account, which counts every replica.
func (c *natsClient) accountSpace(account jetstream.AccountInfo, replicas int, storedSize uint64) smr.Space {
	tier, copies := account.Tier, 1
	if t, ok := account.Tiers[fmt.Sprint("R", replicas)]; ok {
		tier, copies = t, replicas // the limit of a tier applies to each replica
	}
	space := smr.Space{
		Used: tier.Store, Quota: uint64(max(0, tier.Limits.MaxStore)) * uint64(copies),
		PerWrite: storedSize * uint64(replicas), Setting: "the account's max_file",
	}
	// NATS 2.9 refuses writes once the total of all replicas reaches the limit for one stream.
	old := slices.ContainsFunc(c.endpoints, func(l *natsLink) bool { return strings.HasPrefix(l.state.Load().server.version, "2.9.") })
	if limit := tier.Limits.StoreMaxStreamBytes; old && limit > 0 {
		return tighterSpace(space, smr.Space{Used: space.Used, Quota: uint64(limit), PerWrite: space.PerWrite, Setting: "the account's disk_max_stream_bytes"})
	}
	return space
}

// tighterSpace returns the space that has room for fewer writes.
func tighterSpace(a, b smr.Space) smr.Space {
	room := func(s smr.Space) uint64 { return (s.Quota - min(s.Used, s.Quota)) / max(1, s.PerWrite) }
	if a.Quota == 0 || b.Quota != 0 && room(b) < room(a) {
		return b
	}
	return a
}

// Remove implements [smr.Service]. It deletes the stream.
func (c *natsClient) Remove(ctx context.Context, prefix string) error {
	s, err := c.wholeStream(prefix)
	if err != nil {
		return err
	}
	err = persist(ctx, func(ctx context.Context) error {
		if err := c.api(ctx, "STREAM.DELETE."+s.name, nil, nil); !natsStreamMissing(err) {
			return err
		}
		return nil
	})
	if err != nil {
		return fmt.Errorf("%w; to delete the stream, run: nats stream rm %s", err, s.name)
	}
	c.removed.Store(prefix, true)
	return nil
}
