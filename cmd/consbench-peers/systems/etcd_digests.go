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

// Digests implements [smr.Auditor]. A member is hashed once, however many endpoints lead to it. No key
// is read, so the result does not depend on the user's permissions for any prefix.
func (e *etcd) Digests(ctx context.Context) (digests []uint64, revision uint64, err error) {
	first, cancel := context.WithTimeout(ctx, etcdStatusLimit)
	defer cancel()
	reports := e.reports(first, e.conns)
	var request pb.HashKVRequest
	if request.Revision, err = etcdHashRevision(reports); err != nil {
		return nil, 0, err
	}
	hashes := map[uint64]*pb.HashKVResponse{} // by member ID
	for _, r := range reports {
		id := r.status.Header.GetMemberId()
		if hashes[id] == nil {
			hashes[id] = new(pb.HashKVResponse)
			err = persist(ctx, func(ctx context.Context) error { // a member that lags does not have the revision yet
				return e.ask(ctx, r.conn, etcdHashKV, &request, hashes[id])
			})
		}
		switch {
		case errors.Is(err, rpctypes.ErrPermissionDenied):
			return nil, 0, errors.New("only a user with the root role may request their hashes")
		case err != nil:
			return nil, 0, fmt.Errorf("%s: %w", r.conn.endpoint, err)
		case hashes[id].Header.GetMemberId() != id:
			return nil, 0, fmt.Errorf("%s does not always lead to the same member", r.conn.endpoint)
		case hashes[id].CompactRevision != hashes[reports[0].status.Header.GetMemberId()].CompactRevision:
			return nil, 0, errors.New("they were compacted at different revisions")
		}
		digests = append(digests, uint64(hashes[id].Hash))
	}
	return digests, uint64(request.Revision), nil
}

// etcdHashRevision returns the latest revision in the reports, or the reason why the members that
// sent them cannot be compared.
func etcdHashRevision(reports []etcdReport) (revision int64, err error) {
	for _, r := range reports {
		switch s := r.status; {
		case r.err != nil:
			return 0, fmt.Errorf("%s: %w", r.conn.endpoint, r.err)
		case s.IsLearner:
			return 0, fmt.Errorf("%s is a learner, which does not compute hashes", r.conn.endpoint)
		case s.DbSizeInUse > etcdHashLimit:
			return 0, fmt.Errorf("%s holds %d MiB, and the limit for hashing is %d MiB", r.conn.endpoint, s.DbSizeInUse>>20, etcdHashLimit>>20)
		case etcdRelease(s.Version) != etcdRelease(reports[0].status.Version):
			return 0, fmt.Errorf("versions %s and %s may compute different hashes", reports[0].status.Version, s.Version)
		}
		revision = max(revision, r.status.Header.GetRevision())
	}
	if !slices.ContainsFunc(reports, func(r etcdReport) bool { return !r.from(reports[0].status.Header.GetMemberId()) }) {
		return 0, errors.New("the endpoints lead to only one member")
	}
	return revision, nil
}

// etcdRelease returns the major and minor part of a version.
func etcdRelease(version string) string {
	major, rest, _ := strings.Cut(version, ".")
	minor, _, _ := strings.Cut(rest, ".")
	return major + "." + minor
}
