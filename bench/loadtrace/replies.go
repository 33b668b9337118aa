package loadtrace

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/sheet"
)

// reply holds the fields of all supported kinds of JSON.
type reply struct {
	// Prometheus's /api/v1/query_range
	Error    string
	Warnings []string
	Data     struct {
		ResultType string
		Result     []struct {
			Metric map[string]string
			Values [][2]json.RawMessage // seconds since 1970, and the value
		}
	}

	// aws cloudwatch get-metric-statistics
	Label      string
	Datapoints []struct {
		Timestamp, Sum, Average json.RawMessage
		Unit                    string
	}

	// aws cloudwatch get-metric-data
	MetricDataResults []metricData
}

// replyKey matches the keys that show a file to be a reply, even if other text precedes it.
var replyKey = regexp.MustCompile(`"(resultType|Datapoints|MetricDataResults)"\s*:`)

// metricData is one page of one result of get-metric-data.
type metricData struct {
	ID, Label, StatusCode string
	Timestamps, Values    []json.RawMessage
}

// isJSON reports whether data is one JSON document, or begins like a reply. A reply that was cut must not pass for a log.
func isJSON(data []byte) bool {
	const bytesToTry = 4 << 10
	start := data[:min(len(data), bytesToTry)]
	return replyKey.Match(start) || (bytes.ContainsAny(start, "{[") && json.Valid(data))
}

// readerOfReply returns the [reader] of a reply.
func readerOfReply(data []byte) (reader, error) {
	c, err := parseReply(data)
	return func(chosen choice) (*recording, error) {
		if chosen.times != "" || chosen.match != "" {
			return nil, fileStart.Errorf("--rate-time and --rate-match apply to tables and logs, but this file is JSON; " +
				"remove the flag")
		}
		return c.read(chosen.column)
	}, err
}

// parseReply reads a reply of Prometheus or CloudWatch.
func parseReply(data []byte) (*contents, error) {
	var r reply
	position := cursor{rest: data, Cell: fileStart}
	err := json.Unmarshal(data, &r)
	if syntax, ok := errors.AsType[*json.SyntaxError](err); ok {
		position.advance(int(syntax.Offset) - 1)
		return nil, position.Errorf("the JSON is not valid: %v", err)
	}
	switch {
	case r.Error != "":
		return nil, fileStart.Errorf("the query failed: %.200q", r.Error)
	case err != nil || (r.Data.ResultType != "matrix" && r.Datapoints == nil && r.MetricDataResults == nil):
		return nil, fileStart.Errorf("this JSON is not the reply of Prometheus's /api/v1/query_range " +
			"or of aws cloudwatch get-metric-statistics or get-metric-data; use one of them, or export CSV, " +
			"or write one request on each line, as jq -c '.[]' does for an array")
	}
	c := &contents{separator: ',', unordered: r.Data.ResultType != "matrix"}
	for _, warning := range r.Warnings {
		c.warnings = append(c.warnings, fmt.Sprintf("data may be missing, because Prometheus warned: %.200q", warning))
	}
	for _, result := range r.Data.Result {
		s := series{metric: result.Metric["__name__"]}
		s.names = []string{s.metric}
		for _, name := range slices.Sorted(maps.Keys(result.Metric)) {
			s.label += " " + name + "=" + result.Metric[name]
		}
		for _, pair := range result.Values {
			position.addSample(&s, pair[0], pair[1])
		}
		s.isCounter = isPrometheusCounter(s.metric, s.values.cells)
		c.series = append(c.series, s)
	}
	if err := c.addMetricData(r.MetricDataResults, &position); err != nil {
		return nil, err
	}
	metric := series{label: r.Label}
	for _, point := range r.Datapoints {
		switch {
		case point.Sum != nil && (cmp.Or(point.Unit, "None") == "None" || point.Unit == "Count"):
			metric.values.heading.Text, metric.counts = "Sum", true
			position.addSample(&metric, point.Timestamp, point.Sum)
		case point.Average != nil && point.Unit == "Count/Second":
			metric.values.heading.Text = point.Unit
			position.addSample(&metric, point.Timestamp, point.Average)
		default:
			return nil, fileStart.Errorf("the data points are neither the Sum of a Count nor the Average of a Count/Second; " +
				"export a count of requests with --statistics Sum")
		}
	}
	c.series = slices.DeleteFunc(append(c.series, metric), func(s series) bool { return s.times.cells == nil })
	if len(c.series) == 0 {
		return nil, fileStart.Errorf("the reply has no values; check the metric and the time range of the query")
	}
	return c, nil
}

// addMetricData adds a series for each result. The reply does not name the statistic, so it must be the Sum of a count.
func (c *contents) addMetricData(all []metricData, position *cursor) error {
	for _, result := range lists.GroupBy(all, func(page metricData) string { return page.ID + " " + page.Label }) {
		last := result.Values[len(result.Values)-1]
		s := series{label: result.Key, metric: last.Label, counts: true, assumesSum: true}
		for _, page := range result.Values {
			if len(page.Timestamps) != len(page.Values) {
				return fileStart.Errorf("%.80q has %d times but %d values", s.label, len(page.Timestamps), len(page.Values))
			}
			for i, at := range page.Timestamps {
				position.addSample(&s, at, page.Values[i])
			}
		}
		if cmp.Or(last.StatusCode, "Complete") != "Complete" {
			c.warnings = append(c.warnings, fmt.Sprintf("data may be missing, because %.80q has the status %.40q", s.label, last.StatusCode))
		}
		c.series = append(c.series, s)
	}
	return nil
}

// cursor is a position in a file that only moves forward.
type cursor struct {
	sheet.Cell
	rest []byte
}

// advance moves c by n bytes, unless n is negative.
func (c *cursor) advance(n int) {
	for ; n > 0 && len(c.rest) > 0; n-- {
		c.Column++
		if c.rest[0] == '\n' {
			c.Line, c.Column = c.Line+1, 1
		}
		c.rest = c.rest[1:]
	}
}

// addSample moves c to the next sample, and appends that to s.
func (c *cursor) addSample(s *series, at, value json.RawMessage) {
	c.advance(bytes.Index(c.rest, at))
	c.Text = strings.Trim(string(at), `"`)
	if s.times.cells == nil && hasClock.MatchString(c.Text) {
		s.times.form = formStamp
	}
	s.times.cells = append(s.times.cells, c.Cell)
	c.Text = strings.Trim(string(value), `"`)
	s.values.cells = append(s.values.cells, c.Cell)
	c.advance(len(at))
}
