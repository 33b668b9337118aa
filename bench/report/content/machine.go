package content

import (
	"cmp"
	"os"

	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// Copying is one measurement of the copy-only upper bound. Place names the network and storage, and
// PerSecond is in commands. A latency of 0 means that there were too few samples.
type Copying struct {
	Place     string
	PerSecond float64
	P50, P99  smr.Time
}

// Machine returns the report of "consbench machine". dir is the directory in which syncs were
// measured; "" means the temporary directory.
func Machine(e *result.Environment, dir string, copies []Copying) *doc.Document {
	t := &doc.Table{Title: "Floors", Columns: []doc.Column{{}, {Name: "time"}, {Name: "lower bound for", Words: true}}}
	for _, f := range []struct {
		name  string
		takes *int64
		means string
	}{
		{"clock resolution", e.Floors.Clock, "any measurable duration"},
		{"wake-up", e.Floors.Wake, "a message to a sleeping goroutine"},
		{"loopback round trip", e.Floors.Loopback, "a request and its response over TCP"},
		{result.SyncCall(e.OS), e.Floors.Fdatasync, "a commit with its log in " + cmp.Or(dir, os.TempDir())},
	} {
		takes := doc.Words("unknown")
		if f.takes != nil {
			takes = doc.Words(doc.Duration(*f.takes))
		}
		t.Rows = append(t.Rows, []doc.Cell{doc.Words(f.name), takes, doc.Words(f.means)})
	}
	facts := *e
	facts.Floors = result.Floors{}
	s := doc.Section{}
	s.Add(wording.Machine(&facts), t, copyingTable(copies))
	return &doc.Document{Kind: "Machine", Sections: []doc.Section{s}}
}

func copyingTable(copies []Copying) *doc.Table {
	t := &doc.Table{Title: "Copying", Columns: []doc.Column{{}, {Name: "commands/s"}, {Name: "p50"}, {Name: "p99"}}}
	for _, c := range copies {
		row := []doc.Cell{doc.Words(c.Place), doc.Words(doc.Number(doc.FourDigits(c.PerSecond)))}
		for _, q := range []smr.Time{c.P50, c.P99} {
			cell := doc.Cell{} // too few samples
			if q > 0 {
				cell = doc.Words(doc.Duration(q))
			}
			row = append(row, cell)
		}
		t.Rows = append(t.Rows, row)
	}
	return t
}
