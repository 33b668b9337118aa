package live

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/raft"
)

// buffer is a file in memory.
type buffer struct{ bytes.Buffer }

func (*buffer) Close() error { return nil }

// followed is a result with what was published while it was measured.
type followed struct {
	*result.File
	lines   []secondLine // An event leaves most fields empty.
	metrics *Metrics
}

func settings(duration time.Duration, faults string) bench.Config {
	cfg := bench.Defaults()
	cfg.Protocols, cfg.Rate, cfg.Duration = []string{"raft"}, 200, duration
	if faults != "" {
		cfg.Faults = []string{faults}
	}
	return cfg
}

func follow(ctx context.Context, t *testing.T, cfg bench.Config, others ...bench.Follower) followed {
	t.Helper()
	var file buffer
	lines := WriteLines(func() (io.WriteCloser, error) { return &file, nil })
	f := followed{metrics: NewMetrics()}
	options := bench.Options{Follower: append(All{lines, f.metrics}, others...)}
	var err error
	if f.File, err = options.Run(ctx, cfg, []smr.Protocol{raft.Protocol}, nil); errors.Is(err, bench.ErrInterrupted) {
		err = nil
	}
	if err := errors.Join(err, lines.Close()); err != nil {
		t.Fatal(err)
	}
	for text := range strings.Lines(file.String()) {
		var line secondLine
		if err := json.Unmarshal([]byte(text), &line); err != nil || !strings.HasPrefix(text, LineStart) {
			t.Fatalf("%v: %s", err, text)
		}
		f.lines = append(f.lines, line)
	}
	return f
}

// ofKind returns some lines of a run, which counts from 1.
func (f followed) ofKind(run int, kind string) []secondLine {
	return lists.Filter(f.lines, func(l secondLine) bool { return l.Run == run && l.Kind == kind })
}

