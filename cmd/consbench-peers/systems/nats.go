package systems

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/async"
)

// NATS is the driver for an external NATS JetStream cluster.
var NATS = smr.Protocol{
	Name: "nats-server",
	Doc:  "an external NATS JetStream cluster; use --system nats --endpoints ... or --start nats:3",
	Service: &smr.ServiceType{
		Connect: connectNATS, Server: natsServer, RetryWindow: smr.Time(natsRetryWindow),
		ElectionTimeouts: func(smr.Time) (shortest, longest smr.Time) { return natsElectionMin, natsElectionMax },
		// A read at the leader is not linearizable, because a leader may not know yet that it was replaced.
		Reads:     []smr.Consistency{{Name: "leader"}, {Name: natsDirect}},
		ReadModes: map[smr.ReadMode]string{smr.ReadStale: natsDirect},
	},
	Setup: []string{"the run creates a stream with one replica per server (at most 5); the stream detects duplicates by message ID"},
}

// natsDirect is the consistency of a direct get, which any replica of the stream answers.
const natsDirect = "direct"

// natsClient stores each key as one message in a stream. The part of a key up to its last slash
// selects the stream, so all clients of a run find it without any set-up of their own.
type natsClient struct {
	config    smr.ServiceConfig
	ctx       context.Context // ends when the client is closed
	stop      context.CancelFunc
	endpoints []*natsLink                 // one for each endpoint of config
	links     atomic.Pointer[[]*natsLink] // the endpoints, followed by the discovered servers
	turn      atomic.Uint32               // the index of the link that requests try first
	stream    atomic.Pointer[natsStream]  // the stream that was used last, or nil
	removed   sync.Map                    // the prefixes whose streams this client has deleted

	mu       sync.Mutex            // guards replicas, and serializes changes to links
	replicas map[string]natsHealth // the stream's replicas by server name, as last reported
}

var (
	_ smr.Updater  = (*natsClient)(nil)
	_ smr.Surveyor = (*natsClient)(nil)
	_ smr.Preparer = (*natsClient)(nil)
	_ smr.Limited  = (*natsClient)(nil)
	_ smr.Scanner  = (*natsClient)(nil)
)

func connectNATS(config smr.ServiceConfig) (smr.Service, error) {
	c := &natsClient{config: config}
	c.ctx, c.stop = context.WithCancel(context.Background())
	for i, endpoint := range config.Endpoints {
		address, err := parseNATSAddress(endpoint)
		if err != nil {
			c.stop()
			return nil, fmt.Errorf("entry %d of --endpoints is invalid: %w", i+1, err)
		}
		options, err := natsOptions(config, address)
		if err != nil {
			c.stop()
			return nil, err
		}
		c.endpoints = append(c.endpoints, newNATSLink(c.ctx, address, options))
	}
	c.links.Store(&c.endpoints)
	return c, nil
}

// Close implements [smr.Service].
func (c *natsClient) Close() error {
	c.stop()
	return nil
}

// conn returns an open connection. It waits only for links that are making their first attempt to
// connect, so that a caller can try another client at once.
func (c *natsClient) conn(ctx context.Context) (*natsConn, error) {
	for {
		links, turn := *c.links.Load(), int(c.turn.Load())
		starting := false
		var err error
		for i := range links {
			l := links[(turn+i)%len(links)]
			starting = starting || !async.IsClosed(l.tried)
			state := l.state.Load()
			if state.conn != nil {
				return state.conn, nil
			}
			if err == nil || errors.Is(state.err, smr.ErrRefused) && slices.Contains(c.endpoints, l) {
				err = state.err
			}
		}
		if !starting || !async.Sleep(ctx, time.Millisecond) {
			return nil, notApplied(err)
		}
	}
}

