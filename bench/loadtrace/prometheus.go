package loadtrace

import (
	"bytes"
	"encoding/json"
	"errors"
	"math"
	"time"

	"github.com/consbench/consbench/bench/support/sheet"
)

// rangeReply is the reply of /api/v1/query_range.
type rangeReply struct {
	Error string
	Data  struct {
		ResultType string
		Result     []struct {
			Values []json.RawMessage // each is [seconds since 1970, "value"]
		}
	}
}

// parsePrometheus reads the reply of a range query with one series.
func parsePrometheus(data []byte) (*Trace, error) {
	var reply rangeReply
	position := cursor{rest: data, Cell: fileStart}
	err := json.Unmarshal(data, &reply)
	if syntax, ok := errors.AsType[*json.SyntaxError](err); ok {
		position.advance(int(syntax.Offset) - 1)
		return nil, position.Errorf("the JSON is not valid: %v", err)
	}
	series := reply.Data.Result
	switch {
	case reply.Error != "":
		return nil, fileStart.Errorf("the query failed: %.200q", reply.Error)
	case err != nil || reply.Data.ResultType != "matrix":
		return nil, fileStart.Errorf("this JSON is not the reply of a Prometheus range query; " +
			"use /api/v1/query_range, or export CSV")
	case len(series) > 1:
		return nil, fileStart.Errorf("the reply has %d series; query one, as in sum(rate(requests_total[1m]))", len(series))
	case len(series) == 0 || len(series[0].Values) == 0:
		return nil, fileStart.Errorf("the reply has no values; check the metric and the time range of the query")
	case len(series[0].Values) > MaxRows:
		return nil, fileStart.Errorf("%v", errTooManyRows)
	}
	samples := make([]sample, len(series[0].Values))
	for i, raw := range series[0].Values {
		position.advance(bytes.Index(position.rest, raw))
		if samples[i], err = parsePair(raw, position.Cell); err != nil {
			return nil, err
		}
		position.advance(len(raw))
	}
	return fromSamples(samples)
}

// parsePair reads one element of the values of a series.
func parsePair(raw json.RawMessage, cell sheet.Cell) (sample, error) {
	var pair []json.Number
	if json.Unmarshal(raw, &pair) == nil && len(pair) == 2 {
		cell.Text = pair[0].String()
		seconds, timeErr := pair[0].Float64()
		rate, rateErr := pair[1].Float64()
		if timeErr == nil && rateErr == nil && math.Abs(seconds) < latestUnix {
			return sample{at: time.UnixMilli(int64(math.Round(seconds * 1000))), rate: rate, cell: cell}, nil
		}
	}
	compact := bytes.Join(bytes.Fields(raw), nil)
	return sample{}, cell.Errorf("%.60s is not a Unix time in seconds with a rate; use 0 if there was no load", compact)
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
