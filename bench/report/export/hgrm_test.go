package export

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/support/lists"
)

// percentileRow is a row of a table in the hgrm format.
type percentileRow struct {
	milliseconds, share float64
	count               int
}

// readHgrm returns the rows of a table, and the lines that are neither rows, headings nor comments.
func readHgrm(text string) (rows []percentileRow, others []string) {
	for line := range strings.Lines(text) {
		var row percentileRow
		_, err := fmt.Sscan(line, &row.milliseconds, &row.share, &row.count)
		switch {
		case err == nil:
			rows = append(rows, row)
		case line != "\n" && line[0] != '#' && !strings.HasPrefix(line, " Value\t"):
			others = append(others, line)
		}
	}
	return rows, others
}

func TestHgrmPoolsRepeatedRuns(t *testing.T) {
	d := files()[Result]
	hlog, _ := write(t, "hlog", Options{}, d)
	run := d.Result.Runs[0]
	d.Result.Runs = append(d.Result.Runs[:1:1], run)
	d.Result.Runs[1].Seed++
	text, notes := write(t, "hgrm", Options{}, d)
	rows, others := readHgrm(text)
	if len(rows) == 0 || len(others)+len(notes) > 0 || strings.Count(text, "#[Mean") != 1 {
		t.Fatalf("want one table and no notes, got %q and:\n%s", notes, text)
	}
	response := &run.Latency.Response
	if last := rows[len(rows)-1]; last.share != 1 || uint64(last.count) != 2*response.Count {
		t.Errorf("the last row is %+v, want all %d responses", last, 2*response.Count)
	}
	median := lists.Find(rows, func(row percentileRow) bool { return row.share == 0.5 })
	_, logged := readHlog(t, hlog)
	if want := float64(logged[0].ValueAtPercentile(50)) / 1e6; median == nil || math.Abs(median.milliseconds-want) > 0.01*want {
		t.Errorf("the median is %+v, want %gms", median, want)
	}

	d.Result.Runs[1].Protocol = "mencius"
	if text, notes = write(t, "hgrm", Options{}, d); strings.Count(text, "#[Mean") != 2 || len(notes) != 1 {
		t.Errorf("want two tables and a note, got %q and:\n%s", notes, text)
	}
}