// exchange sends a message once and returns the reply. If there is none, later requests prefer the
// next server.
func (c *natsClient) exchange(ctx context.Context, msg *nats.Msg) (*nats.Msg, error) {
	turn := c.turn.Load()
	conn, err := c.conn(ctx)
	if err != nil {
		return nil, err
	}
	reply, err := conn.request(ctx, msg)
	if err != nil {
		c.turn.CompareAndSwap(turn, (turn+1)%uint32(len(*c.links.Load())))
	}
	return reply, err
}

// request sends a message once and decodes the JetStream response into result, which may be nil.
func (c *natsClient) request(ctx context.Context, msg *nats.Msg, result any) error {
	reply, err := c.exchange(ctx, msg)
	if err != nil {
		return err
	}
	return decodeNATS(reply.Data, result)
}

// api calls the JetStream API. The body may be nil.
func (c *natsClient) api(ctx context.Context, subject string, body, result any) (err error) {
	msg := &nats.Msg{Subject: jetstream.DefaultAPIPrefix + subject}
	if body != nil {
		if msg.Data, err = json.Marshal(body); err != nil {
			return err
		}
	}
	switch err = c.request(ctx, msg, result); {
	case errors.Is(err, nats.ErrNoResponders):
		return fmt.Errorf("JetStream is not enabled, or has not started yet: %w", err)
	case errors.Is(err, context.DeadlineExceeded):
		return fmt.Errorf("JetStream did not respond, and may have no leader: %w", err)
	}
	return err
}

// The error codes of the JetStream API that the client library does not name.
const (
	natsAccountFull    jetstream.ErrorCode = 10002
	natsNoPeers        jetstream.ErrorCode = 10005
	natsNoResources    jetstream.ErrorCode = 10023
	natsTooManyStreams jetstream.ErrorCode = 10027
	natsNoStorage      jetstream.ErrorCode = 10047
	natsInvalidConfig  jetstream.ErrorCode = 10052
	natsSubjectOverlap jetstream.ErrorCode = 10065
	natsNotClustered   jetstream.ErrorCode = 10074
	natsStoreFailed    jetstream.ErrorCode = 10077
	natsNoTier         jetstream.ErrorCode = 10120
	natsStreamTooLarge jetstream.ErrorCode = 10122
)

// decodeNATS decodes a JetStream response, and returns the error that it contains.
func decodeNATS(data []byte, result any) error {
	if result != nil && !bytes.Contains(data, []byte(`"error"`)) && json.Unmarshal(data, result) == nil {
		return nil // the usual case needs only one pass
	}
	var response struct {
		Error *jetstream.APIError `json:"error"`
	}
	if err := json.Unmarshal(data, &response); err != nil {
		return fmt.Errorf("the response is not from JetStream: %w", err)
	}
	if e := response.Error; e != nil {
		switch e.ErrorCode {
		case natsStoreFailed:
			if e.Description != "maximum bytes exceeded" { // an I/O error leaves the outcome unknown
				return e
			}
		case jetstream.JSErrCodeStreamMessageExceedsMaximum:
			return fmt.Errorf("%w: %w", smr.ErrTooLarge, e)
		case natsAccountFull, natsTooManyStreams, natsNoStorage, natsInvalidConfig, natsSubjectOverlap,
			natsNotClustered, natsNoTier, natsStreamTooLarge, jetstream.JSErrCodeStreamNameInUse,
			jetstream.JSErrCodeJetStreamNotEnabledForAccount:
		default:
			return e
		}
		return refused(e)
	}
	if result == nil {
		return nil
	}
	return json.Unmarshal(data, result)
}

// natsError returns the JetStream error that err wraps, or the zero value.
func natsError(err error) jetstream.APIError {
	if e, ok := errors.AsType[*jetstream.APIError](err); ok {
		return *e
	}
	return jetstream.APIError{}
}

