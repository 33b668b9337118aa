package systems

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/async"
)

// This file reads back the messages of a stream.

// natsGoneAfter is how long the cluster must deny that the stream exists before it counts as lost.
// A server that has just restarted can deny it briefly.
const natsGoneAfter = 3 * time.Second

// natsFewMessages is the number of messages up to which a scan asks the leader for each one. The
// preflight has no time to wait for a consumer that stalls.
const natsFewMessages = 16

// List implements [smr.Service].
func (c *natsClient) List(ctx context.Context, prefix string, visit func(smr.Item)) error {
	return c.Scan(ctx, prefix, func(item smr.Item) {
		item.Value = nil
		visit(item)
	})
}

// Scan implements [smr.Scanner]. A key that the stream has stored twice is visited twice, unless the
// second copy arrived after the duplicate window, when NATS no longer promises to detect it.
func (c *natsClient) Scan(ctx context.Context, prefix string, visit func(smr.Item)) error {
	scan := &natsScan{client: c, stream: c.streamOf(prefix), prefix: prefix, visit: visit}
	var missingSince time.Time
	var last error
	for {
		err := scan.resume(ctx)
		_, removed := c.removed.Load(scan.stream.prefix)
		switch {
		case err == nil, errors.Is(err, smr.ErrRefused):
			return err
		case ctx.Err() != nil:
			return cmp.Or(last, err)
		case !natsStreamMissing(err):
			missingSince = time.Time{}
		case removed:
			return nil
		case missingSince.IsZero():
			missingSince = time.Now()
		case time.Since(missingSince) >= natsGoneAfter:
			return fmt.Errorf("%w: the stream %s was not found", smr.ErrGone, scan.stream.name)
		}
		last = err
		async.Sleep(ctx, 100*time.Millisecond)
	}
}

// natsScan is the progress of a scan, which is kept when a request fails.
type natsScan struct {
	client *natsClient
	stream *natsStream
	prefix string
	visit  func(smr.Item)

	seen   uint64              // the sequence number of the last message
	window time.Duration       // the stream's duplicate window
	stored map[string]natsCopy // the last message of each subject; nil if the window covers the whole stream
}

// natsCopy identifies a message, so that a second copy of it can be recognized.
type natsCopy struct {
	at  time.Time
	sum [sha256.Size]byte
}

// resume reads the remaining messages. A consumer delivers most of them, but it may run on a replica
// that lags behind, so only the leader can say that none is left. If the account may not create
// consumers, the leader delivers all messages, one at a time.
func (s *natsScan) resume(ctx context.Context) error {
	one, cancel := context.WithTimeout(ctx, natsSilence)
	info, err := s.client.info(one, s.stream)
	cancel()
	if err != nil {
		return err
	}
	if info.Cluster != nil && info.Cluster.Leader == "" {
		return fmt.Errorf("the stream %s has no leader", s.stream.name)
	}
	if s.window = info.Config.Duplicates; s.stored == nil && info.State.LastTime.Sub(info.State.FirstTime) >= s.window {
		s.stored = map[string]natsCopy{}
	}
	var consumeAt time.Time
	for pause := natsSilence; ; {
		if from := s.seen; from+natsFewMessages < info.State.LastSeq && time.Now().After(consumeAt) {
			if s.consume(ctx); s.seen == from {
				pause *= 4 // consumers are probably not allowed, and each attempt stalls the scan
			}
			consumeAt = time.Now().Add(pause)
		}
		one, cancel := context.WithTimeout(ctx, natsSilence)
		m, err := s.client.get(one, s.stream, natsQuery{Next: s.stream.root + "*", Sequence: s.seen + 1})
		cancel()
		if err != nil || m.Sequence == 0 {
			return err
		}
		s.deliver(m)
	}
}

// consume reads messages through a consumer until it has no more or fails. A failure needs no
// report, because the caller continues with the leader.
func (s *natsScan) consume(ctx context.Context) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stalled := time.AfterFunc(natsSilence, cancel)
	defer stalled.Stop()
	conn, err := s.client.conn(ctx)
	if err != nil {
		return
	}
	js, err := jetstream.New(conn.nc)
	if err != nil {
		return
	}
	consumer, err := js.CreateConsumer(ctx, s.stream.name, jetstream.ConsumerConfig{
		DeliverPolicy: jetstream.DeliverByStartSequencePolicy, OptStartSeq: s.seen + 1, AckPolicy: jetstream.AckNonePolicy,
		Replicas: 1, MemoryStorage: true, InactiveThreshold: 5 * time.Second,
	})
	if err != nil || consumer.CachedInfo().NumPending == 0 {
		return
	}
	const batchBytes, batchMessages = 4 << 20, 1000
	batch := min(batchMessages, 2+batchBytes/max(1, s.client.config.ValueSize))
	if limit := consumer.CachedInfo().Config.MaxRequestBatch; limit > 0 { // from the server's max_request_batch
		batch = min(batch, limit)
	}
	messages, err := consumer.Messages(jetstream.PullMaxMessages(batch))
	if err != nil {
		return
	}
	defer messages.Stop()
	for delivered := uint64(1); ; delivered++ {
		stalled.Reset(natsSilence)
		m, err := messages.Next(jetstream.NextContext(ctx))
		if err != nil {
			return
		}
		meta, err := m.Metadata()
		if err != nil || meta.Sequence.Consumer != delivered || meta.Sequence.Stream <= s.seen {
			return // a message was lost on its way, or was delivered again
		}
		s.deliver(natsMessage{Subject: m.Subject(), Sequence: meta.Sequence.Stream, Data: m.Data(), Time: meta.Timestamp})
		if meta.NumPending == 0 {
			return
		}
	}
}

func (s *natsScan) deliver(m natsMessage) {
	s.seen = m.Sequence
	if s.stored != nil {
		before, repeated := s.stored[m.Subject]
		sum := sha256.Sum256(m.Data)
		s.stored[m.Subject] = natsCopy{m.Time, sum}
		if repeated && sum == before.sum && m.Time.Sub(before.at) >= s.window { // an update has other data
			return
		}
	}
	if key := s.stream.key(m.Subject); strings.HasPrefix(key, s.prefix) {
		s.visit(smr.Item{Key: key, Value: m.Data, Revision: m.Sequence, Writes: 1})
	}
}
