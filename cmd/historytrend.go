//go:build !js

package cmd

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/report/content/historyreport"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/store"
	"github.com/consbench/consbench/bench/result/trend"
	"github.com/consbench/consbench/bench/result/values"
)

// trend follows metrics over the results of the store.
func (h *history) trend(in *invocation) error {
	var metrics []measure.Metric
	var errs []error
	for _, a := range in.args {
		m, err := measure.Find(a)
		switch {
		case err != nil:
			errs = append(errs, fmt.Errorf("history trend: %w", err))
		case slices.Contains(metrics, m):
			errs = append(errs, fmt.Errorf("history trend: %s is given twice", a))
		default:
			metrics = append(metrics, m)
		}
	}
	if len(errs) > 0 {
		return errors.Join(errs...)
	}
	asked := len(metrics) > 0
	if !asked {
		metrics = slices.DeleteFunc(slices.Clone(measure.Metrics()), func(m measure.Metric) bool { return !measure.IsKey(m.Name) })
	}
	s, all, err := h.entries()
	if err != nil {
		return err
	}
	results, leftOut := h.results(s, h.matching(all), asked)
	chosen, err := h.selectResults(results)
	if err != nil {
		return err
	}
	series := trend.Follow(chosen.Results, metrics, chosen.Place)
	switch {
	case h.out.format == "json":
		err = result.Write(h.stdout, trendFile(series, &chosen))
	case len(series) > 0:
		if err := h.out.print(h.stdout, nil, historyreport.Trends(series)); err != nil {
			return err
		}
	case len(chosen.Results) < len(results):
		say(h.stderr, fmt.Sprintf("there is no trend to show: no correct run of %s in %s has these metrics", chosen.Branch, s.Dir()))
	default:
		say(h.stderr, fmt.Sprintf("there is no trend to show: no correct run in %s has these metrics; add a result with consbench run --store %s", s.Dir(), config.Quote(s.Dir())))
	}
	if err != nil {
		return wrote(err)
	}
	if leftOut != "" {
		say(h.stderr, "runs left out: "+leftOut)
	}
	if len(results) > 0 {
		for _, note := range selectionNotes(&chosen) {
			say(h.stderr, note)
		}
	}
	return nil
}

// results returns the correct runs of entries and a summary of the runs that were left out.
func (h *history) results(s *store.Store, entries []store.Entry, asked bool) ([]trend.Result, string) {
	var out []trend.Result
	bad := map[string]int{}
	seen := map[string]bool{} // a copy is no second result
	for i := range entries {
		e := &entries[i]
		if e.Kind != store.Run || seen[e.ID] {
			continue
		}
		seen[e.ID] = true
		file := new(result.File)
		if err := s.Load(e, file); err != nil {
			say(h.stderr, "skipped "+err.Error())
			continue
		}
		about := settingsOf(e, "seed")
		for j := range file.Runs {
			r := &file.Runs[j]
			if h.protocol != "" && r.Protocol != h.protocol || h.network != "" && r.Network != h.network {
				continue
			}
			if r.Outcome() != result.OutcomeCorrect {
				bad[r.OutcomeWord()]++
				continue
			}
			r.Series = nil // It is large, and no metric reads it.
			if !asked {    // Only a percentile such as p95 needs the histogram.
				r.Latency.Response.HDR = ""
			}
			virtual := r.Network == bench.NetworkSim
			out = append(out, trend.Result{
				ID: e.Short(), Revision: e.Revision, Modified: e.Modified, Started: e.Started,
				Run: r.Name(), Seed: r.Seed, Fingerprint: r.Fingerprint, Virtual: virtual, Settings: about,
				Machine: store.Machine(&e.Environment), Arch: e.Environment.Arch,
				Definitions: e.Environment.Definitions,
				Redefined:   func(metric string) bool { return values.Redefined(r, e.Environment.Definitions, metric) },
				Value: func(metric string) (values.Figure, bool) {
					if m, err := measure.Find(metric); virtual && !asked && (err != nil || !m.Exact) {
						return values.Figure{}, false // CPU and allocations of the simulator
					}
					return values.Of(r, metric)
				},
			})
		}
	}
	var parts []string
	for _, v := range []string{"INCORRECT", "UNDECIDED", "UNCHECKED", "FAILED", "UNHEALTHY", "ABORTED", "INTERRUPTED"} {
		if bad[v] > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", bad[v], v))
		}
	}
	return out, strings.Join(parts, ", ")
}

// trendFile returns the JSON form of a trend.
func trendFile(all []trend.Series, chosen *trend.Selection) any {
	type point struct {
		ID       string    `json:"id"`
		Revision string    `json:"revision,omitempty"`
		Modified bool      `json:"modified,omitempty"`
		Started  time.Time `json:"started"`
		Value    float64   `json:"value"`
		AtLeast  bool      `json:"at_least,omitempty"` // the value is only a lower bound
	}
	type series struct {
		Metric string `json:"metric"`
		Unit   string `json:"unit"`
		trend.Series
		Points  []point        `json:"points"`
		Changes []trend.Change `json:"changes"`
	}
	file := struct {
		Schema  string        `json:"schema"`
		Branch  string        `json:"branch,omitempty"` // absent if all results are included
		LeftOut trend.LeftOut `json:"left_out"`
		Series  []series      `json:"series"`
	}{Schema: "consbench.trend/v1", Branch: chosen.Branch, LeftOut: chosen.LeftOut, Series: []series{}}
	for _, s := range all {
		out := series{Metric: s.Metric.Name, Unit: s.Metric.Unit, Series: s, Changes: append([]trend.Change{}, s.Changes...)}
		for _, p := range s.Points {
			out.Points = append(out.Points, point{p.Result.ID, p.Result.Revision, p.Result.Modified, p.Result.Started, p.Value, p.AtLeast})
		}
		file.Series = append(file.Series, out)
	}
	return file
}
