package content

import (
	"fmt"
	"math"

	"github.com/consbench/consbench/bench/cost"
	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
)

// costTerms names the terms of a cost model, in the order of cost.Model.Times.
var costTerms = [cost.Terms]string{
	"non-idle event-loop iteration", "message received", "  per byte", "message sent", "  per byte",
	"command received from a client", "  per byte", "entry applied", "command applied", "  per byte",
	"command handled by its client",
}

// Calibration returns the report of a cost model and its accuracy. rerun is the command that repeats
// the calibration.
func Calibration(f *cost.File, e *result.Environment, rerun []string) *doc.Document {
	s := doc.Section{Title: fmt.Sprintf("cost model of %s over %s, fitted to %s", f.Protocol, f.Network, doc.Plural(len(f.Fitted), "run"))}
	t := &doc.Table{Title: "Processor time", Columns: []doc.Column{{}, {Name: "time"}, {Name: "±"}}}
	var errors [cost.Terms]float64
	if f.Errors != nil {
		errors = f.Errors.Times()
	}
	for i, each := range f.Model.Times() {
		row := []doc.Cell{doc.Words(costTerms[i]), doc.Words(doc.Duration(each)), {}}
		if errors[i] > 0 {
			row[2] = doc.Words(doc.Duration(errors[i]))
		}
		t.Rows = append(t.Rows, row)
	}
	s.Add(doc.Text(f.About), t,
		doc.Note("± is one standard error. It is large if the runs cannot separate two terms, in which case only their sum is reliable. Negative estimates are set to 0."))
	s.Add(predictions("Fitted", f.Fitted)...)
	s.Add(predictions("Not fitted", f.Held)...)
	s.Add(wording.Environment(e, rerun))
	return &doc.Document{Kind: "Cost model", Title: f.Protocol, Sections: []doc.Section{s}}
}

// predictions compares measured and predicted throughput. The typical error is the geometric mean of
// the factors by which the model is too high or too low.
func predictions(title string, runs []cost.Comparison) []doc.Block {
	t := &doc.Table{Title: title, Columns: []doc.Column{{}, {Name: "commands/s"}, {Name: "predicted"}, {Name: "error"}}}
	sum, n := 0.0, 0
	for _, r := range runs {
		measured, predicted := r.Throughput[0], r.Throughput[1]
		off := doc.Cell{}
		if measured > 0 && predicted > 0 {
			off = doc.Change.Cell(predicted/measured - 1)
			sum += math.Abs(math.Log(predicted / measured))
			n++
		}
		t.Rows = append(t.Rows, []doc.Cell{doc.Words(r.Run), doc.One.Cell(measured), doc.One.Cell(predicted), off})
	}
	typical := "unknown"
	if n > 0 {
		typical = wording.Share(math.Exp(sum/float64(n)) - 1)
	}
	return []doc.Block{t, doc.Note("typical error " + typical)}
}
