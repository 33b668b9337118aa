//go:build unix

package program_test

import (
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/support/child"
)

// wrkFigures matches the median latency and the rate in the output of wrk --latency.
var wrkFigures = regexp.MustCompile(`(?s)50%\s+(\S+).*Requests/sec:\s+(\S+)`)

// BenchmarkClientBesideWrk reads one key from one trivial server, in turn with consbench and with wrk. It reports
// the medians of its iterations.
func BenchmarkClientBesideWrk(b *testing.B) {
	const duration = "3s"
	server := describe(b, "async alone", "status:", "#", "{peer.advertised}", "a,b")
	for _, connections := range []int{1, 64} {
		b.Run(fmt.Sprint("connections=", connections), func(b *testing.B) {
			figures := map[string][]float64{}
			add := func(unit string, value float64) { figures[unit] = append(figures[unit], value) }
			for b.Loop() {
				r, err := run(server, "nodes=1", "keys=1", "read-ratio=99.9%", "duration="+duration, fmt.Sprint("clients=", connections))
				if err != nil || !r.Verdict.Correct {
					b.Fatal(r, err)
				}
				rate, latency := runWrk(b, connections, duration)
				own := time.Duration(*r.Latency.Response.P50)
				add("requests/s", r.Throughput)
				add("wrk-requests/s", rate)
				add("ratio", r.Throughput/rate)
				add("p50-us", own.Seconds()*1e6)
				add("wrk-p50-us", latency.Seconds()*1e6)
			}
			for unit, values := range figures {
				slices.Sort(values)
				b.ReportMetric(values[len(values)/2], unit)
			}
		})
	}
}

// runWrk starts [serveHTTP], and returns the rate and the median latency that wrk measures.
func runWrk(b *testing.B, connections int, duration string) (rate float64, latency time.Duration) {
	ports, err := cluster.ReserveAddresses(1)
	if err != nil {
		b.Fatal(err)
	}
	defer ports.Release()
	url := "http://" + ports.Addresses[0] + "/1"
	server := exec.Command(os.Args[0], "http", "n2", ports.Addresses[0], "a,b", "async")
	exited, err := child.Start(server)
	if err != nil {
		b.Fatal(err)
	}
	defer func() {
		_ = child.KillGroup(server.Process)
		<-exited
	}()
	awaitWrite(b, url)
	out, err := child.Output(exec.Command("wrk", "--latency", "-t1", fmt.Sprint("-c", connections), "-d"+duration, url))
	match := wrkFigures.FindSubmatch(out)
	if match == nil {
		b.Fatalf("wrk gave no figures: %v\n%s", err, out)
	}
	latency, _ = time.ParseDuration(string(match[1]))
	rate, _ = strconv.ParseFloat(string(match[2]), 64)
	return rate, latency
}

// awaitWrite gives a key a value as soon as its server listens.
func awaitWrite(b *testing.B, url string) {
	for deadline := time.Now().Add(time.Minute); time.Now().Before(deadline); time.Sleep(10 * time.Millisecond) {
		request, _ := http.NewRequest(http.MethodPut, url, strings.NewReader("12345678"))
		request.Close = true
		if reply, err := http.DefaultClient.Do(request); err == nil {
			reply.Body.Close()
			return
		}
	}
	b.Fatal("the server does not listen")
}
