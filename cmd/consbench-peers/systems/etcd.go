// Package systems has the drivers for external etcd, NATS JetStream and ZooKeeper clusters. Each
// driver implements [smr.Service] on top of the system's usual Go client library.
package systems

import (
	"context"
	"errors"
	"fmt"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/consbench/consbench/bench/smr"
)

// Etcd is the driver for an external etcd cluster.
var Etcd = smr.Protocol{
	Name: "etcd-server",
	Doc:  "an external etcd cluster; use --system etcd --endpoints ... or --start etcd:3",
	Service: &smr.ServiceType{
		Connect: connectEtcd, Server: etcdServer, PreVote: true,
		ElectionTimeouts: func(t smr.Time) (shortest, longest smr.Time) { return t, 2 * t },
		Reads:            []smr.Consistency{{Name: "linearizable", Linearizable: true}, {Name: "serializable"}},
		// Any member serves a linearizable read after a ReadIndex round of the leader.
		ReadModes: map[smr.ReadMode]string{smr.ReadIndex: "linearizable", smr.ReadFollower: "linearizable", smr.ReadStale: "serializable"},
	},
	Transfers: true,
	Setup:     []string{"each new key is created in a transaction, using the v3 client"},
}

var _ interface {
	smr.Register
	smr.Scanner
	smr.Surveyor
	smr.Limited
	smr.Auditor
	smr.LeaderMover
} = (*etcd)(nil)

// Create implements [smr.Service].
func (e *etcd) Create(ctx context.Context, key string, value []byte) (uint64, error) {
	r, err := e.putIf(ctx, etcdMissing(key), value)
	switch {
	case err != nil:
		return 0, err
	case r.Succeeded:
		return uint64(r.Header.Revision), nil
	}
	if kv := etcdExisting(r); kv != nil {
		return uint64(kv.ModRevision), nil
	}
	return 0, fmt.Errorf("the server reported that %s exists, but did not return it", key)
}

// Swap implements [smr.Register].
func (e *etcd) Swap(ctx context.Context, key string, expected, value []byte) (before []byte, err error) {
	condition := etcdMissing(key)
	if expected != nil {
		condition.Target, condition.TargetUnion = pb.Compare_VALUE, &pb.Compare_Value{Value: expected}
	}
	r, err := e.putIf(ctx, condition, value)
	switch {
	case err != nil:
		return nil, err
	case r.Succeeded:
		return expected, nil
	}
	if kv := etcdExisting(r); kv != nil {
		return kv.Value, nil
	}
	return nil, nil
}

// etcdMissing returns the condition that a key does not exist.
func etcdMissing(key string) *pb.Compare {
	return &pb.Compare{Key: []byte(key), Result: pb.Compare_EQUAL, Target: pb.Compare_CREATE, TargetUnion: &pb.Compare_CreateRevision{}}
}

// putIf runs a transaction that writes the key of the condition if the condition holds, and
// otherwise reads it.
func (e *etcd) putIf(ctx context.Context, condition *pb.Compare, value []byte) (*pb.TxnResponse, error) {
	r := new(pb.TxnResponse)
	return r, e.request(ctx, etcdTxn, &pb.TxnRequest{
		Compare: []*pb.Compare{condition},
		Success: []*pb.RequestOp{{Request: &pb.RequestOp_RequestPut{RequestPut: &pb.PutRequest{Key: condition.Key, Value: value}}}},
		Failure: []*pb.RequestOp{{Request: &pb.RequestOp_RequestRange{RequestRange: &pb.RangeRequest{Key: condition.Key}}}},
	}, r)
}

// etcdExisting returns the key that putIf read, or nil if it does not exist.
func etcdExisting(r *pb.TxnResponse) *mvccpb.KeyValue {
	for _, response := range r.Responses {
		if kvs := response.GetResponseRange().GetKvs(); len(kvs) > 0 {
			return kvs[0]
		}
	}
	return nil
}

// Write implements [smr.Register].
func (e *etcd) Write(ctx context.Context, key string, value []byte) (before []byte, err error) {
	var r pb.PutResponse
	if err := e.request(ctx, etcdPut, &pb.PutRequest{Key: []byte(key), Value: value, PrevKv: true}, &r); err != nil || r.PrevKv == nil {
		return nil, err
	}
	return r.PrevKv.Value, nil
}

