package export

import (
	"fmt"
	"time"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// ticksPerHalf is the number of rows for each halving of the distance to 100%. It is the default of HdrHistogram's tools.
const ticksPerHalf = 5

// writeHgrm writes HdrHistogram's table of percentiles for the response time of each configuration, in milliseconds.
// Comments before each table name its runs.
func writeHgrm(o *output, docs []Document, _ Options) error {
	tables := 0
	for i := range docs {
		runs, err := intervals(o, &docs[i], responseTime)
		if err != nil {
			return fmt.Errorf("%s: %w", docs[i].Name, err)
		}
		for _, repeated := range lists.GroupBy(runs, func(run interval) string { return run.hist.Tag() }) {
			if err := writePercentiles(o, repeated.Values); err != nil {
				return fmt.Errorf("%s: %w", docs[i].Name, err)
			}
			tables++
		}
	}
	if tables > 1 {
		o.note("the output has %d tables, but a plotter expects one in each file; split it after each line #[Buckets", tables)
	}
	return nil
}

func responseTime(r *result.Run) []distribution {
	return []distribution{{kind: "response", path: "latency_ns.response", latency: &r.Latency.Response}}
}

// writePercentiles writes one table for the pooled values of some runs.
func writePercentiles(o *output, runs []interval) error {
	pooled := runs[0].hist
	o.print("# %s in milliseconds\n", pooled.Tag())
	for i, run := range runs {
		o.print("# %s\n", run.about)
		if run.bound != "" {
			o.print("# %s\n", run.bound)
		}
		if i > 0 && pooled.Merge(run.hist) > 0 {
			return fmt.Errorf("the histograms of %s cannot be pooled, because their ranges differ", pooled.Tag())
		}
	}
	_, err := pooled.PercentilesPrint(o, ticksPerHalf, float64(time.Millisecond))
	return err
}
