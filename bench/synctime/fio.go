package synctime

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

const fioVersionKey = `"fio version"`

// shortestRealSync is the lowest median of syncs that reach a device. fio reports less for a file system in
// memory, and for an asynchronous engine that only queues the sync.
const shortestRealSync = 5 * time.Microsecond

var (
	errNoSyncs = errors.New("this output of fio has no sync percentiles, and write latencies cannot replace them; " +
		"run fio 3.5 or later with --ioengine=sync --fdatasync=1")
	errSeveralJobs = errors.New("has several fio jobs or runs, whose percentiles cannot be pooled; " +
		"keep one, or run fio with --group_reporting")
)

// fioJob is the part of a job in fio's JSON output that describes its syncs and how they were measured.
type fioJob struct {
	Depths map[string]float64 `json:"iodepth_level"` // the percentage of the requests at each queue depth
	Write  struct {
		Count   uint64 `json:"total_ios"`
		Latency struct {
			Mean float64 `json:"mean"`
		} `json:"lat_ns"`
	} `json:"write"`
	Sync struct {
		Latency struct {
			Count      uint64             `json:"N"`
			Min        float64            `json:"min"`
			Max        float64            `json:"max"`
			Percentile map[string]float64 `json:"percentile"`
		} `json:"lat_ns"`
	} `json:"sync"`
}

// mostlyQueued reports whether the percentage of the requests at queue depth 1 shows that requests overlapped.
func mostlyQueued(percentAlone float64) bool { return percentAlone < 50 }

func (j *fioJob) source() source {
	alone, knowsDepth := j.Depths["1"]
	return source{
		syncs:     cmp.Or(j.Sync.Latency.Count, j.Write.Count), // there is at most one sync per write
		writes:    j.Write.Count,
		meanWrite: nanoseconds(j.Write.Latency.Mean),
		queued:    knowsDepth && mostlyQueued(alone),
	}
}

// jsonStart skips the messages that precede JSON.
var jsonStart = regexp.MustCompile(`\{\s*"`)

func parseFioJSON(text string) (*Distribution, error) {
	if strings.Count(text, fioVersionKey) > 1 {
		return nil, errSeveralJobs
	}
	if at := jsonStart.FindStringIndex(text); at != nil {
		text = text[at[0]:]
	}
	var output struct {
		Jobs       []fioJob `json:"jobs"`
		RemoteJobs []fioJob `json:"client_stats"`
	}
	if err := json.NewDecoder(strings.NewReader(text)).Decode(&output); err != nil {
		return nil, fmt.Errorf("fio's JSON is incomplete or was edited (%w); save it with fio's --output", err)
	}
	jobs := slices.Concat(output.Jobs, output.RemoteJobs)
	jobs = slices.DeleteFunc(jobs, func(j fioJob) bool { return j.Sync.Latency.Max == 0 })
	switch {
	case len(jobs) == 0:
		return nil, errNoSyncs
	case len(jobs) > 1:
		return nil, errSeveralJobs
	}
	syncs := jobs[0].Sync.Latency
	var points []point
	for name, latency := range syncs.Percentile {
		percent, err := strconv.ParseFloat(name, 64)
		if err != nil {
			return nil, fmt.Errorf("the sync percentile %.40q is not a number", name)
		}
		if percent != 0 { // a zero marks an unused place in fio's list
			points = append(points, point{percent, nanoseconds(latency)})
		}
	}
	slices.SortFunc(points, func(a, b point) int { return cmp.Compare(a.percent, b.percent) })
	return fromFio(points, nanoseconds(syncs.Min), nanoseconds(syncs.Max), jobs[0].source())
}

var (
	fioHeading    = regexp.MustCompile(`sync\s+percentiles\s+\(([num]sec)\)`)
	fioExtremes   = regexp.MustCompile(`sync\s+\(([num]sec)\):\s*min=\s*(\d+\.?\d*)([kM]?),\s*max=\s*(\d+\.?\d*)([kM]?),`)
	fioPercentile = regexp.MustCompile(`(\d+\.\d+)th=\[\s*(\d+)\s*\]`)

	fioIssued     = regexp.MustCompile(`issued\s+rwts:\s*total=\d+,(\d+),\d+,(\d+)`)
	fioMeanWrite  = regexp.MustCompile(`(?s)write:\s*IOPS=.*?\slat\s+\(([num]sec)\):\s*min=[^,]*,[^,]*,\s*avg=\s*(\d+\.?\d*)([kM]?)`)
	fioDepthOne   = regexp.MustCompile(`IO\s+depths\s*:\s*1=(\d+\.?\d*)%`)
	fioQueueDepth = regexp.MustCompile(`ioengine=\w*(?:aio|uring)\w*,\s*iodepth=(\d+)`) // other engines ignore it

	// fioFactors has the nanoseconds of each unit, and the values of the suffixes with which fio shortens a number.
	fioFactors = map[string]float64{"nsec": 1, "usec": 1e3, "msec": 1e6, "": 1, "k": 1e3, "M": 1e6}
)

