package synctime

import (
	"encoding/json"
	"fmt"
	"strings"
)

const prometheusResultKey = `"resultType"`

// prometheusSeries is an element of a reply of Prometheus's query API. A sample is a timestamp and a string.
type prometheusSeries struct {
	Labels  map[string]string `json:"metric"`
	Sample  [2]any            `json:"value"`  // of an instant query
	Samples [][2]any          `json:"values"` // of a range query, oldest first
}

// latest returns the most recent value of the series, or "" if it has none.
func (s *prometheusSeries) latest() string {
	sample := s.Sample
	if n := len(s.Samples); n > 0 {
		sample = s.Samples[n-1]
	}
	value, _ := sample[1].(string)
	return value
}

// parsePrometheus reads etcd's histograms from a reply of Prometheus's query API, and pools them.
func parsePrometheus(text string) (*Distribution, error) {
	start := 0
	if at := jsonStart.FindStringIndex(text); at != nil {
		start = at[0]
	}
	var reply struct {
		Warnings []string `json:"warnings"`
		Data     struct {
			Result []prometheusSeries `json:"result"`
		} `json:"data"`
	}
	if err := json.NewDecoder(strings.NewReader(text[start:])).Decode(&reply); err != nil {
		return nil, fmt.Errorf("cannot read this reply of Prometheus (%w); save the whole reply to the query %s", err, etcdBucket)
	}
	buckets := histogramSum{}
	computed := false
	for _, series := range reply.Data.Result {
		name := series.Labels["__name__"] // functions and aggregations remove it
		bound, isBucket := series.Labels["le"]
		ofSyncs := name == etcdBucket || name == etcd2Bucket || name == ""
		if !isBucket || !ofSyncs {
			continue
		}
		computed = computed || name == ""
		if !buckets.add(bound, series.latest(), start) {
			return nil, fmt.Errorf("le=%.40q with the value %.40q is not a histogram bucket with a bound and a count", bound, series.latest())
		}
	}
	if len(buckets) == 0 {
		return nil, fmt.Errorf("this reply of Prometheus has no buckets of etcd's sync latency; query %s", etcdBucket)
	}
	d, err := fromBuckets(buckets, text)
	if err != nil {
		return nil, err
	}
	d.source.warnings = reply.Warnings
	if computed {
		d.source.syncs = 0 // The values may be rates.
	}
	return d, nil
}
