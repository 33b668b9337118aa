//go:build long

package sweep_test

import (
	"math"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/cost"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/support/nightly"
)

// TestLongSustainableRate checks the search against closed forms. A link of B bytes per second carries
// B/(size+overhead) commands per second, and a leader that spends t on a command handles 1/t.
func TestLongSustainableRate(t *testing.T) {
	nightly.Only(t)
	const (
		overhead = 24  // bytes of headers per command in the large batches of a saturated link
		single   = 104 // bytes of headers in a message with one command
	)
	link := func(bits float64, size int, more func(*bench.Config)) func(*bench.Config) {
		return func(c *bench.Config) {
			c.Bandwidth, c.Size = int64(bits/8), size
			if more != nil {
				more(c)
			}
		}
	}
	carries := func(bits float64, size int) float64 { return bits / 8 / float64(size+overhead) }
	// Poisson arrivals at a link form an M/D/1 queue. With a service time S and a utilization u, the
	// mean wait is S u/(2(1-u)). The rest of the response time is S and one round trip.
	service := 1 / carries(10e6, 4096+single-overhead)
	wait := .012 - service - .002
	for _, c := range []struct {
		name, rates, objective string
		change                 func(*bench.Config)
		want                   float64
	}{
		{"link", "100..5k", "p50<=1s", link(10e6, 4096, nil), carries(10e6, 4096)},
		{"short runs", "100..5k", "p99<=1h", link(10e6, 4096, func(c *bench.Config) { c.Duration, c.Seed = 200*time.Millisecond, 7 }), carries(10e6, 4096)},
		{"small commands", "500..50k", "max<=1h", link(2e6, 64, nil), carries(2e6, 64)},
		{"large commands", "100..1k", "p50<=1h", link(1e9, 512<<10, nil), carries(1e9, 512<<10)},
		// This run ends before the queue on the link is long enough for commands to form batches.
		{"a count as the objective", "300..9k", "late<=100000", link(20e6, 1024, func(c *bench.Config) { c.Duration = time.Second }), carries(20e6, 1024+single-overhead)},
		{"constant arrivals", "100..5k", "p50<=1s", link(10e6, 4096, func(c *bench.Config) { c.Arrival, c.Duration = "constant", time.Second }), carries(10e6, 4096)},
		{"a fault", "100..5k", "p50<=1s", link(10e6, 4096, func(c *bench.Config) { c.Faults = []string{"crash leader at 1s for 1s"} }), carries(10e6, 4096)},
		{"long round trips", "1k..50k", "p50<=1h", link(100e6, 1024, func(c *bench.Config) {
			c.Delay, c.Jitter, c.Duration = 200*time.Millisecond, 20*time.Millisecond, 300*time.Millisecond
			c.ElectionMin, c.ElectionMax = 2*time.Second, 4*time.Second
		}), carries(100e6, 1024)},
		{"CPU", "500..50k", "p90<=1h", func(c *bench.Config) {
			c.Cost, c.CostModel, c.Duration = "model.json", &cost.Model{Propose: 200e3}, time.Second
		}, 1e9 / 200e3},
		{"network interface", "100..5k", "p50<=1h", func(c *bench.Config) { // shared by two followers and the responses
			c.Cost, c.CostModel, c.Size = "model.json", &cost.Model{Bandwidth: 100e6 / 8}, 4096
		}, 100e6 / 8 / (2*(4096+overhead) + command.AnswerSize)},
		{"queueing", "50..5k", "response.mean<=12ms", link(10e6, 4096, nil), 2 * wait / (service + 2*wait) / service},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			curve := &run(t, rateSearch(t, c.rates, c.objective, c.change)).Curves[0]
			if curve.Found.Value == "" {
				t.Fatalf("found nothing: %s", curve.Points[0].Why)
			}
			got := number(t, curve, curve.Found.Value)
			t.Logf("found %g/s, closed form %.1f/s", got, c.want)
			if math.Abs(got/c.want-1) > .03 {
				t.Errorf("found %g/s, want %.1f/s within 3%%", got, c.want)
			}
		})
	}
}

// A low rate with too few samples for a percentile must not end the search.
func TestLongTooFewSamples(t *testing.T) {
	nightly.Only(t)
	for name, change := range map[string]func(*bench.Config){
		"lengthened":      func(*bench.Config) {},
		"constant":        func(c *bench.Config) { c.Arrival = "constant" },
		"searched upward": func(c *bench.Config) { c.Faults = []string{"pause follower at 1s for 10ms"} },
	} {
		s := run(t, rateSearch(t, "100..800", "p99<=5ms", func(c *bench.Config) { c.Cost = "example"; change(c) }))
		c := &s.Curves[0]
		lengthened := strings.Contains(strings.Join(s.Notes, " "), "lengthened")
		if want := name != "searched upward"; c.Found.Value != "800/s" || *c.Points[0].Met != want || lengthened != want {
			t.Errorf("%s: found %+v; lowest rate: %q; notes %q", name, c.Found, c.Points[0].Why, s.Notes)
		}
	}
}
