package main

import (
	"context"
	"fmt"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
)

var etcdSystem = &system{
	name: "etcd", program: "etcd", scheme: "http://", read: "linearizable", keys: true,
	failover: 3 * time.Second, configure: configureEtcd, connect: observeEtcd,
}

func configureEtcd(d *deployment, n node) ([]string, error) {
	var peers []string
	for _, peer := range d.nodes {
		peers = append(peers, peer.name+"=http://"+peer.peer)
	}
	args := []string{
		"--name=" + n.name, "--data-dir=" + n.data(), "--log-level=warn", "--logger=zap",
		"--listen-client-urls=http://" + n.client, "--advertise-client-urls=http://" + n.client,
		"--listen-peer-urls=http://" + n.peer, "--initial-advertise-peer-urls=http://" + n.peer,
		"--initial-cluster=" + strings.Join(peers, ","),
		fmt.Sprint("--quota-backend-bytes=", d.quota),
	}
	if !d.defaultTimers {
		args = append(args, "--heartbeat-interval=50", "--election-timeout=500")
	}
	return args, nil
}

// etcdObserver has one client for each node.
type etcdObserver []*clientv3.Client

func observeEtcd(d *deployment) (observer, error) {
	const redial = 20 * time.Millisecond
	var o etcdObserver
	for _, endpoint := range d.endpoints() {
		client, err := clientv3.New(clientv3.Config{
			Endpoints: []string{endpoint}, Logger: zap.NewNop(),
			DialOptions: []grpc.DialOption{grpc.WithConnectParams(grpc.ConnectParams{
				Backoff: backoff.Config{BaseDelay: redial, Multiplier: 1, MaxDelay: redial}, MinConnectTimeout: time.Second,
			})},
		})
		if err != nil {
			o.close()
			return nil, err
		}
		o = append(o, client)
	}
	return o, nil
}

func (o etcdObserver) close() {
	for _, client := range o {
		_ = client.Close()
	}
}

// ready fails while the cluster has a NOSPACE alarm, because the write is then refused.
func (o etcdObserver) ready(ctx context.Context, node int) error { return o.write(ctx, node) }

func (o etcdObserver) write(ctx context.Context, node int) error {
	_, err := o[node].Put(ctx, "observer", "")
	return err
}

// count uses the servers' metrics. Every member applies every write, but only one serves a read.
func (o etcdObserver) count(context.Context) (func() (counts, error), error) {
	return since(func() (c counts, err error) {
		for _, client := range o {
			text, err := httpText(client.Endpoints()[0] + "/metrics")
			if err != nil {
				return c, err
			}
			c.writes = max(c.writes, sumMetric(text, "etcd_mvcc_put_total"))
			c.reads += sumMetric(text, "grpc_server_handled_total", `grpc_code="OK"`, `grpc_method="Range"`)
		}
		return c, nil
	})
}

func (o etcdObserver) keys(ctx context.Context) (keys []string, err error) {
	r, err := o[0].Get(ctx, "consbench/", clientv3.WithPrefix(), clientv3.WithKeysOnly())
	if err != nil {
		return nil, err
	}
	for _, kv := range r.Kvs {
		keys = append(keys, string(kv.Key))
	}
	return keys, nil
}

func (o etcdObserver) remove(ctx context.Context, key string) error {
	_, err := o[0].Delete(ctx, key)
	return err
}

func (o etcdObserver) change(ctx context.Context, key string) error {
	_, err := o[0].Put(ctx, key, "another value")
	return err
}

func (o etcdObserver) copies(ctx context.Context) (int, error) {
	r, err := o[0].MemberList(ctx)
	if err != nil {
		return 0, err
	}
	return len(r.Members), nil
}