func parseFioText(text string) (*Distribution, error) {
	headings := fioHeading.FindAllStringSubmatchIndex(text, 2)
	switch {
	case len(headings) == 0:
		return nil, errNoSyncs
	case len(headings) > 1:
		return nil, errSeveralJobs
	}
	at := headings[0]
	unit := text[at[2]:at[3]]
	table, _, _ := strings.Cut(text[at[1]:], "percentiles (") // a later table has the latencies of reads or writes
	var points []point
	for _, m := range fioPercentile.FindAllStringSubmatch(table, -1) {
		percent, _ := strconv.ParseFloat(m[1], 64) // the pattern admits only numbers
		points = append(points, point{percent, fioLatency(m[2], "", unit)})
	}
	if len(points) != strings.Count(table, "th=[") {
		return nil, errorAt(text, at[0], "one of the sync percentiles does not have the form 99.00th=[ 2376]")
	}
	var shortest, longest time.Duration
	if m := fioExtremes.FindStringSubmatch(text[:at[0]]); m != nil {
		shortest, longest = fioLatency(m[2], m[3], m[1]), fioLatency(m[4], m[5], m[1])
	}
	return fromFio(points, shortest, longest, sourceOfFioText(text))
}

// sourceOfFioText reads how the syncs were measured. An excerpt may lack any of the lines that tell it.
func sourceOfFioText(text string) (s source) {
	if m := fioIssued.FindStringSubmatch(text); m != nil {
		s.writes, _ = strconv.ParseUint(m[1], 10, 32) // the patterns admit only numbers
		syncs, _ := strconv.ParseUint(m[2], 10, 32)
		s.syncs = cmp.Or(syncs, s.writes) // fio does not count fdatasync here
	}
	if m := fioMeanWrite.FindStringSubmatch(text); m != nil {
		s.meanWrite = fioLatency(m[2], m[3], m[1])
	}
	if m := fioDepthOne.FindStringSubmatch(text); m != nil {
		alone, _ := strconv.ParseFloat(m[1], 64)
		s.queued = mostlyQueued(alone)
	} else if m := fioQueueDepth.FindStringSubmatch(text); m != nil {
		s.queued = m[1] != "1"
	}
	return s
}

func fioLatency(number, suffix, unit string) time.Duration {
	value, _ := strconv.ParseFloat(number, 64) // the patterns admit only numbers
	return nanoseconds(value * fioFactors[suffix] * fioFactors[unit])
}

// fromFio combines fio's percentiles with its minimum and maximum, which are 0 if they are not known.
func fromFio(points []point, shortest, longest time.Duration, from source) (*Distribution, error) {
	if len(points) == 0 {
		return nil, errNoSyncs
	}
	for _, needed := range []float64{50, 90, 99} {
		if !slices.ContainsFunc(points, func(p point) bool { return p.percent == needed }) {
			return nil, fmt.Errorf("the sync percentiles lack the %gth; "+
				"include the whole table, from a run of fio without --percentile_list", needed)
		}
	}
	if longest > 0 { // fio rounds its percentiles, so they can lie slightly beyond the extremes.
		first := point{0, min(shortest, points[0].latency)}
		last := point{100, max(longest, points[len(points)-1].latency)}
		points = slices.Concat([]point{first}, points, []point{last})
	}
	d, err := fromPoints(points)
	if err != nil {
		return nil, err
	}
	if median := d.Percentile(50); median < shortestRealSync {
		return nil, fmt.Errorf("the median sync took %dns, so fio did not wait for a disk; "+
			"run it with --ioengine=sync, without --direct, and with a --directory on the disk", median)
	}
	d.source = from
	return d, nil
}