// Read implements [smr.Service].
func (e *etcd) Read(ctx context.Context, key, consistency string) (smr.Item, error) {
	var r pb.RangeResponse
	err := e.request(ctx, etcdRange, &pb.RangeRequest{Key: []byte(key), Serializable: consistency == "serializable"}, &r)
	if err != nil || len(r.Kvs) == 0 {
		return smr.Item{Key: key}, err
	}
	return etcdItem(r.Kvs[0]), nil
}

func etcdItem(kv *mvccpb.KeyValue) smr.Item {
	return smr.Item{Key: string(kv.Key), Value: kv.Value, Revision: uint64(kv.ModRevision), Writes: uint64(kv.Version)}
}

// Limits of one page. A server builds each response in memory, and other clients wait while it
// deletes a range.
const (
	etcdPageKeys  = 10_000
	etcdPageBytes = 4 << 20
)

// etcdPageLimit returns how many keys with values of the given size fit into a page.
func etcdPageLimit(valueSize int) int64 {
	return int64(min(max(etcdPageBytes/(valueSize+etcdKeyOverhead), 1), etcdPageKeys))
}

// pages calls visit for each page of the keys with a prefix. It reads all pages at the revision of
// the first. If the cluster compacts that revision in the meantime, it continues at the current one,
// which also includes every write that was acknowledged before the call.
func (e *etcd) pages(ctx context.Context, prefix string, values bool, visit func([]*mvccpb.KeyValue) error) error {
	largest := e.config.ValueSize // a server loads the values even if it returns only the keys
	next := pb.RangeRequest{Key: []byte(prefix), RangeEnd: []byte(clientv3.GetPrefixRangeEnd(prefix)), KeysOnly: !values, Limit: etcdPageLimit(largest)}
	if values {
		next.Limit = min(next.Limit, 16) // the first page shows how large the values really are
	}
	for {
		var r pb.RangeResponse
		err := persist(ctx, func(ctx context.Context) error {
			err := e.request(ctx, etcdRange, &next, &r)
			if errors.Is(err, rpctypes.ErrCompacted) {
				next.Revision = 0
			}
			return err
		})
		if err != nil || len(r.Kvs) == 0 {
			return err
		}
		if err := visit(r.Kvs); err != nil || !r.More {
			return err
		}
		for _, kv := range r.Kvs {
			largest = max(largest, len(kv.Value))
		}
		next.Key, next.Limit = etcdKeyAfter(r.Kvs), etcdPageLimit(largest)
		if next.Revision == 0 {
			next.Revision = r.Header.Revision
		}
	}
}

// etcdKeyAfter returns the smallest key that follows a page.
func etcdKeyAfter(page []*mvccpb.KeyValue) []byte {
	return []byte(string(page[len(page)-1].Key) + "\x00")
}

// List implements [smr.Service].
func (e *etcd) List(ctx context.Context, prefix string, visit func(smr.Item)) error {
	return e.items(ctx, prefix, false, visit)
}

// Scan implements [smr.Scanner].
func (e *etcd) Scan(ctx context.Context, prefix string, visit func(smr.Item)) error {
	return e.items(ctx, prefix, true, visit)
}

func (e *etcd) items(ctx context.Context, prefix string, values bool, visit func(smr.Item)) error {
	return e.pages(ctx, prefix, values, func(page []*mvccpb.KeyValue) error {
		for _, kv := range page {
			visit(etcdItem(kv))
		}
		return nil
	})
}

// Remove implements [smr.Service]. It deletes one page at a time.
func (e *etcd) Remove(ctx context.Context, prefix string) error {
	return e.pages(ctx, prefix, false, func(page []*mvccpb.KeyValue) error {
		return persist(ctx, func(ctx context.Context) error {
			return e.request(ctx, etcdDeleteRange, &pb.DeleteRangeRequest{Key: page[0].Key, RangeEnd: etcdKeyAfter(page)}, new(pb.DeleteRangeResponse))
		})
	})
}
