package loadtrace

import (
	"fmt"
	"strings"
	"testing"
)

// checkUnits checks the rate that each text gives the value 3600. The rate "" stands for a refusal.
func checkUnits(t *testing.T, format string, byRate map[string][]string) {
	for rate, texts := range byRate {
		for _, text := range texts {
			trace, err := readAll(fmt.Appendf(nil, format, text))
			if got := strings.TrimPrefix(trace.String(), "every 1s: 0 "); got != rate {
				t.Errorf("%q: got %q and the error %v, want %q", text, got, err, rate)
			}
		}
	}
}

func TestUnitsOfHeadings(t *testing.T) {
	checkUnits(t, "time;%s\n0;0\n1;3600", map[string][]string{
		"3600": {
			"Requests/s", "ops", "msgs/s", "keys/s", "QPS", "rps per node", "requests_per_second_api", "MESSAGES/S",
			"zookeeper-m1", "zookeeper-m", "keeper h", "prod/ms-orders", "prod/ms_orders", "eu/m5", "GET /api/m", "cluster M",
			"rpm-server", "read/write ops/s", "kops-cluster", "helper-min", "10.0.0.0/24", "sum(rate(requests_total[5m]))",
		},
		"60": {
			"requests per minute", "requestsPerMinute", "requests_per_minute_avg", "req / min", "Throughput (ops/m)", "rpm",
			"api_rpm", "requests\u00a0per\u00a0minute", "orders/min", "per minute", "requests per node per minute", "requests per 60 s", "requests (per min.)",
		},
		"12":      {"requests per 5 minutes", "req/5m", "requests_per_5min", "hits per 5-minute interval", "sum(increase(a[5m]))"},
		"1":       {"ops/h", "orders per hour"},
		"60000":   {"krpm", "K requests per minute"},
		"3.6e+06": {"kops/s", "Throughput (Kops/sec)", "K ops/s", "kQPS", "kops", "ops/ms"},
		"1e+06":   {"Mreq/h"},
		"": {
			"requests per fortnight", "requests per five minutes", "requests per 5", "req/0s", "orders/month", "ops/s/s",
			"MB/s", "Mbps", "avg_latency_ms", "bytes_per_second", "latency (ms)", "mops/s", "req/s x1000", "requests (thousands)", "req/s (k)",
			"1000 req/s", "kputs/s", "Gops/s", "rps (per minute)", "prod/ms", "prod-kops", "rate(a[1m]) * 60", "orders/1.5h",
		},
	})
}

func TestUnitsOfCells(t *testing.T) {
	checkUnits(t, "time;rate\n0;0\n1;3600 %s", map[string][]string{
		"3600":    {"/s", "p/s", "msg/s", "ops", "reqps"},
		"3.6":     {"mp/s", "mreq/s"},
		"60":      {"c/m", "rpm", "requests per minute"},
		"3.6e+06": {"K", "k/s", "kp/s", "K req/s", "K ops"},
		"":        {"m", "ms", "m/s", "kB/s", "req/x", "apples"},
	})
}
