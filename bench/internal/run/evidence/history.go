package evidence

import (
	"cmp"
	"encoding/csv"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/internal/node/consistency"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/sheet"
)

// historyRow is an operation of the history, or a request that is only known from its error.
type historyRow struct {
	*consistency.Operation
	failure *consistency.ErrorAnswer // may be nil
}

// historyRows returns the operations and the failed requests in the order of their calls. A write with an unknown
// outcome is in both lists, and gets one row.
func historyRows(operations []consistency.Operation, errors []consistency.ErrorAnswer) (rows []historyRow) {
	failed := map[uint64]bool{}
	for i := range errors {
		failed[errors[i].ID] = true
		rows = append(rows, historyRow{&errors[i].Operation, &errors[i]})
	}
	for i := range operations {
		if o := &operations[i]; !failed[o.ID] {
			rows = append(rows, historyRow{Operation: o})
		}
	}
	slices.SortStableFunc(rows, func(a, b historyRow) int { return cmp.Compare(a.Call, b.Call) })
	return rows
}

// result returns the column of that name.
func (r historyRow) result() string {
	switch {
	case r.failure == nil:
		return r.Result()
	case r.failure.Refused:
		return "refused"
	}
	return "?"
}

// writeHistory writes the history and the errors of c as CSV.
func writeHistory(w io.Writer, c *Contents, origin smr.Time) error {
	millis := func(at int64) string { return fmt.Sprintf("%.6f", float64(at-int64(origin))/1e6) }
	table := csv.NewWriter(w)
	// The writer keeps its first error.
	_ = table.Write(strings.Fields("call_ms return_ms client node operation key expected value result error"))
	for _, o := range historyRows(c.History, c.Errors) {
		var returned, node, expected, value, message string
		if o.Return >= 0 {
			returned = millis(o.Return)
		}
		if o.Node != smr.None {
			node = o.Node.String()
		}
		if o.Op == command.CompareAndSwap {
			expected = consistency.ValueName(o.Expect)
		}
		if !o.OnlyReads() {
			value = consistency.ValueName(o.ID)
		}
		if o.failure != nil {
			message = sheet.Text(c.Redact(o.failure.Message()))
		}
		_ = table.Write([]string{
			millis(o.Call), returned, fmt.Sprint(o.Client), node, o.Op.String(), fmt.Sprint(o.Key), expected, value, o.result(), message,
		})
	}
	table.Flush()
	return table.Error()
}
