package systems

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"io"
	"math"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/smr"
)

const (
	etcdDefaultQuota = 2 << 30

	// etcdKeyOverhead is an upper estimate of the bytes that a key and its metadata take.
	etcdKeyOverhead = 256

	// etcdMetricsAttempts limits how often a member's metrics are requested in vain.
	etcdMetricsAttempts = 3
)

// etcdQuota is what is known about the quota of a member.
type etcdQuota struct {
	bytes    int64 // 0 if unknown, and negative if the member has no quota
	attempts int   // requests for the metrics so far
}

// etcdPerWrite estimates how much a write and its later deletion add to the database. The pages of
// the B+ tree may be half empty, but a value wastes at most one page.
func etcdPerWrite(valueSize int) uint64 {
	const page = 4096
	record := valueSize + etcdKeyOverhead
	return uint64(record + min(record, page))
}

// Space implements [smr.Limited]. It also counts members that do not respond, because they store the
// same writes when they return.
//
// It sets no [smr.Memory]. In version 3.7, every server keeps the last 5,000 entries in memory
// (DefaultSnapshotCatchUpEntries), whether or not a member lags. The leader sends a member at most 512
// unacknowledged messages (maxInflightMsgs) of 1 MiB (maxSizePerMsg) from that log, and keeps a longer log only
// while it sends a snapshot (inflightSnapshots). Each of these entries already counts towards the
// quota, because overwriting a key adds a revision.
func (e *etcd) Space(ctx context.Context) (smr.Space, error) {
	members, err := e.survey(ctx, time.Second)
	if err != nil {
		return smr.Space{}, err
	}
	var largest, smallestQuota int64
	quotas := make([]int64, len(members))
	for i, m := range members {
		largest, quotas[i] = max(largest, m.status.GetDbSize()), e.quota(ctx, m)
		if quotas[i] != 0 && (smallestQuota <= 0 || quotas[i] > 0 && quotas[i] < smallestQuota) {
			smallestQuota = quotas[i]
		}
	}
	space := smr.Space{Used: uint64(largest), PerWrite: etcdPerWrite(e.config.ValueSize), PerProbe: etcdPerWrite(smr.MaxProbeSize), Setting: "--quota-backend-bytes"}
	if smallestQuota <= 0 { // without a quota, the limit is the size of the disk, which is unknown too
		smallestQuota = cmp.Or(int64(e.config.StorageLimit), etcdDefaultQuota)
		space.Assumed, space.Basis = true, "etcd's default, because the cluster reports none"
	}
	leastFree := int64(math.MaxInt64)
	for i, m := range members {
		used, quota := largest, quotas[i]
		if m.err == nil {
			used = m.status.DbSize
		}
		if quota == 0 || space.Assumed { // the members of a cluster normally have the same quota
			quota = smallestQuota
		}
		if quota > 0 && quota-used < leastFree {
			leastFree, space.Used, space.Quota = quota-used, uint64(used), uint64(quota)
		}
	}
	return space, nil
}

// quota returns a member's quota as in [etcdQuota]. Since version 3.6 it is part of the status. Older
// servers publish it only as a metric, which is requested only from the given endpoints.
func (e *etcd) quota(ctx context.Context, m etcdMember) int64 {
	e.mu.Lock()
	q := e.quotas[m.ID]
	e.mu.Unlock()
	switch {
	case m.status.GetDbSizeQuota() != 0:
		q.bytes = m.status.DbSizeQuota
	case q.bytes == 0 && q.attempts < etcdMetricsAttempts && m.err == nil && slices.Contains(e.conns, m.conn):
		q.attempts++
		q.bytes, _ = e.quotaMetric(ctx, m.conn.endpoint) // on failure, Space reports that the quota is assumed
	default:
		return q.bytes
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	e.quotas[m.ID] = q
	return q.bytes
}

// quotaMetric reads the quota from the metrics of an endpoint. It follows no redirect.
func (e *etcd) quotaMetric(ctx context.Context, endpoint string) (int64, error) {
	url := endpoint
	if !strings.Contains(endpoint, "://") {
		if url = "http://" + endpoint; e.usesTLS(endpoint) {
			url = "https://" + endpoint
		}
	}
	ctx, cancel := context.WithTimeout(ctx, etcdStatusLimit)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, strings.TrimSuffix(url, "/")+"/metrics", nil)
	if err != nil {
		return 0, err
	}
	transport := http.Transport{TLSClientConfig: e.dialing.TLS.Clone(), DisableKeepAlives: true}
	response, err := transport.RoundTrip(request)
	if err != nil {
		return 0, err
	}
	defer response.Body.Close()
	return parseEtcdQuota(io.LimitReader(response.Body, 16<<20))
}

// parseEtcdQuota finds the quota in metrics in the Prometheus text format.
func parseEtcdQuota(metrics io.Reader) (int64, error) {
	for lines := bufio.NewScanner(metrics); lines.Scan(); {
		if text, ok := strings.CutPrefix(lines.Text(), "etcd_server_quota_backend_bytes "); ok {
			if quota, err := strconv.ParseFloat(text, 64); err == nil && math.Abs(quota) < math.MaxInt64 {
				return int64(quota), nil
			}
		}
	}
	return 0, errors.New("the metrics do not include the quota")
}
