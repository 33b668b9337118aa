package advise

import (
	"cmp"
	"fmt"
	"math"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/textfile"
	"github.com/consbench/consbench/bench/workload"
)

// fsyncs is the name of etcd's histogram of WAL fsync latency.
const fsyncs = "etcd_disk_wal_fsync_duration_seconds"

const maxPage = 16 << 20 // bytes

// DiskValue is the value of --disk: the latency of a durable write, or the name of a file with
// etcd's /metrics output.
type DiskValue struct {
	Disk *result.Disk
	text string
}

// Set implements [config.Value].
func (v *DiskValue) Set(s string) error {
	d, err := workload.ParseDuration(s)
	if err == nil {
		*v.Disk, v.text = result.Disk{P50: int64(d)}, s
		return nil
	}
	page, unread := textfile.Read(s, maxPage, "etcd's /metrics output")
	switch {
	case os.IsNotExist(unread):
		return fmt.Errorf("%w; it is also not the name of a file with etcd's /metrics output", err)
	case unread != nil:
		return fmt.Errorf("%s: %w", s, unread)
	}
	disk, err := ParseDisk(page)
	if err != nil {
		return fmt.Errorf("%s:%w", s, err)
	}
	*v.Disk, v.text = disk, s
	return nil
}

// String implements [config.Value].
func (v *DiskValue) String() string { return v.text }

// Type implements [config.Value].
func (*DiskValue) Type() string { return "time" }

var bucketLine = regexp.MustCompile(`^` + fsyncs + `_bucket\{(?:.*,)?\s*le="([^"]+)"[^}]*\}\s+(\S+)`)

// bucket counts the syncs that took no longer than le, in seconds.
type bucket struct{ le, count float64 }

// ParseDisk reads fsync latencies from the /metrics output of one or more etcd servers. Quantiles
// are interpolated linearly within a bucket. Errors start with a line number.
func ParseDisk(page []byte) (result.Disk, error) {
	var all []bucket
	n := 0
	for line := range strings.Lines(string(textfile.Decode(page))) {
		n++
		m := bucketLine.FindStringSubmatch(line)
		if m == nil {
			continue
		}
		le, err := strconv.ParseFloat(m[1], 64)
		count, err2 := strconv.ParseFloat(m[2], 64)
		if err != nil || err2 != nil || !(le > 0) || !(count >= 0) || math.IsInf(count, 0) {
			return result.Disk{}, fmt.Errorf("%d: %q is not a histogram bucket with a bound and a count, such as %s_bucket{le=\"0.002\"} 17", n, strings.TrimRight(line, "\r\n"), fsyncs)
		}
		if i := slices.IndexFunc(all, func(b bucket) bool { return b.le == le }); i >= 0 {
			all[i].count += count
		} else {
			all = append(all, bucket{le, count})
		}
	}
	slices.SortFunc(all, func(a, b bucket) int { return cmp.Compare(a.le, b.le) })
	if len(all) == 0 || all[len(all)-1].count == 0 {
		return result.Disk{}, fmt.Errorf("1: no fsync samples found: expected lines that start with %s_bucket, from an etcd that has handled writes", fsyncs)
	}
	return result.Disk{P50: quantile(all, .5), P99: quantile(all, .99), Longest: quantile(all, 1)}, nil
}

// quantile is in nanoseconds. In the last bucket, which has no upper bound, it is the lower one.
func quantile(all []bucket, q float64) int64 {
	rank := q * all[len(all)-1].count
	i := slices.IndexFunc(all, func(b bucket) bool { return b.count >= rank })
	below := bucket{}
	if i > 0 {
		below = all[i-1]
	}
	seconds := below.le
	if !math.IsInf(all[i].le, 1) {
		seconds += (all[i].le - below.le) * (rank - below.count) / (all[i].count - below.count)
	}
	return int64(math.Round(seconds * float64(time.Second)))
}
