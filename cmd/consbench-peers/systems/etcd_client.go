package systems

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/connectivity"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/async"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/secret"
)

// The gRPC methods that the driver calls. It does not use the methods of clientv3.Client, because
// they wait for a server that is down and do not reveal whether a failed request was sent.
const (
	etcdRange        = "/etcdserverpb.KV/Range"
	etcdPut          = "/etcdserverpb.KV/Put"
	etcdDeleteRange  = "/etcdserverpb.KV/DeleteRange"
	etcdTxn          = "/etcdserverpb.KV/Txn"
	etcdAuthenticate = "/etcdserverpb.Auth/Authenticate"
	etcdMemberList   = "/etcdserverpb.Cluster/MemberList"
	etcdStatus       = "/etcdserverpb.Maintenance/Status"
	etcdHashKV       = "/etcdserverpb.Maintenance/HashKV"
	etcdMoveLeader   = "/etcdserverpb.Maintenance/MoveLeader"
)

// etcdReconnect replaces gRPC's reconnect back-off, which grows to two minutes and would be measured
// as part of an outage.
var etcdReconnect = grpc.ConnectParams{
	Backoff:           backoff.Config{BaseDelay: 10 * time.Millisecond, Multiplier: 1.6, Jitter: 0.2, MaxDelay: 40 * time.Millisecond},
	MinConnectTimeout: 2 * time.Second,
}

// etcd is a client of an etcd cluster, with one connection for each endpoint. It sends its requests
// to one endpoint, and moves to the next when that one fails.
type etcd struct {
	config  smr.ServiceConfig
	dialing clientv3.Config // the settings of every connection
	conns   []*etcdConn     // in the order of config.Endpoints
	current atomic.Int64    // the index of the connection to try first
	slots   chan struct{}   // holds one element for each outstanding request
	login   atomic.Pointer[etcdLogin]

	mu         sync.Mutex
	members    []*pb.Member         // the latest member list
	advertised map[string]*etcdConn // connections to members that no endpoint leads to, by URL
	quotas     map[uint64]etcdQuota // by member ID
}

// etcdConn is the connection to one endpoint.
type etcdConn struct {
	endpoint string // without credentials
	client   *clientv3.Client
	member   atomic.Uint64 // the ID of the member that last reported its status, or 0
}

// connectEtcd returns at once. The connections are established in the background.
func connectEtcd(c smr.ServiceConfig) (smr.Service, error) {
	if c.Credentials != "" {
		return nil, errors.New("etcd has no credentials files: use --user, or --cert and --key")
	}
	dialing, err := clientv3.NewClientConfig(&clientv3.ConfigSpec{
		KeepAliveTime: 10 * time.Second, KeepAliveTimeout: 3 * time.Second,
		Secure: &clientv3.SecureConfig{
			Cacert: c.CA, Cert: c.Cert, Key: c.Key, InsecureSkipVerify: c.SkipVerify, InsecureTransport: true,
		},
	}, zap.NewNop())
	if err != nil {
		return nil, err
	}
	dialing.Logger = zap.NewNop()
	dialing.MaxUnaryRetries = 1 // one attempt, because the caller decides whether to retry
	dialing.DialOptions = []grpc.DialOption{
		grpc.WithConnectParams(etcdReconnect), grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(maxReply(c.ValueSize))),
	}
	e := &etcd{
		config: c, dialing: *dialing, slots: make(chan struct{}, max(c.Inflight, 256)),
		advertised: map[string]*etcdConn{}, quotas: map[uint64]etcdQuota{},
	}
	for _, endpoint := range c.Endpoints {
		conn, err := e.dial(endpoint)
		if err != nil {
			return nil, errors.Join(err, e.Close())
		}
		e.conns = append(e.conns, conn)
	}
	if e.hasUser() {
		e.renewLogin(nil) // now, so that the first request's latency does not include it
	}
	return e, nil
}

// dial starts to connect to an endpoint.
func (e *etcd) dial(endpoint string) (*etcdConn, error) {
	endpoint = withoutEtcdUserinfo(endpoint)
	config := e.dialing
	config.Endpoints = []string{endpoint}
	client, err := clientv3.New(config)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", endpoint, err)
	}
	return &etcdConn{endpoint: endpoint, client: client}, nil
}

// withoutEtcdUserinfo removes "user:password@" from an endpoint. etcd ignores that part, and gRPC
// would repeat it in errors.
func withoutEtcdUserinfo(endpoint string) string {
	if strings.HasPrefix(endpoint, "unix:") || strings.HasPrefix(endpoint, "unixs:") {
		return endpoint
	}
	scheme, _, address := secret.Split(endpoint)
	return scheme + address
}

// usesTLS reports whether the connection to an endpoint is encrypted.
func (e *etcd) usesTLS(endpoint string) bool {
	return strings.HasPrefix(endpoint, "https:") || strings.HasPrefix(endpoint, "unixs:") ||
		e.dialing.TLS != nil && !strings.HasPrefix(endpoint, "http:")
}

// Close implements [smr.Service].
func (e *etcd) Close() error {
	return errors.Join(lists.Map(e.allConns(), func(c *etcdConn) error { return c.client.Close() })...)
}

// allConns returns the connections to the endpoints, followed by those to advertised addresses.
func (e *etcd) allConns() []*etcdConn {
	e.mu.Lock()
	defer e.mu.Unlock()
	return slices.AppendSeq(slices.Clone(e.conns), maps.Values(e.advertised))
}

