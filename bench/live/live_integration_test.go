//go:build long

package live

import (
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/support/nightly"
)

func TestIntegrationLinesHaveTheTimeOfDay(t *testing.T) {
	cfg := settings(1200*time.Millisecond, "")
	cfg.Network, cfg.Warmup = bench.NetworkInproc, 100*time.Millisecond
	before := time.Now().Truncate(time.Millisecond)
	f := follow(t.Context(), t, cfg)
	f.checkSums(t)
	run := &f.Runs[0]
	if run.TimeOfDay(0).Before(before.Add(cfg.Warmup)) || run.TimeOfDay(run.Measured).After(time.Now()) {
		t.Errorf("the command ran from %v until %v, but its measured period began at %s", before, time.Now(), run.MeasuredFrom)
	}
}

func listen(t *testing.T) net.Listener {
	t.Helper()
	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	return listener
}

// startPrometheus starts a server that scrapes target twice a second, and returns its address.
func startPrometheus(t *testing.T, target string) string {
	t.Helper()
	program, err := exec.LookPath("prometheus")
	if err != nil && os.Getenv("CI") != "" {
		t.Fatal(err)
	} else if err != nil {
		t.Skip(err)
	}
	dir, free := t.TempDir(), listen(t)
	_ = free.Close()
	const text = "scrape_configs: [{job_name: run, scrape_interval: 500ms, static_configs: [{targets: [%q]}]}]"
	file := filepath.Join(dir, "prometheus.yml")
	if err := os.WriteFile(file, fmt.Appendf(nil, text, target), 0o600); err != nil {
		t.Fatal(err)
	}
	server := exec.CommandContext(t.Context(), program,
		"--config.file", file, "--storage.tsdb.path", dir, "--web.listen-address", free.Addr().String())
	if err := server.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = server.Wait() })
	return free.Addr().String()
}

// stored returns the values that Prometheus has scraped for a metric, or nil if it does not answer yet.
func stored(t *testing.T, address, metric string) (values []float64) {
	t.Helper()
	url := "http://" + address + "/api/v1/query?query=consbench_" + metric + "%5B5m%5D"
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, url, http.NoBody)
	if err != nil {
		t.Fatal(err)
	}
	reply, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil
	}
	defer reply.Body.Close()
	var body struct {
		Data struct {
			Result []struct {
				Values [][2]any `json:"values"`
			} `json:"result"`
		} `json:"data"`
	}
	if json.NewDecoder(reply.Body).Decode(&body) != nil || len(body.Data.Result) == 0 {
		return nil
	}
	for _, pair := range body.Data.Result[0].Values {
		value, err := strconv.ParseFloat(fmt.Sprint(pair[1]), 64)
		if err != nil {
			t.Fatal(err)
		}
		values = append(values, value)
	}
	return values
}

func TestIntegrationPrometheusAgreesWithTheLines(t *testing.T) {
	nightly.Only(t)
	metrics, listener := NewMetrics(), listen(t)
	defer metrics.Serve(listener)()
	address := startPrometheus(t, listener.Addr().String())
	awaitScrape := func(metric string, value float64) {
		for limit := time.Now().Add(time.Minute); !slices.Contains(stored(t, address, metric), value); {
			if time.Now().After(limit) {
				t.Fatalf("Prometheus never had %v for %s", value, metric)
			}
			time.Sleep(100 * time.Millisecond)
		}
	}
	awaitScrape("runs_total", 0)
	cfg := settings(6*time.Second, "crash leader at 2s for 1s")
	cfg.Network = bench.NetworkTCP
	f := follow(t.Context(), t, cfg, metrics)
	f.checkSums(t)
	awaitScrape("measured_seconds_total", 6)

	// A scrape finds the sum of all lines up to some second, and the last one finds that of all.
	sums := map[string][]float64{"acknowledged_total": {0}, "outage_seconds_total": {0}}
	var acknowledged float64
	for _, l := range f.ofKind(1, "second") {
		acknowledged += float64(l.Acknowledged)
		sums["acknowledged_total"] = append(sums["acknowledged_total"], acknowledged)
		sums["outage_seconds_total"] = append(sums["outage_seconds_total"], time.Duration(l.Outages).Seconds())
	}
	sums["response_seconds_count"] = sums["acknowledged_total"]
	for metric, want := range sums {
		got := stored(t, address, metric)
		isForeign := func(value float64) bool { return !slices.Contains(want, value) }
		if last := want[len(want)-1]; last == 0 || !slices.Contains(got, last) || slices.ContainsFunc(got, isForeign) {
			t.Errorf("Prometheus has %v for %s, and the lines have %v", got, metric, want)
		}
	}
	awaitScrape("faults_total", 1)
	awaitScrape("outages_total", float64(len(f.ofKind(1, "outage"))))
}