// Create implements [smr.Service]. The stream recognizes a repeated write by its message ID.
func (c *natsClient) Create(ctx context.Context, key string, value []byte) (uint64, error) {
	s := c.streamOf(key)
	subject := s.subject(key)
	return c.publish(ctx, s, &nats.Msg{Subject: subject, Data: value, Header: nats.Header{jetstream.MsgIDHeader: {subject}}})
}

// Update implements [smr.Updater]. The stream keeps the earlier messages of the key.
func (c *natsClient) Update(ctx context.Context, key string, value []byte) (uint64, error) {
	s := c.streamOf(key)
	return c.publish(ctx, s, &nats.Msg{Subject: s.subject(key), Data: value})
}

// publish appends a message to a stream and returns its sequence number.
func (c *natsClient) publish(ctx context.Context, s *natsStream, msg *nats.Msg) (uint64, error) {
	var ack jetstream.PubAck
	err := c.request(ctx, msg, &ack)
	switch {
	case errors.Is(err, nats.ErrNoResponders):
		return 0, fmt.Errorf("the stream %s has no leader or does not exist: %w", s.name, err)
	case err != nil:
		return 0, err
	case ack.Stream != s.name:
		return 0, fmt.Errorf("the write was acknowledged by the stream %q instead of %s", ack.Stream, s.name)
	case ack.Sequence == 0:
		return 0, errors.New("an earlier attempt of the write is still being replicated")
	}
	return ack.Sequence, nil
}

// natsQuery selects a stored message: the last one with a subject, or the first one at or after a
// sequence number.
type natsQuery struct {
	Last     string `json:"last_by_subj,omitempty"`
	Next     string `json:"next_by_subj,omitempty"`
	Sequence uint64 `json:"seq,omitempty"`
}

// natsMessage is a stored message.
type natsMessage struct {
	Subject  string    `json:"subject"`
	Sequence uint64    `json:"seq"`
	Data     []byte    `json:"data"`
	Time     time.Time `json:"time"`
}

// get asks the stream's leader for a message. The sequence number is 0 if there is none.
func (c *natsClient) get(ctx context.Context, s *natsStream, q natsQuery) (natsMessage, error) {
	var response struct {
		Message natsMessage `json:"message"`
	}
	err := c.api(ctx, "STREAM.MSG.GET."+s.name, q, &response)
	if natsError(err).ErrorCode == jetstream.JSErrCodeMessageNotFound {
		err = nil
	}
	return response.Message, err
}

// getDirect asks any replica for the last message with a subject. The sequence number is 0 if there
// is none.
func (c *natsClient) getDirect(ctx context.Context, s *natsStream, subject string) (natsMessage, error) {
	reply, err := c.exchange(ctx, &nats.Msg{Subject: jetstream.DefaultAPIPrefix + "DIRECT.GET." + s.name + "." + subject})
	if err != nil {
		return natsMessage{}, err
	}
	switch status := reply.Header.Get("Status"); status {
	case "":
	case "404":
		return natsMessage{}, nil
	default:
		return natsMessage{}, fmt.Errorf("the direct get failed with status %s: %s", status, reply.Header.Get("Description"))
	}
	sequence, err := strconv.ParseUint(reply.Header.Get(jetstream.SequenceHeader), 10, 64)
	if err != nil {
		return natsMessage{}, errors.New("the response to a direct get has no sequence number")
	}
	return natsMessage{Subject: subject, Sequence: sequence, Data: reply.Data}, nil
}

// Read implements [smr.Service].
func (c *natsClient) Read(ctx context.Context, key, consistency string) (_ smr.Item, err error) {
	s := c.streamOf(key)
	var m natsMessage
	if consistency == natsDirect {
		m, err = c.getDirect(ctx, s, s.subject(key))
	} else {
		m, err = c.get(ctx, s, natsQuery{Last: s.subject(key)})
	}
	if err != nil || m.Sequence == 0 {
		return smr.Item{Key: key}, err
	}
	return smr.Item{Key: key, Value: m.Data, Revision: m.Sequence, Writes: 1}, nil
}
