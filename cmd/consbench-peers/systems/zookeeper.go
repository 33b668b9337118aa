package systems

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"os"
	"path"
	"strconv"
	"strings"
	"sync"

	"github.com/go-zookeeper/zk"

	"github.com/consbench/consbench/bench/smr"
)

// ZooKeeper is the driver for an external Apache ZooKeeper ensemble.
var ZooKeeper = smr.Protocol{
	Name: "zookeeper-server",
	Doc:  "an external ZooKeeper ensemble; use --system zookeeper --endpoints ... or --start zookeeper:3",
	Service: &smr.ServiceType{
		Connect: connectZooKeeper, Server: zooKeeperServer,
		NoProxy:          "its servers announce their real election addresses and then dial them directly",
		ElectionTimeouts: func(t smr.Time) (shortest, longest smr.Time) { return t, t },
		Reads:            []smr.Consistency{{Name: "local"}, {Name: "sync"}}, // neither involves a quorum
		// A sync waits for the leader, as in follower mode, but the leader does not confirm that it still leads.
		ReadModes: map[smr.ReadMode]string{smr.ReadFollower: "sync", smr.ReadStale: "local"},
	},
	Setup: []string{"each new key is a transaction that creates a znode and sets its data, so that the response includes the zxid"},
}

// ensemble is a client of a ZooKeeper ensemble. It is connected to one endpoint at a time.
type ensemble struct {
	zkOptions
	client    *zkClient
	endpoints []string // as the user wrote them
	addresses []string // the host:port of each endpoint
	pinned    bool
	limit     uint64 // see smr.ServiceConfig.StorageLimit

	mu        sync.Mutex
	ids       map[string]uint64 // server IDs by address, as far as they are known
	top       string            // the znode of the prepared prefix
	stored    uint64            // the heap that the znodes took before the run; 0 until it is known
	dropAfter smr.Time          // see smr.Memory; set together with stored
}

var _ interface {
	smr.Updater
	smr.Surveyor
	smr.Preparer
	smr.Limited
	smr.Scanner
} = (*ensemble)(nil)

func connectZooKeeper(c smr.ServiceConfig) (smr.Service, error) {
	if c.Credentials != "" {
		return nil, errors.New("ZooKeeper has no credentials files; use --user, or --cert and --key")
	}
	e := &ensemble{endpoints: c.Endpoints, pinned: c.Pinned, limit: c.StorageLimit, ids: map[string]uint64{}}
	e.valueSize, e.outstanding = c.ValueSize, min(max(c.Inflight, zkMinOutstanding), zkMaxOutstanding)
	e.secure = c.CA != "" || c.Cert != "" || c.Key != "" || c.SkipVerify
	for _, endpoint := range c.Endpoints {
		endpoint, scheme := strings.CutPrefix(endpoint, "tls://")
		address, err := zkAddress(endpoint)
		if err != nil {
			return nil, err
		}
		e.addresses, e.secure = append(e.addresses, address), e.secure || scheme
	}
	e.connect = new(net.Dialer).DialContext
	if e.secure {
		config, err := zkTLS(c)
		if err != nil {
			return nil, err
		}
		e.connect = (&tls.Dialer{Config: config}).DialContext
	}
	if c.User != "" {
		e.digest = []byte(c.User + ":" + c.Password)
	}
	e.client = newZKClient(e.zkOptions, e.addresses)
	return e, nil
}

// zkAddress returns the host:port of an endpoint. Its errors do not quote the endpoint, because a
// malformed one may contain a password.
func zkAddress(endpoint string) (string, error) {
	if strings.Contains(endpoint, "@") {
		return "", errors.New("--endpoints: a ZooKeeper endpoint cannot contain credentials; use --user")
	}
	if !strings.Contains(endpoint, ":") {
		endpoint += ":" + strconv.Itoa(zk.DefaultPort)
	}
	host, port, err := net.SplitHostPort(endpoint)
	if err == nil {
		_, err = strconv.ParseUint(port, 10, 16)
	}
	if err != nil || host == "" || strings.Contains(host, "/") {
		return "", errors.New("--endpoints: a ZooKeeper endpoint must be host:port or tls://host:port; put a chroot path in the key prefix")
	}
	return endpoint, nil
}

