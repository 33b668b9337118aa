package systems

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
)

// etcdHashLimit is the size of the largest database that is hashed, because hashing delays the
// cluster's other clients.
const etcdHashLimit = 256 << 20

// Digests implements [smr.Auditor]. It returns one hash for each voting member that responds, in the
// order of Survey. Learners do not compute hashes. It reads no key, so it does not depend on the
// user's permissions for any prefix.
func (e *etcd) Digests(ctx context.Context) (digests []uint64, revision uint64, err error) {
	members, err := e.survey(ctx, etcdStatusLimit)
	if err != nil {
		return nil, 0, err
	}
	members = slices.DeleteFunc(members, func(m etcdMember) bool { return m.IsLearner })
	voters := len(members)
	members = slices.DeleteFunc(members, func(m etcdMember) bool { return m.err != nil })
	if len(members) < min(voters, 2) {
		return nil, 0, fmt.Errorf("only %d of the %d members responded", len(members), voters)
	}
	var request pb.HashKVRequest
	for _, m := range members {
		if size := m.status.DbSizeInUse; size > etcdHashLimit {
			return nil, 0, fmt.Errorf("%s holds %d MiB, and the limit for hashing is %d MiB", m.Name, size>>20, etcdHashLimit>>20)
		}
		if a, b := members[0].status.Version, m.status.Version; etcdRelease(a) != etcdRelease(b) {
			return nil, 0, fmt.Errorf("versions %s and %s may compute different hashes", a, b)
		}
		request.Revision = max(request.Revision, m.status.Header.GetRevision())
	}
	var compacted int64
	for i, m := range members {
		var r pb.HashKVResponse
		err := persist(ctx, func(ctx context.Context) error { // a member that lags does not have the revision yet
			return e.ask(ctx, m.conn, etcdHashKV, &request, &r)
		})
		switch {
		case errors.Is(err, rpctypes.ErrPermissionDenied):
			return nil, 0, errors.New("only a user with the root role may request their hashes")
		case err != nil:
			return nil, 0, fmt.Errorf("%s: %w", m.Name, err)
		case r.Header.GetMemberId() != m.ID:
			return nil, 0, fmt.Errorf("%s does not always lead to the same member", m.conn.endpoint)
		case i > 0 && r.CompactRevision != compacted:
			return nil, 0, errors.New("they were compacted at different revisions")
		}
		digests, compacted = append(digests, uint64(r.Hash)), r.CompactRevision
	}
	return digests, uint64(request.Revision), nil
}

// etcdRelease returns the major and minor part of a version.
func etcdRelease(version string) string {
	major, rest, _ := strings.Cut(version, ".")
	minor, _, _ := strings.Cut(rest, ".")
	return major + "." + minor
}