// scrape returns the samples of the page for Prometheus.
func (f followed) scrape(t *testing.T) map[string]float64 {
	t.Helper()
	reply := httptest.NewRecorder()
	f.metrics.ServeHTTP(reply, httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/metrics", http.NoBody))
	samples := map[string]float64{}
	for page := bufio.NewScanner(reply.Body); page.Scan(); {
		if name, text, _ := strings.Cut(page.Text(), " "); name != "#" {
			value, err := strconv.ParseFloat(text, 64)
			if err != nil {
				t.Fatal(err)
			}
			samples[strings.TrimPrefix(name, "consbench_")] = value
		}
	}
	return samples
}

// checkSums compares the lines with the series of each run, and the page with the lines.
func (f followed) checkSums(t *testing.T) {
	t.Helper()
	var acknowledged, outages float64
	for i := range f.Runs {
		run, seconds := &f.Runs[i], f.ofKind(i+1, "second")
		if length := lists.SumOf(seconds, func(l secondLine) int64 { return l.Length }); length != run.Measured {
			t.Fatalf("the lines cover %d ns of %d", length, run.Measured)
		}
		for _, l := range seconds {
			intervals := lists.Filter(run.Series, func(s result.Interval) bool { return s.T >= l.T && s.T < l.T+l.Length })
			if want := lists.SumOf(intervals, func(s result.Interval) uint64 { return s.Acknowledged }); l.Acknowledged != want {
				t.Errorf("the second at %v has %d commands, and the series has %d", time.Duration(l.T), l.Acknowledged, want)
			}
			if want := result.FormatTime(run.TimeOfDay(l.T)); l.Time != want {
				t.Errorf("the second at %v has the time %q, want %q", time.Duration(l.T), l.Time, want)
			}
			acknowledged += float64(l.Acknowledged)
		}
		outages += float64(seconds[len(seconds)-1].Outages)
	}
	page := f.scrape(t)
	if acknowledged == 0 || page["acknowledged_total"] != acknowledged || page["response_seconds_count"] != acknowledged ||
		page["outage_seconds_total"] != time.Duration(outages).Seconds() || page["runs_total"] != float64(len(f.Runs)) {
		t.Errorf("the lines have %v commands and %v of outages, and the page has %v", acknowledged, time.Duration(outages), page)
	}
}

func TestLinesFollowAnOutage(t *testing.T) {
	cfg := settings(5500*time.Millisecond, "crash all at 1.5s for 2s; transfer to follower at 4.5s")
	cfg.Repeat = 2
	f := follow(t.Context(), t, cfg)
	f.checkSums(t)
	events := lists.Filter(f.lines, func(l secondLine) bool { return l.Run == 2 && l.Kind != "second" })
	want := []string{"start", "fault", "fault-end", "outage", "operation", "operation-end", "end"}
	if got := lists.Map(events, func(l secondLine) string { return l.Kind }); !slices.Equal(got, want) {
		t.Fatalf("the events are %q, want %q", got, want)
	}
	outage, seconds := f.ofKind(2, "outage")[0], f.ofKind(2, "second")
	if unavailable := f.Runs[1].Unavailable; outage.Length != unavailable || seconds[5].Outages != unavailable {
		t.Errorf("the outage is %+v, the last second is %+v, and the result has %d ns", outage, seconds[5], unavailable)
	}
	waited := int64(3*time.Second) - (outage.T - outage.Length)
	if dead := seconds[2]; dead.Gap != waited || dead.Outages != waited || dead.Leader != nil || dead.Longest != nil {
		t.Errorf("the third second is %+v, want a gap of %d ns", dead, waited)
	}
	if first := seconds[0]; first.Outages != 0 || first.Leader == nil || first.P50 == nil || first.P99 != nil || first.Time != "" {
		t.Errorf("the first second is %+v", first)
	}
}

func TestRepeatedOutagesAllCount(t *testing.T) {
	cfg := settings(5*time.Second, "")
	cfg.Faults = []string{"pause all every 1s for 300ms"}
	f := follow(t.Context(), t, cfg)
	if got, want := f.scrape(t)["outages_total"], len(f.Runs[0].Faults); got != float64(want) {
		t.Errorf("the page has %v outages of %d", got, want)
	}
}

func TestDistantClusterHasNoOutages(t *testing.T) {
	cfg := settings(5*time.Second, "")
	cfg.Rate, cfg.Delay = 3, 40*time.Millisecond
	if page := follow(t.Context(), t, cfg).scrape(t); page["outage_seconds_total"] != 0 {
		t.Errorf("the page has %v", page)
	}
}

func TestFollowerChangesNoFigure(t *testing.T) {
	cfg := settings(3*time.Second, "crash leader at 1s for 1s")
	alone, err := bench.Run(t.Context(), cfg, []smr.Protocol{raft.Protocol}, nil)
	if err != nil {
		t.Fatal(err)
	}
	figures := func(r *result.Run) string {
		text, err := json.Marshal([]any{r.Series, r.Latency, r.Commands, r.Gaps})
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	if got, want := figures(&follow(t.Context(), t, cfg).Runs[0]), figures(&alone.Runs[0]); got != want {
		t.Errorf("got %s\nwant %s", got, want)
	}
}

// interrupter ends a run at its first fault.
type interrupter context.CancelFunc

func (interrupter) Second(bench.Second) {}

func (cancel interrupter) Event(e bench.Event) {
	if e.Kind == bench.FaultStarts {
		cancel()
	}
}

func TestInterruptedRunAddsUp(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	f := follow(ctx, t, settings(time.Minute, "crash follower at 1.25s"), interrupter(cancel))
	f.checkSums(t)
	if !f.Interrupted || len(f.ofKind(1, "end")) != 1 {
		t.Errorf("the lines are %+v", f.lines)
	}
}

func TestSlowReaderDelaysNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		reader, writer := io.Pipe()
		lines := WriteLines(func() (io.WriteCloser, error) { return writer, nil })
		began := time.Now()
		for range 5 {
			lines.Event(bench.Event{Kind: bench.OtherEvent})
		}
		if waited := time.Since(began); waited != 0 {
			t.Errorf("the run waited for %v", waited)
		}
		go func() {
			for range 3 {
				time.Sleep(patience * 3 / 4)
				_, _ = reader.Read(make([]byte, 1024))
			}
		}()
		if err := lines.Close(); err == nil || len(lines.unwritten()) != 2 {
			t.Errorf("%d lines are missing, and the error is %v", len(lines.unwritten()), err)
		}
		_ = reader.Close()
	})
}
