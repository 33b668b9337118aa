package synctime

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// etcdBucket is the name of the buckets of etcd's histogram of WAL fsync latency.
const etcdBucket = "etcd_disk_wal_fsync_duration_seconds_bucket"

// etcd2Bucket is the name that etcd 2 used for them.
const etcd2Bucket = "etcd_wal_fsync_durations_seconds_bucket"

// maxCount keeps the sums of the counts finite.
const maxCount = 1e18

var (
	bucketSample = regexp.MustCompile(`(?:` + etcdBucket + `|` + etcd2Bucket + `)\s*\{([^}\n]*)\}?\s*(\S*)`)
	boundLabel   = regexp.MustCompile(`(?:^|,)\s*le\s*=\s*"([^"]*)"`)
)

// bucket counts the syncs that took no longer than its bound.
type bucket struct {
	count   float64
	servers int // how many samples were added up
	offset  int // of the last of them in the text
}

// histogramSum holds the sum of the buckets of all servers, by their bounds in seconds.
type histogramSum map[float64]bucket

// add adds a bucket of one server, and reports whether its bound and its count are valid.
func (h histogramSum) add(boundText, countText string, offset int) (valid bool) {
	bound, _ := strconv.ParseFloat(boundText, 64) // invalid text gives 0
	count, err := strconv.ParseFloat(countText, 64)
	valid = err == nil && bound > 0 && count >= 0 && count < maxCount
	if valid {
		sum := h[bound]
		h[bound] = bucket{count: sum.count + count, servers: sum.servers + 1, offset: offset}
	}
	return valid
}

// parseEtcd reads the histograms of one or more etcd servers in Prometheus's text format, and pools them.
func parseEtcd(text string) (*Distribution, error) {
	buckets, err := readBuckets(text)
	if err != nil {
		return nil, err
	}
	return fromBuckets(buckets, text)
}

// fromBuckets checks a histogram that was read from text, and returns its distribution.
func fromBuckets(buckets histogramSum, text string) (*Distribution, error) {
	all, complete := buckets[math.Inf(1)]
	if !complete || len(buckets) < 2 {
		return nil, fmt.Errorf(`the histogram is incomplete: include every line from %s{le="0.001"} to le="+Inf"`, etcdBucket)
	}
	if all.count == 0 {
		return nil, errors.New("no fsync samples found: save the metrics of an etcd that has handled writes")
	}
	points := []point{{}}
	below := 0.0
	for _, bound := range slices.Sorted(maps.Keys(buckets)) {
		b := buckets[bound]
		if nearlyEqual(b.count, all.count) {
			b.count = all.count
		} else if nearlyEqual(b.count, below) {
			b.count = below
		}
		latency := nanoseconds(bound * float64(time.Second))
		switch {
		case b.servers != all.servers:
			return nil, errorAt(text, b.offset, `the servers cannot be pooled, because %d of them have le="%g" `+
				`and %d have le="+Inf"; include every bucket of each server`, b.servers, bound, all.servers)
		case b.count < below:
			return nil, errorAt(text, b.offset, `the count of le="%g" is lower than that of the bucket before it, `+
				"but the counts must be cumulative", bound)
		case b.count == 0:
			points[0].latency = latency
		case below < all.count && !math.IsInf(bound, 1):
			points = append(points, point{percentage(b.count, all.count), latency})
		}
		below = b.count
	}
	d, err := fromPoints(points)
	if err != nil {
		return nil, err
	}
	d.source.syncs = uint64(math.Ceil(min(all.count, maxCount)))
	return d, nil
}

// roundingError is the relative difference between two buckets that Prometheus's histogram_quantile ignores. Sums of
// rates have such errors.
const roundingError = 1e-12

func nearlyEqual(a, b float64) bool { return math.Abs(a-b) < roundingError*(a+b) }

// readBuckets reads Prometheus's text format. A sample may follow a prefix, as in the output of grep.
func readBuckets(text string) (histogramSum, error) {
	buckets := histogramSum{}
	for _, at := range bucketSample.FindAllStringSubmatchIndex(text, -1) {
		if isComment := strings.HasSuffix(strings.TrimRight(text[:at[0]], " \t"), "#"); isComment {
			continue
		}
		sample, labels, value := text[at[0]:at[1]], text[at[2]:at[3]], text[at[4]:at[5]]
		label := boundLabel.FindStringSubmatch(labels)
		if label == nil || !buckets.add(label[1], value, at[0]) {
			return nil, errorAt(text, at[0], `%.200q is not a histogram bucket with a bound and a count, `+
				`such as %s{le="0.002"} 17`, sample, etcdBucket)
		}
	}
	return buckets, nil
}

// percentage returns part as a percentage of whole, with enough decimals to resolve a hundredth of a sync.
func percentage(part, whole float64) float64 {
	scale := 1e6
	for scale < min(whole, 1e12) {
		scale *= 10
	}
	return math.Round(part/whole*100*scale) / scale
}
