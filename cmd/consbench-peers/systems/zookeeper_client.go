package systems

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"sync"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/async"
)

// Timeouts and limits of the connections to ZooKeeper.
const (
	zkSessionTimeout = 4 * time.Second       // the shortest that a server grants by default
	zkRedial         = 20 * time.Millisecond // the pause between two attempts to connect
	zkSilence        = time.Second / 2       // how long a server may be silent if there are others to try
	zkMinOutstanding = 128
	zkMaxOutstanding = 1000 // the default of a server's globalOutstandingLimit
)

// zkOptions are the settings that all connections to an ensemble share.
type zkOptions struct {
	connect     func(ctx context.Context, network, address string) (net.Conn, error)
	secure      bool   // whether connect uses TLS
	digest      []byte // user:password, or nil
	outstanding int    // the maximum number of requests without a response on one connection
	valueSize   int
}

// dial opens a connection for a session or a four-letter command.
func (o zkOptions) dial(ctx context.Context, address string) (net.Conn, error) {
	conn, err := o.connect(ctx, "tcp", address)
	if !o.secure {
		return conn, err
	}
	if _, invalid := errors.AsType[*tls.CertificateVerificationError](err); invalid {
		return nil, fmt.Errorf("%w: %s: %w; check --cacert", smr.ErrRefused, address, err)
	} else if alert, ok := errors.AsType[*net.OpError](err); ok && alert.Op == "remote error" {
		return nil, fmt.Errorf("%w: %s: %w; check --cert and --key", smr.ErrRefused, address, err)
	} else if err != nil {
		return nil, fmt.Errorf("TLS connection to %s: %w", address, err)
	}
	return conn, nil
}

// zkClient maintains a session with one of several servers.
//
// It starts a new session for each connection instead of letting the library resume the old one.
// The library would send queued requests on the new connection, and a server that has lost its data
// rejects a session that has seen a later zxid.
type zkClient struct {
	zkOptions
	addresses []string
	stop      context.CancelFunc
	stopped   chan struct{}

	// Only the goroutine of run, and the library's goroutine that it waits for, use these fields.
	attempts int // since the last session was established
	next     int // the index of the next address to try
	rejected int // the number of consecutive attempts that found no usable server

	mu      sync.Mutex
	current *zkSession    // nil before the first session
	failure error         // why the last attempt to connect failed
	down    bool          // whether no address accepts connections
	changed chan struct{} // closed and replaced when the fields above change
}

func newZKClient(o zkOptions, addresses []string) *zkClient {
	ctx, stop := context.WithCancel(context.Background())
	c := &zkClient{zkOptions: o, addresses: addresses, stop: stop, stopped: make(chan struct{}), changed: make(chan struct{})}
	go c.run(ctx)
	return c
}

// close ends the current session and stops connecting.
func (c *zkClient) close() {
	c.stop()
	<-c.stopped
}

// run replaces each session that ends, until the context ends.
func (c *zkClient) run(ctx context.Context) {
	defer close(c.stopped)
	for ctx.Err() == nil {
		s, err := openZKSession(ctx, c)
		if err != nil {
			isRefused := errors.Is(err, smr.ErrRefused)
			c.publish(nil, err, isRefused)
			if isRefused {
				async.Sleep(ctx, zkSilence)
			}
			continue
		}
		c.publish(s, nil, false)
		select {
		case <-s.ended.Done():
		case <-ctx.Done():
			s.close()
		}
	}
}

// redial makes one attempt to connect to the next address. It also returns how long the server may
// take to establish a session. That time grows with each round, so that a frozen server is skipped
// quickly but a slow ensemble is still usable.
func (c *zkClient) redial(ctx context.Context) (net.Conn, time.Duration, error) {
	if c.attempts > 0 && !async.Sleep(ctx, zkRedial) {
		return nil, 0, ctx.Err()
	}
	limit := zkSessionTimeout
	if len(c.addresses) > 1 {
		limit = min(limit, zkSilence*time.Duration(1+c.attempts/len(c.addresses)))
	}
	address := c.addresses[c.next]
	c.attempts, c.next = c.attempts+1, (c.next+1)%len(c.addresses)
	dialing, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	conn, err := c.dial(dialing, address)
	if err != nil {
		c.rejected++
		c.publish(nil, err, c.rejected >= len(c.addresses))
		return nil, 0, err
	}
	c.rejected = 0
	c.publish(nil, fmt.Errorf("%s accepts connections but has not granted a session; it may have no quorum, or need other TLS settings", address), false)
	return conn, limit, nil
}

func (c *zkClient) publish(s *zkSession, failure error, down bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.current, c.failure, c.down = s, failure, down
	if s != nil || down {
		close(c.changed)
		c.changed = make(chan struct{})
	}
}

// session returns the current session. It waits while a server is reachable but not serving, as it
// is during an election. It fails immediately if no server is reachable, so that the caller can try
// another endpoint.
func (c *zkClient) session(ctx context.Context) (*zkSession, error) {
	for {
		c.mu.Lock()
		s, failure, down, changed := c.current, c.failure, c.down, c.changed
		c.mu.Unlock()
		switch {
		case s != nil && s.ended.Err() == nil:
			return s, nil
		case down:
			return nil, notApplied(failure)
		case ctx.Err() != nil && failure != nil:
			return nil, notApplied(fmt.Errorf("%w: %w", failure, ctx.Err()))
		case ctx.Err() != nil:
			return nil, notApplied(ctx.Err())
		}
		select {
		case <-changed:
		case <-ctx.Done():
		case <-c.stopped:
			return nil, notApplied(zk.ErrClosing)
		}
	}
}

// retry calls try with the current session until it succeeds, the server refuses it, or the context
// ends.
func (c *zkClient) retry(ctx context.Context, try func(context.Context, *zkSession) error) error {
	return persist(ctx, func(ctx context.Context) error {
		s, err := c.session(ctx)
		if err != nil {
			return err
		}
		return try(ctx, s)
	})
}