// request makes one attempt of a request that any voting member can serve.
func (e *etcd) request(ctx context.Context, method string, request, response any) error {
	select {
	case e.slots <- struct{}{}: // the usual case, which need not lock the context
	default:
		select {
		case e.slots <- struct{}{}:
		case <-ctx.Done():
			return etcdFailure(ctx.Err(), false)
		}
	}
	defer func() { <-e.slots }()
	return e.authenticated(ctx, func(ctx context.Context) error { return e.route(ctx, method, request, response) })
}

// route sends a request to the current endpoint. It skips learners, which reject the request without
// looking at it.
func (e *etcd) route(ctx context.Context, method string, request, response any) (err error) {
	for range e.conns {
		i := e.pick(ctx)
		if err = e.conns[i].invoke(ctx, method, request, response); err != nil {
			e.current.Store(int64((i + 1) % len(e.conns)))
		}
		if !errors.Is(err, errEtcdLearner) {
			break
		}
	}
	return err
}

// pick returns the index of the first established connection, starting at the current one. If there
// is none, it waits until every connection has failed or ctx has ended.
func (e *etcd) pick(ctx context.Context) int {
	first := int(e.current.Load())
	for pending := len(e.conns) > 1; pending && ctx.Err() == nil; {
		pending = false
		for n := range e.conns {
			i := (first + n) % len(e.conns)
			switch conn := e.conns[i].client.ActiveConnection(); conn.GetState() {
			case connectivity.Ready:
				return i
			case connectivity.Idle, connectivity.Connecting:
				conn.Connect()
				pending = true
			case connectivity.TransientFailure, connectivity.Shutdown:
			}
		}
		if pending {
			time.Sleep(2 * time.Millisecond)
		}
	}
	return first
}

// invoke sends one request. It fails at once if the endpoint is known to be down. When ctx ends,
// gRPC discards the part of the request that it has not written yet.
func (c *etcdConn) invoke(ctx context.Context, method string, request, response any) error {
	if err := ctx.Err(); err != nil {
		return etcdFailure(err, false)
	}
	var server peer.Peer // gRPC sets this only if it opened a stream for the request
	if err := c.client.ActiveConnection().Invoke(hiddenDeadline{ctx}, method, request, response, grpc.Peer(&server)); err != nil {
		return etcdFailure(err, server.Addr != nil)
	}
	return nil
}

// hiddenDeadline is a context that ends on time but does not reveal its deadline. gRPC would send the
// deadline in a header that differs for each request, and the server would start a timer for it. When
// the context ends, gRPC resets the stream, which cancels the request at the server too.
type hiddenDeadline struct{ context.Context }

func (hiddenDeadline) Deadline() (time.Time, bool) { return time.Time{}, false }

// etcdLogin is one attempt to get an authentication token. The driver logs in itself, because
// clientv3 does so when it connects, and fails if the cluster is unavailable at that moment.
type etcdLogin struct {
	done  chan struct{} // closed when the other fields are set
	token string        // empty if authentication is disabled
	err   error
}

func (e *etcd) hasUser() bool { return e.config.User != "" && e.config.Password != "" }

// renewLogin replaces a login that is no longer useful. Concurrent callers share the new one, because
// checking a password is expensive for a server.
func (e *etcd) renewLogin(old *etcdLogin) *etcdLogin {
	login := &etcdLogin{done: make(chan struct{})}
	if !e.login.CompareAndSwap(old, login) {
		return e.login.Load()
	}
	go func() {
		defer close(login.done)
		ctx, cancel := context.WithTimeout(clientv3.WithRequireLeader(context.Background()), 3*time.Second)
		defer cancel()
		var r pb.AuthenticateResponse
		err := e.route(ctx, etcdAuthenticate, &pb.AuthenticateRequest{Name: e.config.User, Password: e.config.Password}, &r)
		switch {
		case err == nil || errors.Is(err, rpctypes.ErrAuthNotEnabled):
			login.token = r.Token
		case errors.Is(err, smr.ErrNotApplied):
			login.err = err
		default: // the request that waits for the token has not been sent
			login.err = fmt.Errorf("%w: could not log in: %w", smr.ErrNotApplied, err)
		}
	}()
	return login
}

// authenticated calls send with a context that carries the user's token. If the server rejects the
// token, as it does after a restart, the request had no effect and is sent once more with a new one.
func (e *etcd) authenticated(ctx context.Context, send func(context.Context) error) error {
	if !e.hasUser() {
		return send(ctx)
	}
	login := e.login.Load()
	if async.IsClosed(login.done) && login.err != nil && !errors.Is(login.err, rpctypes.ErrAuthFailed) {
		login = e.renewLogin(login)
	}
	for renewed := false; ; renewed = true {
		select {
		case <-login.done:
		case <-ctx.Done():
			return fmt.Errorf("%w: could not log in: %w", smr.ErrNotApplied, ctx.Err())
		}
		if login.err != nil {
			return login.err
		}
		withToken := ctx
		if login.token != "" {
			withToken = metadata.AppendToOutgoingContext(ctx, rpctypes.TokenFieldNameGRPC, login.token)
		}
		if err := send(withToken); renewed || !etcdNeedsToken(err) {
			return err
		}
		login = e.renewLogin(login)
	}
}

// ask sends a request about the cluster to one endpoint. It logs in only if the server insists,
// because a login needs a quorum, and old servers report their status to anyone.
func (e *etcd) ask(ctx context.Context, conn *etcdConn, method string, request, response any) error {
	send := func(ctx context.Context) error { return conn.invoke(ctx, method, request, response) }
	if err := send(ctx); !e.hasUser() || !etcdNeedsToken(err) && !errors.Is(err, rpctypes.ErrPermissionDenied) {
		return err
	}
	return e.authenticated(ctx, send)
}