// zkTLS loads the certificates for TLS connections.
func zkTLS(c smr.ServiceConfig) (*tls.Config, error) {
	config := &tls.Config{MinVersion: tls.VersionTLS12, InsecureSkipVerify: c.SkipVerify}
	if c.CA != "" {
		pem, err := os.ReadFile(c.CA)
		if err != nil {
			return nil, fmt.Errorf("--cacert: %w", err)
		}
		if config.RootCAs = x509.NewCertPool(); !config.RootCAs.AppendCertsFromPEM(pem) {
			return nil, fmt.Errorf("--cacert: %s contains no certificate in PEM format", c.CA)
		}
	}
	if c.Cert != "" || c.Key != "" {
		pair, err := tls.LoadX509KeyPair(c.Cert, c.Key)
		if err != nil {
			return nil, fmt.Errorf("--cert and --key: %w", err)
		}
		config.Certificates = []tls.Certificate{pair}
	}
	return config, nil
}

// Close implements [smr.Service].
func (e *ensemble) Close() error {
	e.client.close()
	return nil
}

// Create implements [smr.Service].
func (e *ensemble) Create(ctx context.Context, key string, value []byte) (uint64, error) {
	s, err := e.client.session(ctx)
	if err != nil {
		return 0, err
	}
	at := znode(key)
	create := func(c *zk.Conn) ([]zk.MultiResponse, error) {
		return c.Multi(&zk.CreateRequest{Path: at, Acl: zkOpenACL}, &zk.SetDataRequest{Path: at, Data: value, Version: 0})
	}
	results, err := zkSend(ctx, s, create)
	if errors.Is(err, zk.ErrNoNode) { // this is the first key in its bucket
		bucket := path.Dir(at)
		if err = s.create(ctx, bucket, nil); errors.Is(err, zk.ErrNoNode) {
			return 0, fmt.Errorf("%w: %w: the znode %s is missing", smr.ErrNotApplied, smr.ErrGone, path.Dir(bucket))
		} else if err != nil && !errors.Is(err, zk.ErrNodeExists) {
			return 0, notApplied(err)
		}
		results, err = zkSend(ctx, s, create)
	}
	switch {
	case err == nil:
		return uint64(results[1].Stat.Mzxid), nil
	case errors.Is(err, zk.ErrNodeExists):
		// An earlier attempt succeeded. The same session must read it, because another server may lag.
		stat, err := s.stat(ctx, at)
		if err != nil {
			return 0, fmt.Errorf("%s already exists, but its revision could not be read: %s", at, err.Error())
		}
		return uint64(stat.Mzxid), nil
	case errors.Is(err, zk.ErrConnectionClosed) && len(value)+2*len(at) > zkDefaultMaxRequest:
		return 0, fmt.Errorf("%w; the value may exceed the server's jute.maxbuffer, so try a smaller --size", err)
	}
	return 0, err
}

// Update implements [smr.Updater].
func (e *ensemble) Update(ctx context.Context, key string, value []byte) (uint64, error) {
	s, err := e.client.session(ctx)
	if err != nil {
		return 0, err
	}
	stat, err := zkSend(ctx, s, func(c *zk.Conn) (*zk.Stat, error) { return c.Set(znode(key), value, -1) })
	if err != nil {
		return 0, err
	}
	return uint64(stat.Mzxid), nil
}

// zkDefaultMaxRequest is the default of jute.maxbuffer, less the fixed part of a write request. A
// server closes the connection when it receives a larger request.
const zkDefaultMaxRequest = 1<<20 - 128

// Read implements [smr.Service].
func (e *ensemble) Read(ctx context.Context, key, consistency string) (smr.Item, error) {
	s, err := e.client.session(ctx)
	if err != nil {
		return smr.Item{}, err
	}
	if consistency == "sync" {
		if err := s.sync(ctx); err != nil {
			return smr.Item{}, err
		}
	}
	value, stat, err := s.get(ctx, znode(key))
	if errors.Is(err, zk.ErrNoNode) {
		return smr.Item{Key: key}, nil
	} else if err != nil {
		return smr.Item{}, err
	}
	return znodeItem(key, value, stat), nil
}

// znodeItem converts a znode. Create sets the data once, so the version is the number of writes.
func znodeItem(key string, value []byte, stat *zk.Stat) smr.Item {
	return smr.Item{Key: key, Value: value, Revision: uint64(stat.Mzxid), Writes: uint64(stat.Version)}
}
