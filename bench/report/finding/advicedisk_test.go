package finding

import (
	"testing"
	"time"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/synctime"
)

func TestEtcdDisk(t *testing.T) {
	for text, want := range map[string]EtcdDisk{
		"1ms-5ms":               {},
		"1ms-50ms":              {Slow: true},
		"p0=1ms p99=2ms":        {Outlasting: .01, AtMost: true},
		"p0=1ms p50=1s p100=3s": {Outlasting: .25, Slow: true},
	} {
		syncs, err := synctime.Parse(text)
		if err != nil {
			t.Fatal(err)
		}
		want.Timeout = 2 * time.Second
		a := &result.Advice{
			Protocol: "raft", Timers: []result.AdvisedTimers{{ElectionMin: int64(want.Timeout)}},
			Disk: result.Disk{P99: int64(syncs.Percentile(99)), Distribution: syncs},
		}
		if got := etcdDisk(a); *got != want {
			t.Errorf("%s: %+v, want %+v", text, *got, want)
		}
	}
}
