package export

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/workload"
)

// interval is a line of a histogram log.
type interval struct {
	about string
	bound string // says how many values are lower bounds; empty if none is
	hist  *hdrhistogram.Histogram
}

// writeHlog writes HdrHistogram's log format 1.3 with V2 histograms in nanoseconds:
// a line per run and kind of latency, tagged by [histogramTag]. Runs of a file
// follow each other from the time that it was started, and a period has its own start
// and length. The column of the maximum is in milliseconds, as the log's readers expect.
func writeHlog(o *output, docs []Document, _ Options) error {
	var all []interval
	for i := range docs {
		some, err := intervals(o, &docs[i], distributions)
		if err != nil {
			return fmt.Errorf("%s: %w", docs[i].Name, err)
		}
		all = append(all, some...)
	}
	slices.SortStableFunc(all, func(a, b interval) int { return cmp.Compare(a.hist.StartTimeMs(), b.hist.StartTimeMs()) })

	log := hdrhistogram.NewHistogramLogWriter(o)
	var start int64
	if len(all) > 0 {
		start = all[0].hist.StartTimeMs()
	}
	err := errors.Join(log.OutputComment("[Logged with consbench; latencies in nanoseconds]"),
		log.OutputLogFormatVersion(), log.OutputStartTime(start), log.OutputLegend())
	about := ""
	for _, i := range all {
		if i.about != about {
			about = i.about
			err = cmp.Or(err, log.OutputComment(" "+about))
		}
		if i.bound != "" {
			err = cmp.Or(err, log.OutputComment(" "+i.bound))
		}
		err = cmp.Or(err, log.OutputIntervalHistogram(i.hist))
	}
	return err
}

// distribution is one kind of latency, of a run or of one of its regions or periods.
type distribution struct {
	kind    string // such as response or response@eu-west-1
	path    string // in the JSON of the run
	latency *result.Latency
	period  *result.Period // nil if it covers the whole measured period
}

// span returns the start and the end of the time that l covers, relative to the start of the measured period.
func (l distribution) span(r *result.Run) (from, until int64) {
	if l.period == nil {
		return 0, r.Measured
	}
	from = max(l.period.From, 0)
	return from, max(l.period.Until, from)
}

// distributions returns the latencies of r, followed by those of each region and named period. Some may be nil.
func distributions(r *result.Run) (all []distribution) {
	add := func(path, region string, period *result.Period, l result.Latencies) {
		kinds := []string{"response", "service", "commit", "execution", "read", "write"}
		for i, latency := range []*result.Latency{&l.Response, &l.Service, &l.Commit, l.Execution, l.Read, l.Write} {
			all = append(all, distribution{measure.InRegion(kinds[i], result.NameWord(region)), path + "." + kinds[i], latency, period})
		}
	}
	add("latency_ns", "", nil, r.Latency)
	for _, name := range slices.Sorted(maps.Keys(r.Histograms)) {
		all = append(all, distribution{name, "histograms_ns." + name, r.Histograms[name], nil})
	}
	for i, g := range r.Regions {
		if g.Name != "" {
			add(fmt.Sprintf("regions[%d]", i), g.Name, nil, result.Latencies{Response: g.Response, Service: g.Service, Read: g.Read, Write: g.Write})
		}
	}
	addPeriods := func(key string, periods []result.Period) {
		for i := range periods {
			for _, name := range periods[i].Names {
				add(fmt.Sprintf("%s[%d]", key, i), name, &periods[i], periods[i].Latencies())
			}
		}
	}
	addPeriods("combined_periods", r.CombinedPeriods)
	addPeriods("periods", r.Periods)
	return all
}

// intervals decodes the selected histograms of each run of a file.
func intervals(o *output, d *Document, selected func(*result.Run) []distribution) ([]interval, error) {
	started, err := time.Parse(time.RFC3339, d.Result.Started)
	if err != nil {
		return nil, err
	}
	var out []interval
	at := started.UnixMilli()
	for i := range d.Result.Runs {
		r := &d.Result.Runs[i]
		start := at
		at += max(r.Wall, r.Measured) / 1e6 // simulated time usually exceeds wall-clock time
		if !o.comparable(d.Name, r) {
			continue
		}
		for _, l := range selected(r) {
			if l.latency == nil || l.latency.Count == 0 {
				continue
			}
			h, err := hdrhistogram.Decode([]byte(l.latency.HDR))
			if err != nil {
				return nil, fmt.Errorf("runs[%d].%s.hdr: not an encoded histogram: %w", i, l.path, err)
			}
			if n := h.TotalCount(); n < 0 || uint64(n) != l.latency.Count {
				return nil, fmt.Errorf("runs[%d].%s.hdr: the histogram has %d values, but count is %d", i, l.path, n, l.latency.Count)
			}
			h.SetTag(histogramTag(d.Result.ConfigName(r), l.kind))
			from, until := l.span(r)
			h.SetStartTimeMs(start + from/1e6)
			h.SetEndTimeMs(start + until/1e6)
			about := comment(d.Name + ": " + identity(r))
			if n := l.latency.Overflow; n > 0 {
				o.note("%s: %s: %s %s latencies exceeded the range of the histogram and are counted in its last bucket",
					d.Name, identity(r), workload.Count(n), l.kind)
			}
			bound := ""
			if n := max(l.latency.Unanswered, l.latency.RankedLast); n > 0 {
				bound = fmt.Sprintf("%s %s latencies are lower bounds, because the commands were never answered", workload.Count(n), l.kind)
				if n > l.latency.Unanswered {
					bound += " or waited in an unfinished outage"
				}
				o.note("%s: %s: %s", d.Name, identity(r), bound)
			}
			out = append(out, interval{about, bound, h})
		}
	}
	return out, nil
}
